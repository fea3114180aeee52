using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.Dispatch.Capacity;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Agent.Stopping;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>
/// Managers with their real reconcilers over a simulated log, and nodes with real agents over fake hosts, in virtual time.
/// </summary>
internal sealed class LivenessLab
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private readonly World world = new();
    private readonly SeededRandom random;
    private readonly SharedLog log;
    private readonly IdSource ids;
    private readonly HashSet<(int Node, int Manager)> cuts = [];
    private readonly HashSet<NodeId> everDown = [];

    /// <param name="runsAgents">False: the caller runs the nodes' agents (<see cref="Join"/>).</param>
    /// <param name="measuresMemory">The agents report their hosts' capacity.</param>
    internal LivenessLab(ulong seed, int managers, int nodes, bool runsAgents = true, bool measuresMemory = false)
    {
        random = new(seed);
        ids = new(Fill);
        log = new(world.Time, new(random.Next()));
        for (var i = 1; i <= managers; i++)
            Managers.Add(Boot(i));
        log.Elect(Managers[0].Seat);
        world.AfterStep = () => everDown.UnionWith(State.Nodes.Values.Where(n => n.Status.State == NodeState.Down).Select(n => n.Id));
        Do(new InitSwarm(new() { Id = "swarm" }, NodeOf(1, managers)) { At = Now });
        foreach (var i in Enumerable.Range(2, nodes - 1))
            Do(new JoinNode(NodeOf(i, managers)) { At = Now });
        if (!runsAgents)
            return;
        for (var i = 1; i <= nodes; i++)
        {
            var number = i;
            var host = new FakeHost(world.Time, new(random.Next()));
            Hosts.Add(host);
            AgentOptions Configure(AgentOptions options) => measuresMemory ? options with { FreeResources = host.ReadFree } : options;
            world.Post(_ => _ = AgentOf(number, host, Configure).RunAsync(CancellationToken.None), null);
        }

        Until(s => s.Nodes.Values.All(n => n.Status.State == NodeState.Ready), TimeSpan.FromSeconds(5), "all nodes are ready");
    }

    internal List<(SharedLog.Replica Seat, Dispatcher Dispatcher)> Managers { get; } = [];

    internal List<FakeHost> Hosts { get; } = [];

    /// <summary>By the number of the node.</summary>
    internal Dictionary<int, StopSequence> Stops { get; } = [];

    /// <summary>The time that a node which is short of CPU adds to each message of its agent, by its number.</summary>
    internal Dictionary<int, TimeSpan> Slowness { get; } = [];

    /// <summary>The managers that count as replying in Raft. <see cref="SharedLog"/> has no replies.</summary>
    internal List<NodeId> InRaft { get; } = [];

    /// <summary>The leader's certificate is valid by its clock.</summary>
    internal bool HasValidCertificate { get; set; } = true;

    /// <summary>As the managers that are not cut off have it.</summary>
    internal ClusterState State => Managers.First(m => !m.Seat.IsCut).Seat.Cluster.Current;

    internal TimeProvider Time => world.Time;

    internal DateTimeOffset Now => world.Time.GetUtcNow();

    /// <summary>Nodes that were taken for lost at any moment.</summary>
    internal IReadOnlySet<NodeId> EverDown => everDown;

    internal IEnumerable<TaskId> Running => Hosts.SelectMany(h => h.Running);

    internal static NodeId Id(int node) => new($"node-{node}");

    internal Outcome Do(Command command)
    {
        Until(_ => log.Leader is not null, TimeSpan.FromSeconds(10), "somebody leads");
        return world.Run(() => log.Leader!.Cluster.ProposeAsync(command, CancellationToken.None), Hour);
    }

    internal Outcome Do(Func<DateTimeOffset, Command> command) => Do(command(Now));

    internal ServiceId Create(ServiceSpec spec)
    {
        var id = new ServiceId(ids.Next());
        var outcome = Do(new CreateService(id, spec) { At = Now });
        return outcome.Refusal is null ? id : throw new InvalidOperationException(outcome.Refusal.Message);
    }

    /// <summary>On a network that is made with the subnet.</summary>
    internal ServiceId Create(ServiceSpec spec, string subnet)
    {
        var network = new NetworkId(ids.Next());
        Assert.Null(
            Do(new CreateNetwork(network, new() { Name = $"of-{spec.Name}", Ipam = new() { Config = [new() { Subnet = subnet }] } })
            {
                At = Now,
            }).Refusal);
        return Create(spec with { TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = network.Value }] } });
    }

    internal void SetAvailability(int node, NodeAvailability availability)
    {
        var known = State.Nodes[Id(node)];
        Assert.Null(
            Do(new UpdateNode(known.Id, known.Version.Index, known.Spec with { Availability = availability }) { At = Now }).Refusal);
    }

    /// <summary>Runs the work on the simulation's thread.</summary>
    internal T Run<T>(Func<Task<T>> work) => world.Run(work, Hour);

    /// <inheritdoc cref="Run"/>
    internal void Complete(Func<Task> work) => world.Run(work, Hour);

    /// <inheritdoc cref="Run"/>
    internal void Act(Action work)
    {
        world.Post(_ => work(), null);
        world.RunUntil(() => true, TimeSpan.Zero);
    }

    /// <summary>The host of a node whose agent the caller runs. A new number is a new worker.</summary>
    internal FakeHost Join(int number)
    {
        if (!State.Nodes.ContainsKey(Id(number)))
            Do(new JoinNode(NodeOf(number, Managers.Count)) { At = Now });
        return new(world.Time, new(random.Next()));
    }

    /// <summary>The only manager goes on from an earlier state.</summary>
    internal void Restore(ClusterState backup)
    {
        var seat = Managers.Single().Seat;
        Act(log.Depose);
        RunFor(TimeSpan.FromSeconds(1));
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(backup with { Index = State.Index }).SelectMany(line => line)]);
        Complete(() => seat.Cluster.RestoreAsync(snapshot, CancellationToken.None));
        Act(() => log.Elect(seat));
    }

    internal void RunFor(TimeSpan length) => world.RunUntil(() => false, length);

    /// <inheritdoc cref="VirtualTime.Skip"/>
    internal void Skip(TimeSpan length) => world.Time.Skip(length);

    /// <summary>Runs until the condition holds, and returns the elapsed time.</summary>
    internal TimeSpan Until(Func<ClusterState, bool> done, TimeSpan max, string what)
    {
        var began = Now;
        Assert.True(world.RunUntil(() => done(State), max), $"after {max} of virtual time it does not hold that {what}");
        return Now - began;
    }

    /// <summary>Waits for all services to run as wanted.</summary>
    internal TimeSpan UntilSettled(TimeSpan max) => Until(
        s => s.Services.Values.All(
            service => s.Tasks.Scan().Count(
                t => t.ServiceId == service.Id && t.DesiredState == TaskState.Running && t.Status.State == TaskState.Running
            && s.Nodes[t.NodeId].Status.State == NodeState.Ready) == (int)(service.Spec.Mode.Replicated?.Replicas ?? (ulong)s.Nodes.Count)),
            max, "all tasks run");

    /// <summary>Leadership goes to the manager in an orderly way.</summary>
    internal void Transfer(int manager)
    {
        world.Post(_ => log.Depose(), null);
        RunFor(TimeSpan.FromMilliseconds(50 + random.Below(200)));
        world.Post(_ => log.Elect(Managers[manager - 1].Seat), null);
    }

    /// <summary>Only these managers run. One of them leads if they are a majority.</summary>
    internal void RunManagers(IReadOnlyList<int> running)
    {
        if (running.Count * 2 <= Managers.Count)
            Act(log.Depose);
        else if (!running.Any(manager => Managers[manager - 1].Seat == log.Leader))
            Transfer(running[0]);
    }

    /// <summary>The manager loses the others and all nodes but its own; another one leads after the time of an election.</summary>
    internal void CutManager(int manager, int next)
    {
        for (var node = 1; node <= Hosts.Count; node++)
        {
            if (node != manager)
                cuts.Add((node, manager));
        }

        for (var other = 1; other <= Managers.Count; other++)
        {
            if (other != manager)
                cuts.Add((manager, other));
        }

        var led = log.Leader == Managers[manager - 1].Seat;
        world.Post(_ => _ = log.CutAsync(Managers[manager - 1].Seat), null);
        if (!led)
            return;
        RunFor(TimeSpan.FromMilliseconds(1000 + random.Below(1000)));
        world.Post(_ => log.Elect(Managers[next - 1].Seat), null);
        RunFor(TimeSpan.FromMilliseconds(1));
    }

    /// <summary>The node reaches no manager.</summary>
    internal void CutNode(int node) => cuts.UnionWith(Enumerable.Range(1, Managers.Count).Select(m => (node, m)));

    internal void Heal()
    {
        cuts.Clear();
        foreach (var (replica, _) in Managers.Where(m => m.Seat.IsCut))
            world.Post(_ => log.Heal(replica), null);
        RunFor(TimeSpan.FromMilliseconds(1));
    }

    private (SharedLog.Replica Seat, Dispatcher Dispatcher) Boot(int number)
    {
        var cluster = new Cluster((ulong)number);
        var replica = log.Join(new(MemberNumber.For(Id(number), null).Value), cluster);
        cluster.ProposeThrough(replica);
        var options = new DispatcherOptions(() => AddressOf(replica), ids, Jitter)
        {
            ListReachableManagers = () => InRaft, HasValidCertificate = () => HasValidCertificate,
            ListSilentManagers = () => [.. Enumerable.Range(1, Managers.Count).Where(m => Managers[m - 1].Seat.IsCut).Select(Id)],
        };
        var dispatcher = new Dispatcher(cluster, options, world.Time, NullLogger.Instance);
        var leader = new LeaderContext(cluster, world.Time, NullLogger.Instance);
        var (canaries, autoscale) = (new CanaryMonitor(leader), new AutoscaleLoop(leader, () => dispatcher.Sessions.Period));
        dispatcher.HeartbeatReceived += canaries.Add;
        dispatcher.HeartbeatReceived += autoscale.Add;
        var measurements = new MeasurementLoop(leader);
        dispatcher.HeartbeatReceived += measurements.Add;
        var loops = new LeaderLoops(
            replica,
            [
                ("control plane", new ControlLoop(leader, ids).RunAsync), ("dispatcher", dispatcher.RunAsync),
                ("autoscaling", autoscale.RunAsync), ("canaries", canaries.RunAsync), ("measurements", measurements.RunAsync),
            ],
            world.Time, NullLogger.Instance);
        world.Post(_ => _ = loops.RunAsync(CancellationToken.None), null);
        return (replica, dispatcher);
    }

    private string? AddressOf(SharedLog.Replica replica) =>
        replica.Current.Leader is { } leads ? Address(1 + Managers.FindIndex(m => m.Seat.Id == leads)) : null;

    internal NodeAgent AgentOf(int number, FakeHost host, Func<AgentOptions, AgentOptions> configure)
    {
        var dispatcher = new ClusterDispatcher(new()
        {
            Managers = [.. Managers.Select((_, i) => new ManagerPeer { Address = Address(i + 1) })],
            Dial = peer =>
            {
                var manager = int.Parse(peer.Address.Split(':')[0].Split('.')[3], System.Globalization.CultureInfo.InvariantCulture);
                var wire = new SimulatedConnection(Managers[manager - 1].Dispatcher, () =>
                    cuts.Contains((number, manager)), world.Time, new(random.Next()))
                {
                    Slowness = () => Slowness.GetValueOrDefault(number),
                };
                return new(wire, wire) { AcceptedAt = () => wire.AcceptedAt };
            },
            Jitter = Jitter,
            Time = world.Time,
        });
        return new(
            dispatcher, host,
            configure(new()
            {
                Node = Id(number), Description = Description(number), Address = $"10.0.0.{number}", Jitter = Jitter,
                UsedRanges = () => Task.FromResult(host.UsedRanges), Proxy = host.Proxy, TaskCounters = host.ReadTaskCounters,
                Stop = Stops[number] = new(volumes: null, new(world.Time, NullLogger.Instance)),
            }),
            attached: null, new(world.Time, NullLogger<NodeAgent>.Instance));
    }

    private static string Address(int manager) => $"10.0.0.{manager}:2377";

    private Node NodeOf(int number, int managers) => new()
    {
        Id = Id(number),
        CreatedAt = Now,
        Spec = new() { Role = number <= managers ? NodeRole.Manager : NodeRole.Worker },
        ManagerStatus = number <= managers ? new() { Addr = Address(number) } : null,
        Description = Description(number),
    };

    private static NodeDescription Description(int number) => new()
    {
        Hostname = $"host-{number}",
        Platform = new() { Os = "linux", Architecture = "x86_64" },
        Engine = new() { EngineVersion = Release.Version },
        Resources = new() { NanoCpus = 4_000_000_000, MemoryBytes = 4L << 30 },
    };

    private double Jitter() => (random.Next() >> 11) / (double)(1UL << 53);

    private void Fill(Span<byte> bytes)
    {
        Span<byte> number = stackalloc byte[8];
        for (var i = 0; i < bytes.Length; i++)
        {
            if (i % 8 == 0)
                BinaryPrimitives.WriteUInt64BigEndian(number, random.Next());
            bytes[i] = number[i % 8];
        }
    }
}
