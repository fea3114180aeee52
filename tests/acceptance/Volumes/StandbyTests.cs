using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Standby copies, leases and failovers between real hosts. These tests wait for leases to end.</summary>
public sealed class StandbyTests
{
    private static readonly string[] Labels = ["orch.copies=1", "orch.every=1s"];

    [Fact]
    public async Task A_primary_that_is_cut_off_is_frozen_before_its_standby_takes_over_and_keeps_its_later_writes()
    {
        await using var lab = await VolumeLab.UpAsync(Labels);
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "echo copied >/data/row");
        await lab.CopiedAsync();

        await lab.Hosts.CutAsync(first.Host);
        await lab.ExecAsync(first, "echo late >/data/row");
        var next = await lab.RunningAsync(epoch: 2);

        var refused = await lab.Hosts.OrchAsync(first.Host, "exec", first.Container, "true");
        Assert.Contains("has no lease", refused.Output + refused.Error, StringComparison.Ordinal);
        var ticks = await lab.ReadAsync(first.Host, "data", "ticks");
        Assert.Equal("copied", await lab.ExecAsync(next, "cat /data/row"));
        await lab.UntilAsync("the instant is known", volume => volume.Status.DataFrom is not null);

        await lab.Hosts.HealAsync();
        await lab.UntilAsync("the data is kept", volume => volume.FormerCopies is [{ Kind: FormerCopyKind.Diverged, KeptAs: not null }]);
        Assert.Empty(await lab.ContainersAsync(first.Host));
        Assert.Equal("late", await lab.ReadAsync(first.Host, "data.diverged-1", "row"));
        Assert.Equal(ticks, await lab.ReadAsync(first.Host, "data.diverged-1", "ticks"));
    }

    [Fact]
    public async Task A_lost_quorum_stops_no_task_even_if_the_daemons_restart_and_a_lost_lease_only_freezes_it()
    {
        await using var lab = await VolumeLab.UpAsync(Labels);
        var task = await lab.RunningAsync();
        await lab.CopiedAsync();

        await lab.Hosts.KillDaemonAsync(VolumeLab.Manager);
        await lab.Hosts.CrashDaemonsAsync("host2", "host3");
        var ticks = await lab.TicksAsync(task);
        await Shell.EventuallyAsync("writes for longer than a lease", () => TicksOnDiskAsync(), now => now > ticks + 250);

        await lab.Hosts.CutAsync(task.Host);

        // An exec that starts just before the freeze is frozen with its container, and would never end.
        await lab.Hosts.Inside(task.Host).EventuallyAsync("cat /run/orch/shim.log", "are frozen");
        var refused = await lab.Hosts.OrchAsync(task.Host, "exec", task.Container, "true");
        Assert.Contains("has no lease", refused.Output + refused.Error, StringComparison.Ordinal);
        var status = await lab.Hosts.OrchAsync(task.Host, "inspect", "--format", "{{.State.Status}}", task.Container);
        Assert.Equal("running", status.Output.Trim());
        ticks = await TicksOnDiskAsync();
        await lab.Hosts.HealAsync();
        await Shell.EventuallyAsync("the thaw", TicksOnDiskAsync, now => now > ticks);
        Assert.Equal("started", await lab.ReadAsync(task.Host, "data", "starts"));

        async Task<int> TicksOnDiskAsync() => (await lab.ReadAsync(task.Host, "data", "ticks")).Count(c => c == '\n');
    }

    [Fact]
    public async Task A_users_pause_outlasts_the_freezes_for_instants()
    {
        await using var lab = await VolumeLab.UpAsync(Labels);
        var task = await lab.RunningAsync();
        await lab.CopiedAsync();

        (await lab.Hosts.OrchAsync(task.Host, "pause", task.Container)).Succeeded();
        await lab.CopiedAsync();
        var ticks = await lab.ReadAsync(task.Host, "data", "ticks");
        await lab.CopiedAsync();

        Assert.Equal(ticks, await lab.ReadAsync(task.Host, "data", "ticks"));
        (await lab.Hosts.OrchAsync(task.Host, "unpause", task.Container)).Succeeded();
        await Shell.EventuallyAsync("more writes", () => lab.ReadAsync(task.Host, "data", "ticks"), now => now != ticks);
    }
}
