namespace Orchestrator.Tests.Acceptance.Cleanup;

/// <summary>Hosts whose disk of 200 MiB fills up.</summary>
public sealed class FullDiskTests
{
    private const string Registry = "localhost:5000";
    private const int MinAge = 5;

    [Fact]
    public async Task The_cleanup_removes_only_what_can_be_had_again_and_a_prune_keeps_what_services_need()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1", $"--daemon-arg=--cleanup-min-age={MinAge}s");
        await using var disk = new SmallDisk(lab, "host2");
        await disk.MountAsync();
        var (manager, node) = (lab.Orch(), lab.Orch("host2"));
        await CreateImagesAsync(manager, node, lab.Orch("host3"));
        await node.RunAsync("volume create data");
        await disk.ShrinkAsync();

        // The least recently used image that may go goes, and no other.
        await Wait.SecondsAsync(MinAge + 1);
        disk.Fill(87);
        await HasImagesAsync(node, "busybox deleted first idle rollback third unpushed");
        await Shell.AtOnceAsync(() => disk.UsedPercent is >= 70 and <= 80);
        await node.EventuallyAsync("events --since 0 --until 0s --filter event=delete", "reason=clean-up: the disk was 8.% full");

        // A failed build leaves its cache.
        await node.WithInput("FROM busybox\nRUN head -c 4194304 /dev/zero >/cached\nRUN false\n").RefusedAsync("build -q -", "false");
        disk.Fill(93);
        await HasImagesAsync(node, "busybox deleted (first )?idle rollback unpushed");
        await Wait.SecondsAsync(MinAge + 1);
        disk.Fill(97);
        await HasImagesAsync(node, "busybox deleted idle rollback unpushed");
        await node.EventuallyAsync("events --since 0 --until 0s --filter type=builder", "builder prune .*reason=clean-up");

        disk.Fill(97);
        await manager.EventuallyAsync("node inspect --pretty host2", "below its high mark.*volumes.*rollbacks need.*no registry has");
        disk.Fill(0);
        await manager.EventuallyAsync("node inspect --format '{{len .Status.Conditions}}' host2", "^0$");

        await node.RunAsync("network create spare");
        await node.RunAsync("run busybox true");
        await lab.CutAsync("host3");
        await manager.RefusedAsync("system prune --cluster --all --force", "host1 .*host2 +1 +1 +0 +3 .*host3 was not pruned");
        await HasImagesAsync(node, "idle rollback");
    }

    [Fact]
    public async Task A_log_without_a_limit_is_cut_before_it_fills_the_disk_of_the_journal()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await using var disk = new SmallDisk(lab, "host1");
        await disk.MountAsync();
        await disk.ShrinkAsync();
        var orch = lab.Orch();
        await orch.EventuallyAsync("node ls", "Ready");
        await orch.DeployFileAsync("examples/stacks/noisy.yml", "--resolve-image never logs");

        await CommandRunner.Machine.EventuallyAsync($"grep -rh -m 1 'orch: the oldest' {disk.Root}/containers", "of this log were removed");
        Assert.InRange(await disk.PeakAsync(seconds: 5), 80, 94);
        await orch.RunAsync("node update --label-add alive=yes host1");
        await lab.KillDaemonAsync("host1");
        Assert.InRange(await disk.PeakAsync(seconds: 10), 80, 94);
        await lab.StartDaemonsAsync("host1");

        await orch.EventuallyAsync("stack ps logs --format {{.DesiredState}}", "^Running.Running$");
        var quiet = (await orch.EventuallyAsync("service logs --raw logs_quiet", "\n10\n")).Split('\n');
        Assert.Equal(Enumerable.Range(1, quiet.Length).Select(line => $"{line}"), quiet);
    }

    /// <summary>A service needs "idle" and "rollback", no registry has "deleted" and "unpushed", and "first" was used last.</summary>
    private static async Task CreateImagesAsync(CommandRunner manager, CommandRunner node, CommandRunner builder)
    {
        await manager.RunAsync("registry enable --strict=false");
        await manager.EventuallyAsync("registry status", "host3");
        foreach (var name in new[] { "rollback", "idle", "deleted", "first", "second", "third" })
        {
            await BuildAsync(builder, $"{Registry}/{name}");
            await builder.EventuallyAsync($"push -q {Registry}/{name}");
            await node.EventuallyAsync($"pull -q {Registry}/{name}");
        }
        await manager.RunAsync("registry rm deleted:latest");
        await node.RunAsync($"run --rm {Registry}/first true");
        await BuildAsync(node, "localhost:1/unpushed");
        await manager.RunAsync($"service create -d --name app --replicas 0 {Registry}/rollback");
        await manager.RunAsync($"service update -d --image {Registry}/idle app");
    }

    /// <summary>The image has 16 MiB of its own, which take next to nothing in a registry.</summary>
    private static Task BuildAsync(CommandRunner orch, string name) =>
        orch.WithInput($"FROM busybox\nRUN yes {name} | head -c 16777216 >/own\n").RunAsync($"build -q -t {name} -");

    private static Task HasImagesAsync(CommandRunner orch, string names) => Wait.UntilAsync(async () => Assert.Matches(
        $"^{names}$", string.Join(' ', (await orch.LinesAsync("images --format {{.Repository}}")).Select(Path.GetFileName).Order())));
}
