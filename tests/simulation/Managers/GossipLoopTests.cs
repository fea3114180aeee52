using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Gossip;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>A manager's start and end of gossip, and its reaction when gossip fails.</summary>
public sealed class GossipLoopTests
{
    private static readonly NodeId Self = new("m1");
    private readonly World world = new();
    private readonly Cluster cluster = new(1);
    private readonly List<DateTimeOffset> begun = [];
    private readonly List<FakeGossip> instances = [];
    private readonly Queue<JoinResult> joinResults = [];
    private readonly GossipLoop loop;
    private NodeId leader = Self;
    private int failures;
    private ulong index;

    public GossipLoopTests()
    {
        loop = new(Self, cluster, () => new(Self, leader, []), Begin, new(world.Time, NullLogger.Instance));
        Apply(new InitSwarm(new() { Id = "swarm" }, Manager(Self)) { At = default });
        world.Post(_ => _ = loop.RunAsync(CancellationToken.None), null);
    }

    [Fact]
    public void A_single_manager_runs_no_gossip_and_stops_it_when_it_is_alone_again()
    {
        Pass(100);
        Assert.Empty(begun);

        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(2);
        Assert.Equal((Self, MemberState.Reachable), loop.MemberStatuses.Select(s => (s.Node, s.State)).Single());

        var other = cluster.Current.Nodes[new("m2")];
        Apply(new UpdateNode(other.Id, other.Version.Index, other.Spec with { Role = NodeRole.Worker }) { At = default });
        Apply(new SetManager(other.Id, null) { At = default });
        Pass(100);
        Assert.True(instances.Single().IsOver);
        Assert.Empty(loop.MemberStatuses);
        Assert.Null(loop.Failure);
    }

    [Fact]
    public void A_failed_start_is_logged_and_retried_with_backoff()
    {
        failures = 4;
        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(10);
        Assert.Equal("it does not start", loop.Failure);
        Pass(30);
        Assert.Equal([2, 4, 8, 16], begun.Zip(begun.Skip(1), (a, b) => (b - a).TotalSeconds));
        Assert.Null(loop.Failure);
    }

    [Fact]
    public void Gossip_that_ends_by_itself_restarts_as_a_new_incarnation()
    {
        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(5);
        instances[0].End.SetResult("it died");
        Pass(2);
        Assert.Equal("it died", loop.Failure);
        Pass(5);
        Assert.Equal(2, instances.Count);
        Assert.NotEqual(instances[0].Name, instances[1].Name);
        Assert.Null(loop.Failure);
    }

    [Fact]
    public void A_manager_unknown_to_the_leaders_gossip_cluster_rejoins_as_a_new_incarnation()
    {
        leader = new("m2");
        foreach (var joinResult in new[] { JoinResult.Other, JoinResult.Other, JoinResult.Other, JoinResult.Same })
            joinResults.Enqueue(joinResult);
        Apply(new JoinNode(Manager(leader)) { At = default });
        Pass(8);
        Assert.Equal([leader, Self], loop.MemberStatuses.Select(s => s.Node).OrderDescending());
        Pass(10);
        Assert.Equal(2, instances.Count);
        Assert.Null(loop.Failure);
        Pass(1000); // the leader that has answered once is not asked again
        Assert.Equal(2, instances.Count);
        Assert.Empty(joinResults);
    }

    [Fact]
    public void A_manager_that_leaves_stops_gossiping()
    {
        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(5);
        loop.Leave();
        instances[0].End.SetResult("the others let it go");
        Pass(1000);
        Assert.Single(instances);
        Assert.Null(loop.Failure);
    }

    private static Node Manager(NodeId id) =>
        new() { Id = id, Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = $"{id}:2377" } };

    private void Pass(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));

    private void Apply(Command command) =>
        world.Post(_ => cluster.Apply(++index, EntryCodec.Write(new(2, index), command with { At = world.Time.GetUtcNow() })), null);

    private IManagerGossip Begin(Incarnation incarnation)
    {
        begun.Add(world.Time.GetUtcNow());
        if (begun.Count <= failures)
            throw new InvalidOperationException("it does not start");
        instances.Add(new(incarnation, joinResults));
        return instances[^1];
    }

    private sealed class FakeGossip(Incarnation name, Queue<JoinResult> joinResults) : IManagerGossip
    {
        internal Incarnation Name => name;

        internal TaskCompletionSource<string> End { get; } = new();

        internal bool IsOver { get; private set; }

        public ImmutableArray<IncarnationStatus> Incarnations { get; private set; } = [];

        public Task<string> Ended => End.Task;

        public Task<JoinResult> JoinAsync(NodeId through, CancellationToken stop)
        {
            if (joinResults.Count == 0)
                return Task.FromResult(JoinResult.None);
            Incarnations = [Seen(name), Seen(new(through, 1))];
            return Task.FromResult(joinResults.Dequeue());
        }

        public void Bootstrap() => Incarnations = [Seen(name)];

        public void Down(Incarnation incarnation) => throw new InvalidOperationException("nobody is dismissed");

        public void Leave()
        {
        }

        public ValueTask DisposeAsync()
        {
            IsOver = true;
            return ValueTask.CompletedTask;
        }

        private static IncarnationStatus Seen(Incarnation incarnation) =>
            new(incarnation, Reachable: true, Leaving: false, default, "0.11.0");
    }
}
