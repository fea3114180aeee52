using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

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
    public async Task A_lost_nodes_task_waits_until_its_data_is_abandoned_and_the_node_keeps_that_data_when_it_returns()
    {
        await using var lab = await VolumeLab.UpAsync();
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "echo precious >/data/row");
        await lab.UntilAsync("the write is reported", volume => volume.Status.IsWritten == true);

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

    [Fact]
    public async Task A_writer_that_was_started_by_hand_holds_a_move_up_and_readers_do_not()
    {
        await using var lab = await VolumeLab.UpAsync();
        var first = await lab.RunningAsync();
        var target = VolumeLab.Other(first.Host);
        await lab.ExecAsync(first, "echo precious >/data/row");
        await lab.OrchAsync(
            "service", "create", "--name", "reader", "--mode", "global", "--restart-delay", "100ms", "--init",
            "--mount", "type=volume,src=data,dst=/data,readonly", "busybox:latest", "sleep", "1d");
        await RunByHandAsync(lab, first.Host, "writer", "data:/data");
        await RunByHandAsync(lab, first.Host, "viewer", "data:/data:ro");

        await lab.OrchAsync("service", "update", "--detach", "--constraint-add", $"node.hostname=={target}", "db");
        var blocked = await lab.UntilAsync("the move is blocked", volume => volume.Status.Move is { IsBlocked: true });
        Assert.Contains("started by hand", Assert.Single(blocked.Problems), StringComparison.Ordinal);
        Assert.Equal([first.Container], await lab.ContainersAsync(first.Host));

        (await lab.Hosts.OrchAsync(first.Host, "rm", "--force", "writer")).Succeeded();
        var moved = await lab.RunningAsync(epoch: 2);
        Assert.Equal((target, "precious"), (moved.Host, await lab.ExecAsync(moved, "cat /data/row")));
        var readers = await Shell.EventuallyAsync(
            "the reader runs again",
            async () => (await lab.Hosts.OrchAsync(target, "ps", "--quiet", "--filter", "name=reader")).Succeeded().Output.Trim(),
            id => id.Length > 0);
        Assert.Equal("precious", await lab.ExecAsync((target, readers), "cat /data/row"));
    }

    [Fact]
    public async Task A_host_that_leaves_and_joins_again_goes_on_with_its_data()
    {
        await using var lab = await VolumeLab.UpAsync();
        var first = await lab.RunningAsync();
        await lab.ExecAsync(first, "echo precious >/data/row");
        (await lab.Hosts.OrchAsync(first.Host, "swarm", "leave", "--force")).Succeeded();
        await lab.OrchAsync("node", "rm", "--force", first.Host);
        var join = (await lab.OrchAsync("swarm", "join-token", "worker")).Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        (await lab.Hosts.OrchAsync(first.Host, ["swarm", "join", .. join.SkipWhile(word => word != "--token").Take(3)])).Succeeded();

        var wrong = await lab.Hosts.OrchAsync(VolumeLab.Manager, "volume", "move", "data", VolumeLab.Other(first.Host));
        Assert.Contains("does not have the data", wrong.Error, StringComparison.Ordinal);
        await Shell.EventuallyAsync(
            "the new node is ready", () => lab.OrchAsync("node", "inspect", "--format", "{{.Status.State}}", first.Host),
            state => state.Trim() == "ready");
        await lab.OrchAsync("volume", "move", "data", first.Host);
        Assert.Equal("precious", await lab.ExecAsync(await lab.RunningAsync(epoch: 3), "cat /data/row"));
    }

    /// <summary>
    /// Each round moves the volume once, and a daemon dies at the round's step. The first three steps are held until then: by a rate, by a
    /// writer, and by a task that does not end. Nothing can hold the last two, so the daemon dies as soon as the record shows them.
    /// </summary>
    [Theory]
    [InlineData("source")]
    [InlineData("target")]
    [InlineData("leader")]
    public async Task A_move_ends_with_all_writes_although_a_daemon_dies_at_any_of_its_steps(string victim)
    {
        await using var lab = await VolumeLab.UpAsync();
        var (task, epoch) = (await lab.RunningAsync(), 1UL);
        var digest = await lab.ExecAsync(task, "head -c 3000000 /dev/urandom >/data/big; md5sum /data/big");

        await RoundAsync("1k", v => v.Move is not null && v.Status.Move is { IsCaughtUp: false }, MoveAsync);

        await RunByHandAsync(lab, task.Host, "writer", "data:/data");
        await RoundAsync(
            "1g", v => v.Status.Move is { IsBlocked: true, IsCaughtUp: true },
            async () => (await lab.Hosts.OrchAsync(task.Host, "rm", "--force", "writer")).Succeeded());

        await lab.ExecAsync(task, "touch /data/hold");
        await RoundAsync(
            "1g", v => v.Move is { IsStopping: true, IsFinal: false }, () => lab.RunOnFileAsync(task.Host, "data", "rm", "hold"));

        await RoundAsync("1g", v => v.Move is { IsFinal: true } || v.Epoch > epoch, () => Task.CompletedTask);
        await RoundAsync("1g", v => v.Epoch > epoch, () => Task.CompletedTask);

        await lab.UntilAsync(
            "every source is kept, and no copy has diverged",
            v => v.FormerCopies.Count == 5 && v.FormerCopies.All(c => c is { Kind: FormerCopyKind.Source, KeptAs: not null }));

        Task MoveAsync() => Shell.EventuallyAsync(
            "the limit is lifted", () => lab.Hosts.OrchAsync(VolumeLab.Manager, "volume", "move", "-d", "data", VolumeLab.Other(task.Host)),
            result => result.ExitCode == 0);

        async Task RoundAsync(string rate, Func<OwnedVolume, bool> isAtStep, Func<Task> release)
        {
            var (target, ticks) = (VolumeLab.Other(task.Host), await lab.TicksAsync(task));
            await lab.OrchAsync("volume", "move", "--detach", "--rate", rate, "data", target);
            await lab.UntilAsync($"the step of move {epoch}", isAtStep);
            await lab.Hosts.CrashDaemonsAsync(victim switch { "source" => task.Host, "target" => target, _ => VolumeLab.Manager });
            await release();

            task = await lab.RunningAsync(++epoch);
            Assert.Equal((target, digest), (task.Host, await lab.ExecAsync(task, "md5sum /data/big")));
            Assert.True(await lab.TicksAsync(task) >= ticks);
        }
    }

    private static async Task RunByHandAsync(VolumeLab lab, string host, string name, string mount) =>
        (await lab.Hosts.OrchAsync(host, "run", "-d", "--name", name, "-v", mount, "busybox:latest", "sleep", "1d")).Succeeded();
}
