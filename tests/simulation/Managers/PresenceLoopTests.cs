using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Presence;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>A manager's start and end of gossip, and its reaction when gossip fails.</summary>
public sealed class PresenceLoopTests
{
    private static readonly NodeId Self = new("m1");
    private readonly World world = new();
    private readonly Cluster cluster = new(1);
    private readonly List<DateTimeOffset> begun = [];
    private readonly List<Presence> lives = [];
    private readonly Queue<CircleAnswer> answers = [];
    private readonly PresenceLoop loop;
    private NodeId leader = Self;
    private int failures;
    private ulong index;

    public PresenceLoopTests()
    {
        loop = new(Self, cluster, () => new(Self, leader, []), Begin, new(world.Time, NullLogger.Instance));
        Apply(new InitSwarm(new() { Id = "swarm" }, Manager(Self)) { At = default });
        world.Post(_ => _ = loop.RunAsync(CancellationToken.None), null);
    }

    [Fact]
    public void A_manager_alone_begins_nothing_and_ends_it_when_it_is_alone_again()
    {
        Pass(100);
        Assert.Empty(begun);

        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(2);
        Assert.Equal((Self, SightState.Reachable), loop.Seen.Select(s => (s.Node, s.State)).Single());

        var other = cluster.Current.Nodes[new("m2")];
        Apply(new UpdateNode(other.Id, other.Version.Index, other.Spec with { Role = NodeRole.Worker }) { At = default });
        Apply(new SetManager(other.Id, null) { At = default });
        Pass(100);
        Assert.True(lives.Single().IsOver);
        Assert.Empty(loop.Seen);
        Assert.Null(loop.Failure);
    }

    [Fact]
    public void What_does_not_start_is_said_and_tried_again_after_growing_delays()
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
    public void What_ends_by_itself_begins_again_under_another_name()
    {
        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(5);
        lives[0].End.SetResult("it died");
        Pass(2);
        Assert.Equal("it died", loop.Failure);
        Pass(5);
        Assert.Equal(2, lives.Count);
        Assert.NotEqual(lives[0].Name, lives[1].Name);
        Assert.Null(loop.Failure);
    }

    [Fact]
    public void Who_is_unknown_in_the_leaders_circle_joins_it_in_another_life()
    {
        leader = new("m2");
        foreach (var answer in new[] { CircleAnswer.Other, CircleAnswer.Other, CircleAnswer.Other, CircleAnswer.Same })
            answers.Enqueue(answer);
        Apply(new JoinNode(Manager(leader)) { At = default });
        Pass(8);
        Assert.Equal([leader, Self], loop.Seen.Select(s => s.Node).OrderDescending());
        Pass(10);
        Assert.Equal(2, lives.Count);
        Assert.Null(loop.Failure);
        Pass(1000); // the leader that has answered once is not asked again
        Assert.Equal(2, lives.Count);
        Assert.Empty(answers);
    }

    [Fact]
    public void Who_goes_takes_no_part_any_more()
    {
        Apply(new JoinNode(Manager(new("m2"))) { At = default });
        Pass(5);
        loop.Leave();
        lives[0].End.SetResult("the others let it go");
        Pass(1000);
        Assert.Single(lives);
        Assert.Null(loop.Failure);
    }

    private static Node Manager(NodeId id) =>
        new() { Id = id, Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = $"{id}:2377" } };

    private void Pass(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));

    private void Apply(Command command) =>
        world.Post(_ => cluster.Apply(++index, EntryCodec.Write(new(2, index), command with { At = world.Time.GetUtcNow() })), null);

    private IManagerPresence Begin(ManagerLife life)
    {
        begun.Add(world.Time.GetUtcNow());
        if (begun.Count <= failures)
            throw new InvalidOperationException("it does not start");
        lives.Add(new(life, answers));
        return lives[^1];
    }

    private sealed class Presence(ManagerLife name, Queue<CircleAnswer> answers) : IManagerPresence
    {
        internal ManagerLife Name => name;

        internal TaskCompletionSource<string> End { get; } = new();

        internal bool IsOver { get; private set; }

        public ImmutableArray<SeenLife> Lives { get; private set; } = [];

        public Task<string> Ended => End.Task;

        public Task<CircleAnswer> JoinAsync(NodeId through, CancellationToken stop)
        {
            if (answers.Count == 0)
                return Task.FromResult(CircleAnswer.None);
            Lives = [Seen(name), Seen(new(through, 1))];
            return Task.FromResult(answers.Dequeue());
        }

        public void Found() => Lives = [Seen(name)];

        public void Dismiss(ManagerLife life) => throw new InvalidOperationException("nobody is dismissed");

        public void Leave()
        {
        }

        public ValueTask DisposeAsync()
        {
            IsOver = true;
            return ValueTask.CompletedTask;
        }

        private static SeenLife Seen(ManagerLife life) => new(life, Heard: true, Leaving: false, default, "0.11.0");
    }
}
