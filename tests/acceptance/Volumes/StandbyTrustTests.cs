using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Neither a primary's disk nor a standby's is trusted without a check.</summary>
public sealed class StandbyTrustTests
{
    [Fact]
    public async Task A_standby_takes_over_from_a_primary_whose_volume_went_back_and_not_from_one_that_restarted()
    {
        await using var lab = await VolumeLab.UpAsync("orch.copies=1", "orch.every=1s");
        var task = await lab.RunningAsync();
        var (folder, standby) = ($"{lab.Hosts.DataRoot(task.Host)}/volumes/data", VolumeLab.Other(task.Host));
        using var image = new ScratchFolder();
        await lab.CopiedAsync();
        await RestartAsync($"cp -a {folder} {image.Path}");
        await File.WriteAllTextAsync($"{folder}/_data/row", "later", TestContext.Current.CancellationToken);
        Assert.Empty((await lab.CopiedAsync()).Volume.FormerCopies);

        await RestartAsync($"rm -r {folder} && cp -a {image.At("data")} {folder}");

        var kept = await lab.UntilAsync("the kept copy", v => v.FormerCopies is [{ Kind: FormerCopyKind.Diverged, KeptAs: not null }]);
        Assert.Contains(kept.Problems, problem => problem.Contains($"node {task.Host} has an old copy", StringComparison.Ordinal));
        Assert.Equal(standby, (await lab.RunningAsync(epoch: 2)).Host);
        Assert.Equal("later", await lab.ReadAsync(standby, "data", "row"));

        // With the manager, so that the node is not lost.
        async Task RestartAsync(string script)
        {
            await lab.Hosts.PowerOffAsync(VolumeLab.Manager, task.Host);
            (await Shell.RunAsync("sh", ["-c", script])).Succeeded();
            await lab.Hosts.PowerOnAsync(VolumeLab.Manager, task.Host);
        }
    }

    [Fact]
    public async Task A_volume_that_joins_shares_the_instant_through_a_move_to_the_standby_and_a_failover_names_a_damaged_file()
    {
        await using var lab = await VolumeLab.UpAsync("orch.copies=1", "orch.every=1h");
        var orch = lab.Hosts.Orch();
        await orch.RunAsync("swarm update --dispatcher-heartbeat 2s");
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "seq 9999 >/data/table");
        await lab.UntilAsync("a copy", volume => volume.NewestStandbyTime() is not null);

        await orch.RunAsync("service update --quiet --mount-add src=log,dst=/log,volume-label=orch.copies=1,volume-label=orch.every=1s db");
        await HaveOneSnapshotAsync(epoch: 1);
        await orch.RunAsync($"volume move data {VolumeLab.Other(first.Host)}");
        await HaveOneSnapshotAsync(epoch: 2);

        var table = $"{lab.Hosts.DataRoot(first.Host)}/volumes/.owned/data/replica/data/table";
        (await Shell.RunAsync("sh", ["-ec", $"t=$(stat -c %y {table}); printf X 1<>{table}; touch -d \"$t\" {table}"])).Succeeded();
        await lab.Hosts.PowerOffAsync(VolumeLab.Other(first.Host));
        await orch.EventuallyAsync("volume ls", "volume data failed over to a standby copy that is damaged, at least in /table");

        Task HaveOneSnapshotAsync(ulong epoch) => Shell.EventuallyAsync(
            "one instant", () => lab.Hosts.ListAsync<VolumeOverview>(VolumeLab.Manager, "/orch/volumes"),
            all => all is [{ Volume: var one }, { Volume: var other }] && one.Epoch == epoch && one.NewestStandbyTime() is { } instant
                && other.NewestStandbyTime() == instant);
    }
}
