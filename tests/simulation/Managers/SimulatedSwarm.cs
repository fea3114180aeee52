using Orchestrator.Manager;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>Whole managers, workers and clients that run a script in virtual time.</summary>
internal sealed class SimulatedSwarm
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private readonly World world = new();
    private readonly Script script;
    private readonly SeededRandom random;
    private readonly SimulatedNetwork network;
    private readonly Oracle oracle;
    private readonly Invariants invariants = new();
    private readonly Faults faults = new();
    private readonly List<SimulatedManager> managers = [];
    private readonly List<SimulatedAgent> agents = [];
    private readonly List<SimulatedClient> clients = [];
    private readonly Dictionary<NodeId, SimulatedManager> byNode = [];
    private readonly SimulatedRpc calls;
    private readonly PeerId[] voters;
    private readonly ClusterConvergence agreement;
    private Exception? unexpected;
    private ClusterState checkedState = ClusterState.Empty;

    internal SimulatedSwarm(Script script)
    {
        this.script = script;
        var settings = script.Settings;
        random = new(settings.Seed + 0x5117);
        network = new(world, new(random.Next()));
        calls = new SimulatedRpc(network, failure => unexpected ??= failure);
        for (var i = 0; i < settings.Managers + settings.Spares; i++)
        {
            var manager = new SimulatedManager(i, world, new(random.Next()));
            managers.Add(manager);
            byNode.Add(manager.Node, manager);
        }

        oracle = new(managers, () => world.Time.GetTimestamp()) { Step = FaultyStep.For(settings) };
        var address = managers.Count;
        for (var i = 0; i < settings.Workers; i++)
            agents.Add(new(WorkerName(i), Dispatcher(new(calls, address++, managers, oracle)), world.Time, new(random.Next()), faults));
        var acknowledged = new AcknowledgedIndex();
        for (var i = 0; i < settings.Clients; i++)
            clients.Add(new(address++, settings.Workers > 0, calls, network, managers, oracle, acknowledged, new(random.Next())));
        voters = [managers[0].Peer]; // as in production: the others join it
        oracle.Begin(Membership.FromVoters(voters));
        agreement = new(managers, agents, clients, oracle);
        world.AfterStep = AfterStep;
    }

    internal Oracle Oracle => oracle;

    /// <summary>The whole run: start, faults, healing, convergence. Throws when an invariant does not hold.</summary>
    internal void Simulate()
    {
        foreach (var manager in managers)
            Start(manager);
        Begin();
        var start = world.Time.GetTimestamp();
        foreach (var scriptEvent in script.Events)
        {
            Pass(TimeSpan.FromMilliseconds(scriptEvent.At) - TimeSpan.FromTicks(world.Time.GetTimestamp() - start));
            oracle.Record(scriptEvent.ToString());
            ApplyEvent(scriptEvent);
        }

        Pass(TimeSpan.FromMilliseconds(script.Settings.Milliseconds) - TimeSpan.FromTicks(world.Time.GetTimestamp() - start));
        Heal();
        Pass(TimeSpan.FromSeconds(1));
        foreach (var client in clients)
            client.Resting = true;
        Agree();
        foreach (var manager in agreement.Members.Where(m => StateSnapshot.Digest(m.Instance!.Host.Cluster.Current) != oracle.Digest))
            throw new InvalidOperationException($"{manager.Node} has another state than the log makes");
    }

    /// <summary>A healed cluster loses its leader: another one leads, and not one task is restarted or moved.</summary>
    internal void ChangeLeader()
    {
        var before = Serving();
        var leader = managers.First(m => m.Instance!.Host.Raft.Current.IsLeader);
        leader.Crash();
        Pass(TimeSpan.FromSeconds(8));
        Start(leader);
        Pass(TimeSpan.FromSeconds(12));
        Agree();
        var after = Serving();
        if (!before.SequenceEqual(after))
            throw new InvalidOperationException(
                $"a leader change made of the tasks {string.Join(", ", before)} these: {string.Join(", ", after)}");
    }

    private List<string> Serving() =>
        [.. oracle.State.Tasks.Scan().Where(t => t.DesiredState == TaskState.Running)
            .Select(t => $"{t.Id} on {t.NodeId} since {t.RunningSince?.Ticks}").Order(StringComparer.Ordinal)];

    private void Agree()
    {
        if (!world.RunUntil(() => unexpected is not null || agreement.Missing() is null, Timeout))
            throw new InvalidOperationException("the healed cluster does not agree: " + agreement.Missing());
        ThrowUnexpected();
    }

    private static NodeId WorkerName(int number) => new($"w{number + 1}");

    private static Func<AgentLink> Dispatcher(AgentLink link) => () => link;

    private void Pass(TimeSpan length)
    {
        if (length > TimeSpan.Zero)
            world.RunUntil(() => unexpected is not null, length);
        ThrowUnexpected();
    }

    private void ThrowUnexpected()
    {
        if (unexpected is { } failure)
            throw new InvalidOperationException(failure.Message, failure);
    }

    /// <summary>The cluster's first entries, by its first client.</summary>
    private void Begin()
    {
        var client = clients[0];
        var init = new InitSwarm(new() { Id = "swarm" },
            NodeOf(managers[0]) with { ManagerStatus = new() { Addr = managers[0].Node.Value, Member = managers[0].Peer.Value } })
        {
            At = network.Now, RequestId = client.NextRequest(),
        };
        var made = world.Run(() => client.WriteAsync(init), Timeout);
        if (made.Refusal is { } refusal)
            throw new InvalidOperationException(refusal.Message);
        var others = managers.Skip(1).Select(NodeOf).Concat(agents.Select(a => NodeOf(a.Node, NodeRole.Worker)));
        foreach (var node in others.ToList())
        {
            var join = new JoinNode(node) { At = network.Now, RequestId = client.NextRequest() };
            world.Run(() => client.WriteAsync(join), Timeout);
        }

        foreach (var manager in managers.Take(script.Settings.Managers).Skip(1))
        {
            var added = new TaskCompletionSource();
            for (var asked = 0; !added.Task.IsCompleted; asked++)
            {
                if (asked > 30)
                    throw new InvalidOperationException($"{manager.Node} does not become a voter");
                AskLeader((host, stop) => AdmitAsync(host, manager, added, stop));
                world.RunUntil(() => added.Task.IsCompleted, TimeSpan.FromSeconds(2));
                ThrowUnexpected();
            }
        }

        for (var i = 0; i < 3; i++)
        {
            var register = new CreateSecret("register" + i, new() { Name = "register-" + i, Data = [1] })
            {
                At = network.Now, RequestId = client.NextRequest(),
            };
            world.Run(() => client.WriteAsync(register), Timeout);
        }

        foreach (var agent in agents)
            world.Post(_ => agent.Start(), null);
        foreach (var each in clients)
            world.Post(_ => _ = LiveAsync(each), null);
    }

    private static async Task AdmitAsync(ManagerHost leader, SimulatedManager manager, TaskCompletionSource added, CancellationToken stop)
    {
        await leader.ControlFor(manager.Node).AdmitAsync(manager.Request, stop);
        added.TrySetResult();
    }

    private async Task LiveAsync(SimulatedClient client)
    {
        try
        {
            await client.RunAsync();
        }
        catch (Exception failure)
        {
            unexpected ??= failure;
        }
    }

    /// <summary>As a join makes it: the number comes with the admission.</summary>
    private Node NodeOf(SimulatedManager manager) =>
        NodeOf(manager.Node, NodeRole.Manager) with { ManagerStatus = new() { Addr = manager.Node.Value } };

    private Node NodeOf(NodeId id, NodeRole role) => new()
    {
        Id = id,
        CreatedAt = network.Now,
        Spec = new() { Role = role },
        Status = new() { State = NodeState.Unknown },
    };

    private void Start(SimulatedManager manager) =>
        manager.Start(manager.Number == 0 && !manager.WasWiped ? voters : [], script.Settings, n => byNode.GetValueOrDefault(n),
            SimulatedControlClient.Caller(calls, manager, managers, world.Time), network, oracle);

    private void ApplyEvent(ScriptEvent scriptEvent)
    {
        var (_, kind, a, b) = scriptEvent;
        switch (kind)
        {
            case ScriptEventKind.Cut:
                network.Cut(a, b);
                break;
            case ScriptEventKind.Isolate:
                Divide(p => p == a, script.Settings.AddressCount);
                break;
            case ScriptEventKind.Divide:
                Divide(p => (a >> p & 1) == 1, managers.Count);
                break;
            case ScriptEventKind.Heal:
                network.Heal();
                break;
            case ScriptEventKind.Crash:
                managers[a].Crash();
                break;
            case ScriptEventKind.CrashAll:
                managers.ForEach(m => m.Crash());
                break;
            case ScriptEventKind.Start:
                foreach (var manager in managers.Where(m => m.Instance is null && (a < 0 || m.Number == a)))
                    Start(manager);
                break;
            case ScriptEventKind.Pause when managers[a].Instance is { } instance:
                instance.Process.Pause();
                network.After(TimeSpan.FromMilliseconds(b), instance.Process.Resume);
                break;
            case ScriptEventKind.SlowDisk:
                managers[a].Disk.Slowness = TimeSpan.FromMilliseconds(b);
                break;
            case ScriptEventKind.FailDisk:
                managers[a].Disk.Fails = managers[a].Instance is not null;
                break;
            case ScriptEventKind.Skew:
                managers[a].Skew.Set(b, TimeSpan.FromMilliseconds(100 * b));
                break;
            case ScriptEventKind.Transfer:
                AskLeader((host, stop) => host.Raft.TransferAsync(managers[a].Peer, stop));
                break;
            case ScriptEventKind.Add:
                Add(managers[a]);
                break;
            case ScriptEventKind.Remove:
                AskLeader((host, stop) => RemoveAsync(host.Raft, managers[a], stop));
                break;
            case ScriptEventKind.Replace:
                managers[a].Crash();
                managers[a].Wipe();
                managers[a].RequestsAdmission = true;
                Start(managers[a]);
                break;
            case ScriptEventKind.Lose:
                (network.LossPercent, network.DoublePercent) = (a, b);
                break;
            case ScriptEventKind.SlowNetwork:
                network.Slowness = TimeSpan.FromMilliseconds(a);
                break;
            case ScriptEventKind.Cycle:
                var agent = agents[a];
                world.Post(_ => Cycle(agent), null);
                break;
            default:
                break; // it needs something that is not there at the moment
        }
    }

    private void AskLeader(Func<ManagerHost, CancellationToken, Task> ask)
    {
        if (managers.Find(m => m.Instance?.Host.Raft.Current.IsLeader ?? false)?.Instance is { } leader)
            leader.Process.Run(() => _ = AskAsync(leader.Host, ask));
    }

    private async Task AskAsync(ManagerHost leader, Func<ManagerHost, CancellationToken, Task> ask)
    {
        try
        {
            await ask(leader, CancellationToken.None);
        }
        catch (Exception failure) when (failure is NotLeaderException or ProposalDroppedException or MembershipException or RpcException)
        {
            oracle.Record(failure.Message);
        }
    }

    private static async Task RemoveAsync(RaftNode raft, SimulatedManager manager, CancellationToken stop)
    {
        await raft.RemoveMemberAsync(manager.Peer, stop);
        manager.IsRemoved = true;
    }

    /// <summary>Adds a manager. A removed one comes back as a new member: it has deleted its journal.</summary>
    private void Add(SimulatedManager manager)
    {
        if (manager.IsRemoved)
        {
            manager.Crash();
            manager.Wipe();
            Start(manager);
        }

        var request = manager.Request;
        AskLeader((host, stop) => host.ControlFor(manager.Node).AdmitAsync(request, stop));
    }

    private static void Cycle(SimulatedAgent agent)
    {
        if (agent.IsUp)
            agent.Crash();
        else
            agent.Start();
    }

    private void Divide(Func<int, bool> one, int addressCount)
    {
        for (var from = 0; from < addressCount; from++)
        {
            for (var to = 0; to < addressCount; to++)
            {
                if (one(from) != one(to))
                    network.Cut(from, to);
            }
        }
    }

    private void Heal()
    {
        oracle.Record("healed");
        network.Heal();
        faults.Active = false;
        foreach (var manager in managers)
        {
            manager.Disk.Slowness = TimeSpan.Zero;
            manager.Disk.Fails = false;
            manager.Instance?.Process.Resume();
            if (manager.Instance is null)
                Start(manager);
        }

        foreach (var agent in agents.Where(a => !a.IsUp))
            world.Post(_ => agent.Start(), null);
    }

    private void AfterStep()
    {
        oracle.Check();
        if (agents.Count > 0 && !ReferenceEquals(checkedState, oracle.State))
        {
            checkedState = oracle.State;
            invariants.Check(checkedState, agents);
        }

        foreach (var manager in managers)
        {
            manager.Keys.Check();
            if (manager.Disk.Fails && manager.Instance is { } instance && (instance.Host.Failed.IsFaulted || instance.Starting.IsFaulted))
                manager.Crash(); // its daemon stops; somebody has to start it
        }
    }
}
