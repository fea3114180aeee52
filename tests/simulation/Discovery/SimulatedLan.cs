using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Discovery;
using Orchestrator.Daemon.Identity;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Discovery;

/// <summary>
/// Hosts that run the real search in virtual time. A node has a session when it knows the right address of a manager that knows those of a
/// majority.
/// </summary>
internal sealed class SimulatedLan
{
    private readonly World world = new();
    private readonly SeededRandom random;
    private readonly List<ManagerPeer> listed;

    /// <summary>Host n has had the address 10.0.0.n. All are off.</summary>
    internal SimulatedLan(int seed, int managers, int workers)
    {
        random = new((ulong)seed);
        listed =
        [
            .. Enumerable.Range(1, managers)
                .Select(n => new ManagerPeer { NodeId = new($"n{n}"), Address = Address(n), Member = (ulong)n, Hostname = $"n{n}" }),
        ];
        Former = [.. Enumerable.Range(1, managers + workers).Select(Address)];
    }

    internal bool HasBroadcast { get; init; }

    internal bool HasNames { get; init; }

    internal List<Host> Hosts { get; } = [];

    internal int Packets { get; private set; }

    private List<string> Former { get; }

    internal static string Address(int number) => $"10.0.0.{number}:2377";

    /// <param name="member">Another one than the node's number is a restored backup.</param>
    /// <param name="isPromoted">It was a worker, and has a manager's certificate now.</param>
    internal Host Boot(int node, int address, int? member = null, bool isPromoted = false)
    {
        var isWorker = node > listed.Count && !isPromoted;
        var host = new Host(this, new()
        {
            NodeId = new($"n{node}"), ClusterId = "c", Address = $"10.0.0.{address}", Worker = isWorker,
            Member = isWorker ? null : (ulong)(member ?? node), FormerAddr = address == node ? null : Address(node),
        });
        Hosts.Add(host);
        world.Post(state => host.Running = host.Search.RunAsync(CancellationToken.None), null);
        return host;
    }

    internal void Run(double seconds)
    {
        for (var step = 0; step < seconds * 10; step++)
        {
            world.RunUntil(() => false, TimeSpan.FromSeconds(0.1));
            Assert.All(Hosts, host => Assert.False(host.Running?.IsCompleted ?? false, $"{host.Running?.Exception}"));
        }
    }

    internal sealed class Host : IDiscoveryNetwork
    {
        private readonly SimulatedLan lan;
        private readonly FoundManagers found;
        private readonly NodeIdentity own;

        internal Host(SimulatedLan lan, NodeIdentity own)
        {
            (this.lan, this.own, found) = (lan, own, new(lan.world.Time));
            var services = new LoopServices(lan.world.Time, NullLogger.Instance) { Jitter = () => lan.random.Below(1000) / 1000.0 };
            Search = new(View, this, found, new Wakeup(), services) { Follow = peer => Successor = peer };
        }

        internal ManagerSearch Search { get; }

        internal Task? Running { get; set; }

        /// <summary>The manager that this worker has been told to follow.</summary>
        internal ManagerPeer? Successor { get; private set; }

        /// <summary>The member numbers from which this host says that it has taken over.</summary>
        internal IReadOnlyList<ulong> Predecessors { get; set; } = [];

        /// <summary>The other managers, with the addresses at which this node would call them.</summary>
        internal List<ManagerPeer> Managers => Successor is { } next
            ? [next]
            : [.. lan.listed.Where(peer => !own.IsSelf(peer)).Select(peer => found.Locate(peer) ?? peer)];

        internal bool HasSession => HasTakenOver || Successor is not null || Reached.Any(manager => manager.Reached
            .Count(other => other.Reached.Contains(manager)) * 2 > lan.listed.Count);

        private bool HasTakenOver => !own.Worker && Predecessors.Count > 0;

        private IEnumerable<Host> Reached => lan.Hosts.Where(host => !host.own.Worker
            && (host == this || Managers.Exists(peer => peer.NodeId == host.own.NodeId && peer.Address == host.own.ClusterAddr)));

        public async Task<LocateResponse?> CallAsync(string address, NodeContact contact, CancellationToken stop)
        {
            lan.Packets++;
            var host = lan.Hosts.Find(one => one.own.ClusterAddr == address || (lan.HasNames && $"{one.own.NodeId}:2377" == address));
            await Task.Delay(TimeSpan.FromMilliseconds(host is null ? 1200 : 1 + lan.random.Below(200)), lan.world.Time, stop);
            return host is null
                ? null
                : new(address, host.own.NodeId, host.Search.Respond(own.NodeId, contact)) { IsFromManager = !host.own.Worker };
        }

        public async Task<IReadOnlyList<string>> QueryLinkAsync(IReadOnlyList<int> ports, CancellationToken stop)
        {
            lan.Packets++;
            await Task.Delay(TimeSpan.FromMilliseconds(300), lan.world.Time, stop);
            var responders = lan.Hosts.Where(host => lan.HasBroadcast && host.own is { Worker: false, FormerAddr: not null });
            return [.. responders.Select(host => host.own.ClusterAddr)];
        }

        private SearchView View() => new(own, HasSession, Managers)
        {
            Nodes = own.Worker ? [] : lan.Former, Predecessors = Predecessors,
            SilentNodes = lan.Former.Where((_, at) => !lan.Hosts.Exists(
                host => host.own.NodeId.Value == $"n{at + 1}" && (HasTakenOver ? host.Successor is not null : host.HasSession))),
        };
    }
}
