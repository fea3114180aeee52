using System.Net.Sockets;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// The free addresses of all networks. Used for one plan. A network that is full gets another range, if the cluster chose those that
/// it has.
/// </summary>
internal sealed class AddressPools(ClusterState state, DateTimeOffset now)
{
    private readonly Dictionary<NetworkId, AddressPool> pools = [];
    private readonly Dictionary<NetworkId, Command> changed = [];
    private readonly Dictionary<(NetworkId, AddressFamily), string> full = [];

    private FreeRanges Free => field ??= new(state);

    /// <summary>Commands that have to come before any that uses an address from here.</summary>
    internal IEnumerable<Command> Changed => changed.Values;

    internal AddressPool For(Network network)
    {
        if (!pools.TryGetValue(network.Id, out var pool))
            pools[network.Id] = pool = AddressPool.Build(Movable(network), state);
        return pool;
    }

    /// <summary>Returns the network's next free address of the family, which is not taken yet, or why it has none.</summary>
    internal (InetAddress? Address, string? Problem) Next(Network network, AddressFamily family)
    {
        var pool = For(network);
        if (pool.Peek(family) is { } address)
            return (address, null);
        if (full.TryGetValue((network.Id, family), out var known))
            return (null, known);
        if (Widen(network, pool, family) is { } problem)
            return (null, full[(network.Id, family)] = $"network {network.Name} {problem}");
        return (pool.Peek(family), null);
    }

    /// <summary>
    /// The network. It is moved to another IPv4 range if hosts use the chosen one themselves and no container has an address in it.
    /// Services then get new virtual addresses.
    /// </summary>
    private Network Movable(Network network)
    {
        var have = network.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>().Where(subnet => !subnet.IsV6);
        if (!state.Tasks.IndexFor(network.Id).Held.IsEmpty || have.All(subnet => state.NodeIndex.UsedRanges.FindOverlap(subnet) is null)
            || !ChosenRanges.Are(state.Swarm!, network) || state.Attachments.Values.Any(a => a.Container.NetworkId == network.Id)
            || Free.TakeUnused() is not { } other)
            return network;
        var kept = network.Ipam.Config.Where(config => NetworkFamilies.IsV6(config.Subnet));
        var moved = new AllocateNetwork(network.Id, [NetworkPlan.WithGateway(new(), other), .. kept]) { At = now };
        changed[network.Id] = moved;
        return network with { Ipam = network.Ipam with { Config = moved.Config } };
    }

    private string? Widen(Network network, AddressPool pool, AddressFamily family)
    {
        var have = pool.Subnets.Where(subnet => subnet.Family == family).ToList();
        if (have.Count == 0)
            return "has no subnet: the default address pools are used up";
        if (have[0].IsV6 || !ChosenRanges.Are(state.Swarm!, network))
            return $"has no free address: its subnet {have[0]} is full";
        if (Free.TakeAfter(have) is not { } more)
            return "has no free address, and the default address pools are used up";
        var config = NetworkPlan.WithGateway(new(), more);
        pool.Widen(config);
        var before = changed.GetValueOrDefault(network.Id) is AllocateNetwork wider ? wider.Config : network.Ipam.Config;
        changed[network.Id] = new AllocateNetwork(network.Id, [.. before, config]) { At = now };
        return null;
    }
}
