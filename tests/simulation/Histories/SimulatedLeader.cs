using System.Buffers.Binary;
using System.Threading.Channels;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The only manager's state, with the plans of its control loop and its deploy loop, and the cluster's clock.</summary>
internal sealed class SimulatedLeader : TimeProvider
{
    internal static readonly NodeId Id = new("host1");

    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly IdSource ids;
    private WorkQueue queue = new();
    private OpenDeploys deploys;
    private ulong counter;

    internal SimulatedLeader(int workers)
    {
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, ++counter);
        });
        (Finder, deploys) = NewLoops();
        var swarm = new Swarm { Id = "swarm", Spec = new() { Orchestration = new() { VolumeData = VolumeDataMode.Follow } } };
        var availability = workers > 0 ? NodeAvailability.Drain : NodeAvailability.Active;
        Apply(new InitSwarm(swarm, NewNode(Id, new() { Role = NodeRole.Manager, Availability = availability })) { At = Now });
        foreach (var number in Enumerable.Range(2, workers))
            Apply(new JoinNode(NewNode(new($"host{number}"), new() { Role = NodeRole.Worker })) { At = Now });
    }

    internal InMemoryCluster Cluster { get; } = new() { Rules = ApplyRules.Newest };

    /// <summary>The manager's node: <see cref="Id"/>, until a worker takes over.</summary>
    internal NodeId Self { get; private set; } = Id;

    internal ClusterState State => Cluster.Current;

    internal DateTimeOffset Now { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal ProblemFinder Finder { get; private set; }

    /// <summary>While it is set, it receives the end of each short sleep, so that the cluster can take a turn before it.</summary>
    internal ChannelWriter<Action>? Sleeps { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => Now.UtcTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var isPoll = dueTime > TimeSpan.Zero && dueTime < MaxPollInterval;
        var isHandedOver = isPoll && Sleeps?.TryWrite(() => callback(state)) == true;
        return base.CreateTimer(callback, state, isHandedOver ? Timeout.InfiniteTimeSpan : dueTime, period);
    }

    internal void Apply(Command command)
    {
        Cluster.Do(command);
        Now += TimeSpan.FromMilliseconds(1);
    }

    /// <summary>The new process knows only the snapshot.</summary>
    internal async Task RestartAsync()
    {
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(State).SelectMany(line => line)]);
        Begin(await StateSnapshot.ReadAsync(snapshot, CancellationToken.None));
    }

    /// <summary>The worker with a copy of the state becomes the only manager. The workers that were up follow it at once.</summary>
    internal void TakeOver()
    {
        Self = TakeoverRules.ListSuccessors(State, Self).Single().Id;
        Begin(RestorePlan.TakeOver(State, Self, new() { Addr = $"{Self}:2377", Member = ++counter }, Now));
        foreach (var node in State.Nodes.Values.Where(node => node.Status.State == NodeState.Unknown))
            Apply(new RegisterNode(node.Id, node.Description!, "") { At = Now });
    }

    /// <summary>The manager's host is restored from a backup of this moment. No worker has connected yet.</summary>
    internal void Restore()
    {
        var self = State.Nodes[Self] with { ManagerStatus = new() { Addr = $"{Self}:2377", Member = ++counter } };
        Begin(RestorePlan.Make(State, self, Now));
    }

    /// <summary>Runs the loops until they wait for a node or for time.</summary>
    internal void Settle()
    {
        for (var turns = 0; turns < 100; turns++)
        {
            if (ControlTurn.Plan(queue, State, Now, ids).Commands is [_, ..] commands)
                Apply(new Turn(commands) { At = Now });
            else if (deploys.Plan(State, Now).Commands is [var step, ..])
                Apply(step);
            else if (!queue.HasWork)
                return;
        }

        throw new InvalidOperationException("the leader does not rest");
    }

    private static Node NewNode(NodeId id, NodeSpec spec) => new()
    {
        Id = id, Spec = spec, Status = new() { State = NodeState.Ready },
        Description = new() { Hostname = id.Value, Engine = new() { EngineVersion = Release.Version }, HasGlusterFs = true },
    };

    private void Begin(ClusterState state) => (Cluster.Current, queue, (Finder, deploys)) = (state, new(), NewLoops());

    private (ProblemFinder, OpenDeploys) NewLoops()
    {
        var finder = new ProblemFinder(() => State, () => new(Self, Self, []), this);
        return (finder, new(finder, this, ids));
    }
}
