namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>The files and folders beside a Compose file.</summary>
public sealed class FolderTests
{
    private const string Wiki = $$"""
        services:
          web:
            {{{AppFolder.Idle}}, user: "33", deploy: {replicas: 2},
             volumes: ["./web.conf:/etc/web.conf:ro", "./bin:/app:ro", "./uploads:/uploads",
                          {type: bind, source: ./site, target: /site, x-orch: {sync: [.]} }]}
        """;

    [Fact]
    public async Task Edits_follow_deploys_and_rollbacks_and_leave_what_the_application_wrote()
    {
        await using var lab = await AppTasks.UpAsync();
        using var app = Checkout(lab);
        await app.DeployAsync(
            "site is stored in the volume app_site: 2 files uploaded.*"
            + "uploads is stored in the volume app_uploads: it starts empty.*run on one node");
        var first = await lab.OneHostAsync(2);
        Assert.Equal("one\nstarted\nstart", await app.ExecAsync("web.1", "cat /etc/web.conf; /app/start; readlink /app/link"));
        await app.ExecAsync("web.1", "echo photo >/uploads/a; echo cache >/site/cache; ! touch /app/new 2>/dev/null");
        Assert.Equal("photo", await app.ExecAsync("web.2", "cat /uploads/a"));

        using var second = Checkout(lab);
        var tasks = await lab.TaskIdsAsync();
        await second.DeployAsync();
        Assert.Equal(tasks, await lab.TaskIdsAsync());

        second.Write("web.conf", "two\n");
        second.Write("site/index", "new\n");
        second.Write("uploads/a", "the laptop's\n");
        await second.Local.RunAsync("rm site/old");
        await second.DeployAsync(@"site is stored in the volume app_site: 1 file uploaded \(4B\), 1 deleted");
        const string Show = "cat /etc/web.conf /site/index /uploads/a; ls /site";
        Assert.Equal("two\nnew\nphoto\ncache\nindex", await app.ExecAsync("web.1", Show));
        await app.ExecAsync("web.1", "echo edited online >/site/index");
        await app.Orch.RefusedAsync("stack rollback app", "volume app_site keeps index.*delete them in the volume first");
        await app.ExecAsync("web.1", "rm /site/index");
        await app.Orch.RunAsync("stack rollback app");
        await app.Orch.EventuallyAsync("problems");
        Assert.Equal("one\nhome\nphoto\ncache\nindex\nold", await app.ExecAsync("web.1", Show));

        await app.ExecAsync("web.1", "echo edited online >/site/index");
        await second.RefusedAsync(@"the application has changed index.*orch volume cp app_site:/index \S+/site/index");
        await second.Orch.RunAsync("volume cp app_site:/index site/index");
        await second.DeployAsync();
        await app.Orch.RunAsync($"node update --availability drain {first}");
        await lab.OneHostAsync(2, except: first);
        Assert.Equal("two\nedited online\nphoto\ncache\nindex", await app.ExecAsync("web.1", Show));
    }

    [Fact]
    public async Task One_setting_for_the_stack_takes_all_its_data_through_a_power_cut()
    {
        await using var lab = await AppTasks.UpAsync();
        using var app = new AppFolder(lab, $$"""
            x-orch: {volumes: {copies: 1, every: 1s, failover: {max_age: 10m} } }
            services:
              db: {{{AppFolder.Idle}}, volumes: ["./db.conf:/db.conf:ro", "./data:/data", "named:/named", "/anonymous"]}
            volumes: {named: }
            """);
        app.Write("db.conf", "conf\n");
        await app.DeployAsync();
        var first = await lab.OneHostAsync(1);
        await app.ExecAsync("db", "for name in data named anonymous; do echo $name >/$name/file; done");
        var written = TimeProvider.System.GetUtcNow();
        await Shell.EventuallyAsync(
            "a new copy of each volume", () => lab.ListAsync<Shared.Model.Volumes.VolumeOverview>("host1", "/orch/volumes"),
            all => all.Count(one => one.Volume.Status.Standbys.Any(standby => standby.SnapshotTime > written)) == 3, Wait.Timeout);
        await lab.PowerOffAsync(first);
        await lab.OneHostAsync(1, except: first);
        Assert.Equal("conf\ndata\nnamed\nanonymous", await app.ExecAsync("db", "cat /db.conf /data/file /named/file /anonymous/file"));
    }

    [Fact]
    public async Task A_deployer_sends_files_without_a_grant_and_reads_none_of_a_server_or_of_another_stack()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var admin = Checkout(lab);
        await admin.Orch.RunAsync("stack deploy --detach --resolve-image never -c compose.yml bank");
        var foreign = await admin.Orch.RunAsync("service inspect -f '{{(index .Spec.TaskTemplate.ContainerSpec.Mounts 0).Source}}' bank_web");
        var token = await admin.Orch.RunAsync("user create ci --role deployer --stack app");
        await admin.Local.RunAsync("ln -s /etc/hostname bin/host");
        var deployer = admin.Local.With($"nsenter --net={lab.Network().NamespacePath} env no_proxy=* ORCH_TOKEN={token} '{OrchBinary.Path}'");

        await deployer.RunAsync("stack deploy --resolve-image never -c compose.yml app");
        Assert.Equal("one\nsame", await admin.ExecAsync("web.1", "cat /etc/web.conf; cmp /app/host /etc/hostname && echo same"));
        await deployer.WithInput($"services: {{web: {{{AppFolder.Idle}, volumes: ['/etc:/host:ro']}}}}")
            .RefusedAsync("stack deploy -c - app", "bind-ro:/etc");
        await deployer.WithInput($"services: {{web: {{image: '{foreign}'}}}}").RefusedAsync("stack deploy -c - app", "files.invalid");
    }

    private static AppFolder Checkout(LabCluster lab)
    {
        var app = new AppFolder(lab, Wiki);
        app.Write("web.conf", "one\n");
        app.Write("site/index", "home\n");
        app.Write("site/old", "old\n");
        app.Write("bin/start", "#!/bin/sh\necho started\n");
        File.SetUnixFileMode(app.At("bin/start"), (UnixFileMode)0b111_101_101);
        File.CreateSymbolicLink(app.At("bin/link"), "start");
        return app;
    }
}
