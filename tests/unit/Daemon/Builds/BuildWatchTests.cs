using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Builds;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager;

namespace Orchestrator.Tests.Unit.Daemon.Builds;

/// <summary>A watched branch in a cluster of two managers, while the leader changes.</summary>
public sealed class BuildWatchTests
{
    private readonly InMemoryCluster cluster = new() { Rules = ApplyRules.Newest };
    private readonly List<string> begun = [];
    private Task<string> head = Task.FromResult("c0ffee");
    private NodeId leader = Scene.NodeOf(1).Id;
    private readonly TaskCompletionSource<(string State, string Log)> result = new();

    public BuildWatchTests()
    {
        cluster.Do(new InitSwarm(new() { Id = "swarm" }, Scene.NodeOf(1, NodeRole.Manager)) { At = Scene.Start });
        cluster.Do(new JoinNode(Scene.NodeOf(2, NodeRole.Manager)) { At = Scene.Start });
        cluster.Do(new CreateConfig("c1", new BuildWatch { Name = "shop", Source = "git://git.example/shop#main", Tag = "shop" }.ToConfig())
        {
            At = Scene.Start,
        });
    }

    private BuildWatch Watch => BuildWatch.FromConfig(cluster.Current.Configs["c1"].Spec)!;

    [Fact]
    public async Task A_commit_is_built_once_although_another_manager_leads_before_the_build_ends()
    {
        var first = TurnAsync(1);
        leader = Scene.NodeOf(2).Id;
        await TurnAsync(2);
        result.SetResult(("pushed", "last line"));
        await first;
        await TurnAsync(2);
        Assert.Equal(["node-1"], begun);
        Assert.Equal(("c0ffee", "pushed c0ffee", "last line", ""), (Watch.Commit, Watch.State, Watch.Log, Watch.Builder));
    }

    [Fact]
    public async Task The_leader_restarts_the_build_of_a_lost_manager()
    {
        var lost = TurnAsync(1);
        leader = Scene.NodeOf(2).Id;
        cluster.Do(new SetNodeState(Scene.NodeOf(1).Id, NodeState.Down, "heartbeat failure") { At = Scene.Start });
        var next = TurnAsync(2);
        await lost; // it was only cut off, and stops when it sees that another manager builds
        result.SetResult(("pushed", "last line"));
        await next;
        Assert.Equal(["node-1", "node-2"], begun);
        Assert.Equal(("c0ffee", "pushed c0ffee", ""), (Watch.Commit, Watch.State, Watch.Builder));
    }

    [Fact]
    public async Task A_build_ends_when_its_watch_is_removed()
    {
        var turn = TurnAsync(1);
        cluster.Do(new RemoveConfig("c1") { At = Scene.Start });
        await turn;
        Assert.Equal(["node-1"], begun);
    }

    [Fact]
    public async Task A_silent_server_is_a_problem_until_it_answers_and_the_last_build_stays()
    {
        result.SetResult(("pushed", "last line"));
        await TurnAsync(1);
        var late = new TaskCompletionSource<string>();
        head = late.Task;
        await TurnAsync(1);
        Assert.Equal("the Git server did not answer within 60 s", Watch.Problem);
        late.SetResult("c0ffee");
        await TurnAsync(1);
        Assert.Equal(("", "pushed c0ffee", "last line"), (Watch.Problem, Watch.State, Watch.Log));
    }

    [Theory]
    [InlineData("shop", 1)]
    [InlineData("a b c", 3)]
    public async Task A_build_that_hangs_allows_two_more_with_other_tags(string tags, int builds)
    {
        await using var polls = new KeyedWorkers<string>(default);
        var loop = Loop(1);
        _ = Assert.Single(loop.Begin(polls));
        foreach (var tag in tags.Split(' '))
            cluster.Do(new CreateConfig(tag, (Watch with { Name = $"other-{tag}", Tag = tag }).ToConfig()) { At = Scene.Start });
        loop.Begin(polls);
        Assert.Equal(builds, begun.Count);
    }

    [Fact]
    public async Task Stack_watches_do_not_wait_for_each_other()
    {
        await using var polls = new KeyedWorkers<string>(default);
        foreach (var stack in (string[])["a", "b"])
            cluster.Do(new CreateConfig(stack, (Watch with { Name = stack, Tag = "" }).ToConfig()) { At = Scene.Start });
        Loop(1).Begin(polls);
        Assert.Equal(3, begun.Count);
        Assert.Equal("deploying c0ffee", BuildWatch.FromConfig(cluster.Current.Configs["a"].Spec)!.State);
    }

    [Fact]
    public async Task A_restored_cluster_polls_no_branch_until_it_is_resumed()
    {
        result.SetResult(("pushed", "last line"));
        cluster.Current = RestorePlan.Make(cluster.Current, Scene.NodeOf(1) with { ManagerStatus = new() { Addr = "a:1" } }, Scene.Start);
        await TurnAsync(1);
        Assert.Empty(begun);

        cluster.Do(new ResumeSwarm { At = Scene.Start });
        await TurnAsync(1);
        Assert.Equal(["node-1"], begun);
    }

    private async Task TurnAsync(int node)
    {
        await using var polls = new KeyedWorkers<string>(default);
        await Task.WhenAll(Loop(node).Begin(polls));
    }

    private BuildWatchLoop Loop(int node) => new(
        cluster, () => new(Scene.NodeOf(node).Id, leader, []),
        new((_, stop) => head.WaitAsync(stop), (_, _, stop) =>
        {
            begun.Add(Scene.NodeOf(node).Id.Value);
            return result.Task.WaitAsync(stop);
        }),
        new HastyTime(), NullLogger.Instance);

    /// <summary>Every wait is over at once.</summary>
    private sealed class HastyTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
    }
}
