using Orchestrator.Shared.Model;
using Orchestrator.Tests.Acceptance.Apps;
using Orchestrator.Tests.Acceptance.Cleanup;
using Orchestrator.Tests.Advice;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Tests.Acceptance.Alerts;

/// <summary>Types the advice of the problems that only a real node or proxy provokes. The simulation has the others.</summary>
public sealed class AdviceTests
{
    private const string Box = "image: 'busybox:latest', stop_grace_period: 100ms";
    private const string Sleeper = $"{Box}, command: [sleep, 1d]";
    private const string Manual = "copies: 1, every: 1s, failover: manual";

    [Fact]
    public async Task The_advice_for_services_and_routes_works()
    {
        await using var lab = await LabCluster.UpAsync(1, "--speed", "3");
        var (orch, reader) = (lab.Orch(), ReaderOf(lab));
        await orch.RunAsync("service create -d --name crash busybox sh -c 'echo no config; exit 3'");
        await orch.RunAsync("swarm update --dashboard orch.localhost");
        await lab.DeployAsync("host1", "app", $$"""
            services:
              db: { {{Sleeper}}, deploy: {replicas: 0} }
              web:
                <<: { {{Box}} }
                command: [nc, -ll, -p, "80", -e, sh, -c, 'read -r _; printf "HTTP/1.0 500 No\r\nContent-Length: 0\r\n\r\n"; sleep 0.1']
                environment: [HOST=db]
                x-orch: {routes: ["http://app.test"]}
            """, "--resolve-image", "never", "--detach");
        await lab.Inside("host1").SpawnAsync("sh -c 'while sleep 0.2; do curl -s -m 2 -H \"Host: app.test\" http://127.0.0.1/; done'");

        await reader.FollowAsync(new(TaskExited) { Shows = "no config" });
        await reader.FollowAsync(new(DashboardWithoutUsers, "create") { Fills = ["NAME=ann"] });
        await reader.FollowAsync(new(RequestsFailing, "logs") { Shows = "app.test.* 500 | 500 .*app.test" });
        await reader.FollowAsync(new(RequestsFailing, "scale") { Shows = "app_db +1/1 running" });
        Assert.DoesNotContain("app_db", (await orch.TryAsync("problems --all")).Output, StringComparison.Ordinal);
        Assert.Equivalent(LabAdvice.OfServices, reader.Followed, strict: true);
    }

    [Fact]
    public async Task The_advice_for_volumes_works()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--speed", "3");
        var reader = ReaderOf(lab);
        await lab.Orch().WithInput("horse").RunAsync("secret create key -");
        await FollowVanishedAsync(lab, reader);
        await FollowBackupsAsync(lab, reader);
        Assert.Equivalent(LabAdvice.OfVolumes, reader.Followed, strict: true);
    }

    [Fact]
    public async Task The_advice_for_files_works()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--speed", "3");
        var reader = ReaderOf(lab);
        await lab.Orch().WithInput("horse").RunAsync("secret create key -");
        using var app = new AppFolder(lab, $"services: {{web: {{{Sleeper}, volumes: ['./site:/site']}}}}");
        foreach (var version in new[] { "first", "second" })
        {
            app.Write("site/page", version);
            await app.DeployAsync();
        }

        await app.ExecAsync("web", "echo own >/site/page");
        await app.Orch.RunAsync("stack rollback --force --detach app");
        app.Write("site/page", "first");
        await reader.FollowAsync(new(VolumeFilesDiffer) { Shows = "differs in page" });
        await reader.FollowAsync(new(VolumeFilesDiffer, "cp") { Fills = [$"FILE={app.At("site/page")}", "PATH=/page"] });

        foreach (var (stack, word) in new[] { ("taken", "promote"), ("dropped", "rm") })
        {
            foreach (var host in lab.Hosts)
                await lab.Orch(host).RunAsync($"run --rm -v {stack}_data:/data busybox sh -c 'echo {host} >/data/seed'");
            await DeployDatabaseAsync(lab, stack, "data: follow");
            await reader.FollowAsync(new(VolumeFilesPassedOver, word) { Subject = $"{stack}_data" });
        }

        Assert.Equivalent(LabAdvice.OfFiles, reader.Followed, strict: true);
    }

    [Fact]
    public async Task The_advice_for_managers_works()
    {
        await using var lab = await LabCluster.UpAsync(3, "--speed", "3");
        var reader = ReaderOf(lab);
        await lab.KillDaemonAsync("host3");
        foreach (var file in Directory.GetFiles($"{lab.DataRoot("host3")}/manager", "journal.db*"))
            await File.WriteAllTextAsync(file, new string('x', 8192), TestContext.Current.CancellationToken);
        await lab.StartDaemonsAsync("host3");
        var damage = new AdviceStep(Find(ConditionTypes.ManagerDegraded)) { Subject = "host3" };
        var message = (await reader.AwaitAsync(damage))["Message"];
        Assert.Contains("is damaged", message, StringComparison.Ordinal);
        await reader.FollowAsync(new(QuorumAtRisk) { Shows = "host3 +Ready +Active +Unreachable" });

        await lab.Inside("host3").RunAsync($"rm -r {message.Split("remove the directory ")[1].Split(' ')[0]}");
        await lab.RestartDaemonsAsync("host3");
        await reader.AwaitEndAsync(damage);
        await lab.Orch().EventuallyAsync("node ls", "host3 +Ready +Active +(Reachable|Leader)");

        await lab.PowerOffAsync("host2", "host3");
        await Shell.EventuallyAsync(
            "the loss of the majority", () => reader.AwaitAsync(new(NoLeader)),
            problem => problem["Message"].Contains("1 of 3", StringComparison.Ordinal));
        await reader.FollowAsync(new(NoLeader, "init"));
        Assert.Equivalent(LabAdvice.OfManagers, reader.Followed, strict: true);
    }

    [Fact]
    public async Task The_advice_for_a_full_disk_shows_its_volumes()
    {
        await using var lab = await LabCluster.UpAsync(1, "--speed", "3");
        await using var disk = new SmallDisk(lab, "host1");
        await disk.MountAsync();
        var reader = ReaderOf(lab);
        await lab.Orch().EventuallyAsync("node ls", "Ready");
        await lab.Orch().RunAsync("volume create data");
        await disk.ShrinkAsync();
        disk.Fill(94);
        await reader.FollowAsync(new(Find(ConditionTypes.DiskPressure)) { Shows = @"host1 .* [12]\d\d(\.\d)?MB" });
        disk.Fill(99);
        await reader.FollowAsync(new(Find(ConditionTypes.DiskFull)) { Shows = @"host1 .* [12]\d\d(\.\d)?MB" });
        Assert.Equivalent(LabAdvice.OfDisks, reader.Followed, strict: true);
    }

    private static AdviceReader ReaderOf(LabCluster lab) => new(
        words => (lab.Orch() with { Prefix = [.. lab.Orch().Prefix, .. words] }).WithInput("y\n").TryAsync(""),
        _ => Wait.SecondsAsync(0.5));

    /// <summary>Four databases lose their directories at once, and each goes on in another way.</summary>
    private static async Task FollowVanishedAsync(LabCluster lab, AdviceReader reader)
    {
        var orch = lab.Orch();
        string[] stacks = ["listed", "newest", "empty", "gone"];
        await Task.WhenAll(stacks.Select(stack => DeployDatabaseAsync(lab, stack, Manual)));
        foreach (var stack in stacks)
        {
            var folders = string.Join(' ', lab.Hosts.Select(host => $"{lab.DataRoot(host)}/volumes/.owned/{stack}_data"));
            await CommandRunner.Machine.EventuallyAsync($"grep -rqs precious {folders}");
            await orch.EventuallyAsync("volume ls", $"{stack}_data [^\n]* 1/1");
        }

        foreach (var stack in stacks)
            await VanishAsync(lab, stack);
        await reader.FollowAsync(new(VolumeNotInPlace, "--all") { Subject = "listed_data", Shows = "listed_data@replica" });
        await reader.FollowAsync(new(VolumeNotInPlace, "promote") { Subject = "listed_data", Fills = ["COPY=listed_data@replica"] });
        await reader.FollowAsync(new(VolumeCannotFailOver, "promote") { Subject = "newest_data" });
        await reader.FollowAsync(new(VolumeNotInPlace, "abandon") { Subject = "empty_data" });
        await orch.EventuallyAsync("exec listed_db cat /data/row", "precious");
        await orch.EventuallyAsync("exec newest_db cat /data/row", "precious");

        await reader.AwaitAsync(new(VolumeNotInPlace) { Subject = "gone_data" });
        await orch.RunAsync("stack rm --volumes --force gone");
        Assert.DoesNotContain("gone_data", await orch.RunAsync("volume ls --all"), StringComparison.Ordinal);
    }

    private static async Task FollowBackupsAsync(LabCluster lab, AdviceReader reader)
    {
        var (orch, repository) = (lab.Orch(), $"{lab.Root}/repository");
        await DeployDatabaseAsync(lab, "saved", $"backup: {{to: {repository}, password: key, verify: '0 0 29 2 *'}}");
        await orch.RunAsync("volume backup saved_data");
        Directory.Delete(repository, recursive: true);
        await orch.RefusedAsync("volume backup saved_data", "has vanished");
        await reader.FollowAsync(new(BackupRepositoryMissing, "--init"));

        var pack = new DirectoryInfo($"{repository}/data").EnumerateFiles("*", SearchOption.AllDirectories).MinBy(file => file.Length)!;
        File.Move(pack.FullName, $"{lab.Root}/pack");
        await orch.ExitsAsync("volume verify saved_data", 1);
        File.Move($"{lab.Root}/pack", pack.FullName);
        await reader.FollowAsync(new(BackupVerifyFailed, "verify"));

        await VanishAsync(lab, "saved");
        await reader.FollowAsync(new(VolumeNotInPlace, "restore") { Subject = "saved_data" });
        await orch.EventuallyAsync("exec saved_db cat /data/row", "precious");
    }

    private static async Task DeployDatabaseAsync(LabCluster lab, string stack, string settings)
    {
        await lab.DeployAsync("host1", stack, $$"""
            services: {db: { {{Sleeper}}, volumes: ['data:/data'] } }
            volumes: {data: {x-orch: { {{settings}} } } }
            secrets: {key: {external: true} }
            """, "--resolve-image", "never");
        await lab.Orch().RunAsync($"exec {stack}_db sh -c 'echo precious >/data/row'");
    }

    private static async Task VanishAsync(LabCluster lab, string stack)
    {
        var host = await lab.Orch().RunAsync($"service ps {stack}_db --filter desired-state=running --format {{{{.Node}}}}");
        Directory.Delete($"{lab.DataRoot(host)}/volumes/{stack}_data", recursive: true);
    }
}
