using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Integration.Fixtures;

namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>A volume's data follows its task between real hosts.</summary>
public sealed class MoveTests
{
    [Fact]
    public async Task An_update_stays_with_the_data_and_a_drain_takes_it_along_and_keeps_the_source()
    {
        await using var lab = await VolumeLab.UpAsync();
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "echo precious >/data/row; chown 7:8 /data/row");

        await lab.OrchAsync("service", "update", "--detach", "--env-add", "VERSION=2", "db");
        await Shell.EventuallyAsync("the next task", () => lab.ContainersAsync(first.Host), ids => ids is [var id]
            && id != first.Container);
        await lab.OrchAsync("node", "update", "--availability", "drain", first.Host);

        var moved = await lab.RunningAsync(epoch: 2);
        Assert.Equal(VolumeLab.Other(first.Host), moved.Host);
        Assert.Equal("precious\n7:8", await lab.ExecAsync(moved, "cat /data/row; stat -c %u:%g /data/row"));
        await lab.UntilAsync("the source is kept", volume => volume.FormerCopies is [{ Kind: FormerCopyKind.Source,
            KeptAs: "data.moved-1" }]);
        (await lab.Hosts.OrchAsync(first.Host, "volume", "prune", "--all", "--force")).Succeeded();
        Assert.Equal("precious", await lab.ReadAsync(first.Host, "data.moved-1", "row"));
    }

    [Fact]
    [Trait("Suite", "volumes")]
    public async Task A_lost_nodes_task_waits_until_its_data_is_abandoned_and_the_node_keeps_that_data_when_it_returns()
    {
        await using var lab = await VolumeLab.UpAsync();
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "echo precious >/data/row");

        await lab.Hosts.PowerOffAsync(first.Host);
        await Shell.EventuallyAsync(
            "the task says why it waits", () => lab.OrchAsync("service", "ps", "--no-trunc", "db"),
            tasks => tasks.Contains("abandon", StringComparison.Ordinal));
        Assert.Empty(await lab.ContainersAsync(VolumeLab.Other(first.Host)));
        await lab.OrchAsync("volume", "abandon", "--force", "data");

        Assert.Equal("gone", await lab.ExecAsync(await lab.RunningAsync(epoch: 2), "cat /data/row 2>/dev/null || echo gone"));
        await lab.Hosts.PowerOnAsync(first.Host);
        await lab.UntilAsync("the data is kept", volume => volume.FormerCopies is [{ Kind: FormerCopyKind.Diverged, KeptAs: not null }]);
        Assert.Equal("precious", await lab.ReadAsync(first.Host, "data.diverged-1", "row"));
    }

    /// <summary>Each round moves the volume once, and the daemon dies as soon as the record shows the round's step.</summary>
    [Theory]
    [Trait("Suite", "volumes")]
    [InlineData("source")]
    [InlineData("target")]
    [InlineData("leader")]
    public async Task A_move_ends_with_all_writes_although_a_daemon_dies_at_any_of_its_steps(string victim)
    {
        Func<VolumeMove, MoveProgress?, bool>[] steps =
        [
            (_, _) => true,
            (_, progress) => progress is { CopiedBytes: > 0 },
            (move, _) => move.IsStopping || move.IsFinal,
            (move, _) => move.IsFinal,
            (_, _) => false,
        ];
        await using var lab = await VolumeLab.UpAsync();
        var (task, epoch) = (await lab.RunningAsync(), 1UL);
        var digest = await lab.ExecAsync(task, "head -c 3000000 /dev/urandom >/data/big; md5sum /data/big");
        foreach (var step in steps)
        {
            var (target, ticks) = (VolumeLab.Other(task.Host), await lab.TicksAsync(task));
            await lab.OrchAsync("volume", "move", "--detach", "--rate", "2m", "data", target);
            await lab.UntilAsync("the step", v => v.Epoch > epoch || (v.Move is { } move && step(move, v.Status.Move)));
            await lab.Hosts.CrashDaemonsAsync(victim switch { "source" => task.Host, "target" => target, _ => VolumeLab.Manager });

            task = await lab.RunningAsync(++epoch);
            Assert.Equal((target, digest), (task.Host, await lab.ExecAsync(task, "md5sum /data/big")));
            Assert.True(await lab.TicksAsync(task) > ticks);
        }

        await lab.UntilAsync(
            "every source is kept, and no copy has diverged",
            v => v.FormerCopies.Count == steps.Length && v.FormerCopies.All(c => c is { Kind: FormerCopyKind.Source, KeptAs: not null }));
    }
}
