using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>The steps of a release on a writable folder, as far as they need real mounts. The histories cover the rest.</summary>
public sealed class FolderReleaseTests
{
    private const string Fast = "update_config: {monitor: 1s}";

    [Fact]
    public async Task A_canary_alone_sees_its_files_and_keeps_its_writes_when_it_is_promoted()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""
            services:
              web: {{{AppFolder.Idle}}, volumes: ["./src:/src"], deploy: {replicas: 2, {{Fast}} }, x-orch: {canary: {replicas: 1} } }
            """);
        app.Write("src/code", "1");
        await app.DeployAsync();

        app.Write("src/code", "2");
        await app.DeployAsync();
        string[] seen = [await app.ExecAsync("web.1", "cat /src/code"), await app.ExecAsync("web.2", "cat /src/code")];
        Assert.Equal(["1", "2"], seen.Order());
        await app.ExecAsync(seen[0] == "2" ? "web.1" : "web.2", "printf a >/src/upload");

        await app.Orch.RunAsync("service promote app_web");
        await app.Orch.EventuallyAsync("stack history --format {{.Verdict}} app", @"\Aworked");
        await app.ExecAsync("web.1", "printf b >/src/later");
        Assert.Equal("2ab", await app.ExecAsync("web.2", "cd /src; cat code upload later"));
    }

    [Fact]
    public async Task A_migration_s_first_write_reaches_the_service_and_a_failed_one_takes_its_files_back()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""
            services:
              web: {{{AppFolder.Idle}}, volumes: ["./src:/src"], deploy: { {{Fast}} } }
              migrate: {image: busybox:latest, command: [sh, /src/migrate], volumes: ["./src:/src"], x-orch: {run: before-deploy} }
            """);
        app.Write("src/migrate", "true");
        await app.DeployAsync();

        const string Second = "mkdir /src/db; echo schema >/src/db/rows";
        app.Write("src/migrate", Second);
        await app.DeployAsync();
        Assert.Equal("schema", await app.ExecAsync("web", "cat /src/db/rows"));

        app.Write("src/migrate", "cat /src/db/rows; false");
        await app.RefusedAsync("app_src has data, so all its tasks see the new files");
        await app.EventuallyAsync("web", "cat /src/db/rows /src/migrate", $"^schema\n{Second}$");
    }

    [Fact]
    public async Task A_dry_run_names_its_files_and_the_rollback_of_one_service_names_the_others()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""
            services:
              web: &same {{{AppFolder.Idle}}, volumes: ["./src:/src"], deploy: { {{Fast}} } }
              worker: *same
            """);
        app.Write("src/code", "1");
        app.Write("src/old", "1");
        await app.DeployAsync();

        app.Write("src/code", "2");
        File.Delete(app.At("src/old"));
        await app.Orch.ShowsAsync($"{AppFolder.Deploy} --dry-run", "would replace code.*would delete old");
        await app.DeployAsync("deleted: old");
        await app.Orch.ShowsAsync("service rollback app_web", "go back for app_worker too");
        await app.Orch.RunAsync("service update --force app_worker");
        Assert.Equal("11", await app.ExecAsync("worker", "cat /src/code /src/old"));
    }

    [Fact]
    public async Task A_full_disk_fails_the_deploy_and_leaves_the_task_its_files_and_the_space()
    {
        await using var lab = await LabCluster.UpAsync(1);
        var volumes = $"{await lab.Orch().RunAsync("info --format {{.DockerRootDir}}")}/volumes";
        await lab.ScriptAsync("host1", $"mkdir -p {volumes}; mount -t tmpfs -o size=4m small {volumes}");
        using var app = new AppFolder(lab, $"services: {{web: {{{AppFolder.Idle}, volumes: ['./src:/src'], deploy: {{{Fast}}}}}}}");
        app.Write("src/a", "1");
        await app.DeployAsync();
        await app.ExecAsync("web", "echo same >/dev/shm/run");

        app.Write("src/a", "2");
        app.Write("src/large", new('x', 5 << 20));
        await app.RefusedAsync("app_src keeps its previous files.*No space left");
        Assert.Equal(
            "same\n1", await app.ExecAsync("web", "cat /dev/shm/run /src/*; head -c 3000000 /dev/zero >/src/probe; rm /src/probe"));

        await lab.ScriptAsync("host1", $"mount -o remount,size=20m {volumes}");
        await app.DeployAsync();
        Assert.Equal("2", await app.ExecAsync("web", "cat /src/a"));
    }

    [Theory]
    [InlineData("./uploads")]
    [InlineData("/run/uploads")]
    public async Task An_update_starts_first_without_data_or_with_shared_and_else_says_that_it_stops_first(string source)
    {
        await using var lab = await LabCluster.UpAsync(1);
        await lab.ScriptAsync("host1", "mkdir /run/uploads");
        using var app = new AppFolder(lab, $$"""
            services:
              web: {{{AppFolder.Idle}}, environment: [V=1], deploy: {update_config: {order: start-first, monitor: 1s} },
                    volumes: [{type: bind, source: {{source}}, target: /uploads, x-orch: {shared: false} }]}
            """);
        await app.DeployAsync();
        await app.Orch.EventuallyAsync("stack mounts --format {{.Written}} app", "^no$");
        Assert.True(await StartsFirstAsync("V=1", "V=2"));
        await app.ExecAsync("web", "touch /uploads/a");
        await app.Orch.EventuallyAsync("stack mounts --format {{.Written}} app", "^yes$");
        Assert.False(await StartsFirstAsync("V=2", "V=3", "stops first in spite of.*shared: true"));
        Assert.True(await StartsFirstAsync("shared: false", "shared: true"));

        async Task<bool> StartsFirstAsync(string old, string text, string output = "")
        {
            var former = await app.Orch.RunAsync("ps -q");
            app.Edit(old, text);
            await app.DeployAsync(output);
            var present = await app.Orch.EventuallyAsync("ps -q", @"\A\w+\z");
            return await TimeAsync(present, "StartedAt") < await TimeAsync(former, "FinishedAt");
        }

        async Task<DateTimeOffset> TimeAsync(string container, string member) =>
            DateTimeOffset.Parse(await app.Orch.RunAsync($"inspect -f {{{{.State.{member}}}}} {container}"), CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Data_follows_the_advice_of_each_refusal_through_every_kind_of_source()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, Compose("/data"));
        await app.DeployAsync();
        await app.ExecAsync("db", "echo production >/data/rows");
        app.Write("rows", "laptop");
        app.Write("folder/rows", "laptop");
        (string Mount, string Former)[] steps =
        [
            ("type: volume, source: named, target: /data", "app_db_data_1"),
            ("type: bind, source: ./folder, target: /data", "named"),
            ("type: volume, source: other, target: /data", "./folder"),
        ];
        foreach (var (mount, former) in steps)
        {
            app.Write("compose.yml", Compose($"{{{mount}}}"));
            await app.RefusedAsync($"no longer has its data at /data.*moved_from: {former}}}");
            app.Write("compose.yml", Compose($"{{{mount}, x-orch: {{moved_from: {former}}}}}"));
            await app.DeployAsync();
            app.Write("compose.yml", Compose($"{{{mount}}}"));
            await app.DeployAsync("Unchanged: .*1 service");
            Assert.Equal("production", await app.ExecAsync("db", "cat /data/rows"));
        }

        await app.Orch.RunAsync("stack rm --detach=false app");
        app.Write("compose.yml", Compose("./rows:/data/rows"));
        await app.RefusedAsync("moved_from: other");
        await app.Orch.RunAsync($"{AppFolder.Deploy} --force");
        Assert.Equal("laptop", await app.ExecAsync("db", "cat /data/rows"));

        static string Compose(string mount) =>
            $"{{services: {{db: {{{AppFolder.Idle}, volumes: [{mount}], deploy: {{{Fast}}}}}}}, volumes: {{named: , other: }}}}";
    }

    [Fact]
    public async Task A_project_on_the_server_keeps_its_data_through_a_rename_and_gets_a_laptop_s_edits()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $"services: {{web: {{{AppFolder.Idle}, volumes: ['./conf:/conf:ro', './data:/data']}}}}");
        app.Write("conf/a", "1");
        app.Write("data/rows", "laptop");
        await app.Local.RunAsync($"cp -r . {lab.Root}/old");
        await app.Orch.RunAsync($"stack deploy --resolve-image never -c {lab.Root}/old/compose.yml app");
        await app.ExecAsync("web", "printf production >/data/rows");

        Directory.Move($"{lab.Root}/old", $"{lab.Root}/new");
        await app.RefusedAsync("the path is gone from its node");
        await app.Orch.RunAsync($"stack deploy --resolve-image never -c {lab.Root}/new/compose.yml app");

        app.Write("conf/a", "2");
        await app.DeployAsync("nothing of ./data is sent");
        Assert.Equal("2production", await app.ExecAsync("web", "cat /conf/a /data/rows"));
    }
}
