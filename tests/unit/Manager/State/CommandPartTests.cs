using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class CommandPartTests
{
    private static readonly Node Manager = Scene.NodeOf(1, NodeRole.Manager);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stack_of_23_megabytes_goes_in_small_entries_and_takes_effect_with_the_last()
    {
        var log = await RecordingLog.StartAsync(Manager);
        var outcome = await log.Cluster.ProposeAsync(Stack("big", 23), Stop);
        Assert.Equal(23, outcome.Stack!.Changes.Count);
        Assert.All(log.Entries, entry => Assert.InRange(entry.Length, 1, EntryLimits.MaxEntryBytes));
        var follower = new Cluster(2);
        foreach (var entry in log.Entries)
        {
            Assert.Empty(follower.Current.Configs);
            follower.Apply(follower.Current.Index + 1, entry);
        }

        Assert.Equal((23, 0), (follower.Current.Configs.Count, follower.Current.CommandParts.Count));
        Assert.Equal(StateSnapshot.Digest(log.Cluster.Current), StateSnapshot.Digest(follower.Current));
    }

    [Fact]
    public async Task A_large_stack_that_is_refused_leaves_nothing()
    {
        var log = await RecordingLog.StartAsync(Manager);
        await log.Cluster.ProposeAsync(new CreateConfig("c", new() { Name = "big2", Data = [1] }) { At = Scene.Start }, Stop);
        Assert.Equal(RefusalKind.Conflict, (await log.Cluster.ProposeAsync(Stack("big", 3), Stop)).Refusal?.Kind);
        Assert.Equal((1, 0), (log.Cluster.Current.Configs.Count, log.Cluster.Current.CommandParts.Count));
    }

    [Fact]
    public async Task A_new_leader_discards_the_parts_that_the_old_one_left()
    {
        var next = await InterruptedAsync();
        using var term = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var discarding = next.Cluster.DiscardAbandonedPartsAsync(TimeProvider.System, term.Token);
        Assert.Equal((0, 0), (next.Cluster.Current.Configs.Count, next.Cluster.Current.CommandParts.Count));

        // The loop leaves the parts of a command alone that is being written.
        next.BeforeAppend = async () => await Task.Yield();
        Assert.Null((await next.Cluster.ProposeAsync(Stack("big", 3), Stop)).Refusal);
        await term.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => discarding);
    }

    [Fact]
    public async Task A_retry_at_the_new_leader_replaces_the_old_parts_and_is_applied_once()
    {
        var next = await InterruptedAsync();
        var first = await next.Cluster.ProposeAsync(Stack("big", 3), Stop);
        Assert.Equal(first, await next.Cluster.ProposeAsync(Stack("big", 3), Stop));
        Assert.Equal((3, 0), (next.Cluster.Current.Configs.Count, next.Cluster.Current.CommandParts.Count));
    }

    [Fact]
    public async Task Two_large_stacks_at_once_do_not_mix_their_parts()
    {
        var log = await RecordingLog.StartAsync(Manager);
        log.BeforeAppend = async () => await Task.Yield();
        var outcomes = await Task.WhenAll(log.Cluster.ProposeAsync(Stack("a", 2), Stop), log.Cluster.ProposeAsync(Stack("b", 2), Stop));
        Assert.All(outcomes, outcome => Assert.Null(outcome.Refusal));
        Assert.Equal(4, log.Cluster.Current.Configs.Count);
    }

    [Fact]
    public void A_part_of_another_command_or_out_of_order_is_refused()
    {
        var scene = new Scene();
        Assert.Null(Do(new AddPart(new("a", 0, [1])) { At = scene.Now }));
        Assert.NotNull(Do(new AddPart(new("b", 1, [1])) { At = scene.Now }));
        Assert.NotNull(Do(new AddPart(new("a", 2, [1])) { At = scene.Now }));
        Assert.Contains("Nothing was changed", Do(new ApplyParts("a", 2) { At = scene.Now })!.Message, StringComparison.Ordinal);

        Refusal? Do(Command command) => scene.Do(command).Outcome.Refusal;
    }

    [Fact]
    public async Task A_command_above_the_limit_is_refused_before_the_log()
    {
        var log = await RecordingLog.StartAsync(Manager);
        Assert.Contains(
            "the limit is 40 MiB", (await log.Cluster.ProposeAsync(Stack("big", 32), Stop)).Refusal!.Message, StringComparison.Ordinal);
        Assert.Single(log.Entries);
    }

    /// <summary>The successor of a leader that wrote two parts of a stack.</summary>
    private static async Task<RecordingLog> InterruptedAsync()
    {
        var log = await RecordingLog.StartAsync(Manager);
        log.LoseLeadershipAt(3);
        await Assert.ThrowsAsync<ClusterUnavailableException>(() => log.Cluster.ProposeAsync(Stack("big", 3), Stop));
        var next = await log.SuccessorAsync();
        Assert.Equal((0, 2), (next.Cluster.Current.Configs.Count, next.Cluster.Current.CommandParts.Count));
        return next;
    }

    private static DeployStack Stack(string name, int megabytes)
    {
        var names = Enumerable.Range(0, megabytes).Select(i => $"{name}{i}").ToList();
        return new(name, new() { Configs = [.. names.Select(n => new ConfigSpec { Name = n, Data = new byte[1_000_000] })] }, [], [])
        {
            At = Scene.Start, ConfigIds = names, RequestId = name,
        };
    }
}
