using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Macvlan;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Setup;

/// <summary>Creates, changes and removes networks on this host. Only the network thread uses this object.</summary>
internal sealed class NetworkSetup(HostState state, HostKernel kernel, NetworkStore store, PortForwarding ports, ILogger log)
{
    private readonly MacvlanLinks macvlan = new(state, kernel);

    /// <summary>The ranges for networks without a subnet; empty: Docker's.</summary>
    internal IReadOnlyList<SubnetRange> Pools { get; init; } = [];

    /// <summary>A text that differs between hosts, from which the host's unique local IPv6 range follows.</summary>
    private string HostId => $"{kernel.Names.InstanceId}/{Environment.MachineName}/{KernelFile.ReadOrNull("/etc/machine-id")}";

    internal RangesInUse Ranges { get; } = new(state, kernel);

    internal HostNetwork Ensure(HostNetwork network)
    {
        if (state.Networks.TryGetValue(network.Id, out var existing))
        {
            if (network.IsIngress && !existing.Network.IsIngress)
                existing = Isolate(existing);
            if (network.IsOfCluster && network.Name != existing.Network.Name)
                existing = Rename(existing, network.Name);
            if (existing.IsWidenedBy(network))
                return Widen(existing, network);
            var same = existing.Network with { Subnets = network.Subnets, Mtu = network.Mtu } == network
                && network.Subnets.SequenceEqual(existing.Network.Subnets.Where(subnet => !network.Lacks(subnet.Family)));
            if (!same && state.Sandboxes.Values.Any(file => file.Uses(network.Id)))
                throw new NetworkException($"network {network.Name} is in use with subnet {existing.Ranges} and cannot be changed now");
            var collision = same && network.Subnets.IsEmpty ? Collision(existing) : null;
            if (collision is null && same
                && (network.Macvlan is not null || kernel.Bridges.Links().Any(link => link.Name == existing.Bridge)))
                return existing.Network;
            if (collision is not null)
                log.NetworkMoves(collision);
            if (collision is not null || !same)
                Remove(network.Id);
        }

        network = Choose(network);
        Create(network);
        Save();
        var made = state.Networks[network.Id];
        log.NetworkReady(network.Name, network.HasBridge ? made.Bridge : $"of driver {network.Driver}", made.Ranges);
        return network;
    }

    /// <summary>Checks whether this host can have a new network, and gives it a subnet if it has none.</summary>
    internal HostNetwork Choose(HostNetwork network)
    {
        var bridge = BridgeOf(network);
        if (network.HasBridge && state.Networks.Values.FirstOrDefault(other => other.Bridge == bridge) is { } user)
            throw new NetworkException($"network {network.Name}: the bridge {bridge} belongs to network {user.Network.Name}: choose another name with {BridgeOptions.Name}");
        var hasIpv6 = network.WantsIpv6 || network.Has(AddressFamily.InterNetworkV6);
        if (hasIpv6 && Ipv6Bridge.Refuse(network, MtuOf(network)) is { } refusal)
            throw new NetworkException(refusal);
        // A plugin or macvlan may well connect containers to a network that the host is on, if the user names its subnet.
        var taken = !network.HasBridge && !network.Subnets.IsEmpty
            ? Ranges.OfOthers(network.Id)
            : Ranges.BesideNetwork(network.Id, bridge, hasIpv6);
        Demand(network, taken);
        var chosen = IpFamilies.Both.Where(network.Lacks).Select(family => Free(family) ?? throw new NetworkException(
            $"network {network.Name}: every default subnet overlaps another network or a route of this host; "
            + "choose a subnet with --subnet")).ToList();
        return chosen.Count == 0
            ? network
            : network with { Subnets = [.. network.Subnets.Concat(chosen).OrderBy(subnet => subnet.Family)] };

        Subnet? Free(AddressFamily family) => family == AddressFamily.InterNetworkV6
            ? SubnetPlan.ChooseIpv6(taken, Pools, HostId)
            : (network.Bridge.Name is null ? null : kernel.Bridges.SubnetOf(bridge)) ?? SubnetPlan.Choose(taken, Pools);
    }

    private NetworkState Rename(NetworkState existing, string name)
    {
        var renamed = state.Networks[existing.Network.Id] = existing with { Network = existing.Network with { Name = name } };
        Save();
        return renamed;
    }

    private static void Demand(HostNetwork network, IReadOnlyList<TakenRange> taken)
    {
        if (SubnetPlan.Refuse(network, taken) is { } refusal)
            throw new NetworkException(refusal) { RangeTaken = SubnetPlan.Refuse(network, []) is null };
    }

    internal void Remove(string id)
    {
        if (!state.Networks.TryGetValue(id, out var existing))
            return;
        var users = state.Sandboxes.Values.Where(file => file.Uses(id)).Select(file => file.Request.Hostname).ToList();
        if (users.Count > 0)
            throw new NetworkException(
                $"network {existing.Network.Name} has active endpoints ({users.Count}): {string.Join(", ", users.Take(5))}");
        state.RemoveNetwork(id);
        if (!existing.Network.HasBridge)
        {
            if (existing.Network.Macvlan is not null)
                macvlan.ReleaseParent(existing.Network);
            Save();
            return;
        }

        ports.FollowNetworks();
        kernel.Tunnels.Follow(state.Bridges);
        kernel.Bridges.DeleteOwnLink(existing.Bridge);
        if (existing.Network.Bridge.Name is not null)
        {
            kernel.Backup.RestoreBridge(existing.Bridge);
            // The accepted name may soon belong to another program's bridge.
            kernel.Bridges.WithdrawFromForeignRules();
            kernel.Bridges.AdmitThroughForeignRules(state.NamedBridges, log);
        }

        Save();
    }

    /// <summary>Takes over the networks of an earlier daemon. Their containers must be in the state.</summary>
    internal void Recover(NetworksFile file, CleanUpWork work)
    {
        state.LacksIpv4 = kernel.Bridges.LacksIpv4(kernel.Bridges.Links()); // before the shim gets its relays, so that they stay open
        foreach (var network in file.Networks)
            work.Adopt($"network {network.Name}", () => Adopt(network));

        if (state.Bridged.Any())
        {
            ports.Rebuild(); // a failure here stops the daemon's start: without these rules networks are not separated from each other
            ports.ApplyLinks();
            kernel.Bridges.AdmitThroughForeignRules(state.NamedBridges, log);
        }

        kernel.Tunnels.Follow(state.Bridges);
    }

    /// <summary>The reason why an unused network has to get another subnet; null: it can keep its own.</summary>
    private string? Collision(NetworkState network)
    {
        var taken = Ranges.BesideNetwork(network.Network.Id, network.Bridge);
        return state.Sandboxes.Values.Any(file => file.Uses(network.Network.Id)) || SubnetPlan.Choose(taken, Pools) is null
            ? null
            : SubnetPlan.Refuse(network.Network, taken);
    }

    private void Create(HostNetwork network)
    {
        if (network.Macvlan is not null)
            macvlan.EnsureParent(network);
        if (!network.HasBridge)
        {
            state.Networks[network.Id] = Plugged(network, new LocalAddressPool(network.Subnets.AsSpan()));
            return;
        }

        var bridge = BridgeOf(network);
        var mtu = MtuOf(network);
        kernel.Backup.SaveBridge(network);
        var index = kernel.Bridges.EnsureBridge(bridge, network, mtu);
        var pool = state.Networks.TryGetValue(network.Id, out var before) ? before.Pool : new LocalAddressPool(network.Subnets.AsSpan());
        var first = !state.Bridged.Any();
        state.Networks[network.Id] = new NetworkState(network, bridge, index, mtu, pool);
        if (first)
        {
            ports.Rebuild();
        }
        else
        {
            ports.EnableForwarding();
            ports.FollowNetworks();
        }

        kernel.Bridges.AdmitThroughForeignRules(state.NamedBridges, log);
        kernel.Tunnels.Follow(state.Bridges);
    }

    /// <summary>A release up to 0.11.0 has made the ingress network like any other. Its containers keep running.</summary>
    private NetworkState Isolate(NetworkState former)
    {
        var isolated = state.Networks[former.Network.Id] = former with { Network = former.Network with { IsIngress = true } };
        ports.FollowNetworks();
        kernel.FollowContainers(state);
        kernel.Tunnels.Follow(state.Bridges);
        Save();
        return isolated;
    }

    private void Adopt(HostNetwork network)
    {
        var pool = new LocalAddressPool(network.Subnets.AsSpan());
        foreach (var endpoint in state.Sandboxes.Values.SelectMany(sandbox => sandbox.Sandbox.Endpoints)
            .Where(endpoint => endpoint.NetworkId == network.Id))
            pool = endpoint.Addresses.Aggregate(pool, (left, address) => left.Reserve(address));
        if (!network.HasBridge)
        {
            state.Networks[network.Id] = Plugged(network, pool);
            return;
        }

        var bridge = BridgeOf(network);
        var mtu = MtuOf(network);
        kernel.Backup.SaveBridge(network);
        state.Networks[network.Id] = new NetworkState(network, bridge, kernel.Bridges.EnsureBridge(bridge, network, mtu), mtu, pool);
    }

    /// <summary>A network without a bridge and rules of orch's own.</summary>
    private static NetworkState Plugged(HostNetwork network, LocalAddressPool pool) =>
        new(network, Bridge: "", BridgeIndex: 0, Mtu: 0, pool);

    private string BridgeOf(HostNetwork network) => network.HasBridge ? kernel.Names.Bridge(network) : "";

    /// <summary>
    /// Adds ranges to a network. Its containers keep running and can reach addresses in the new ranges when this returns.
    /// </summary>
    private HostNetwork Widen(NetworkState existing, HostNetwork wider)
    {
        var more = wider.Subnets[existing.Network.Subnets.Length..];
        Demand(wider with { Subnets = more }, Ranges.BesideNetwork(wider.Id, existing.Bridge, wider.Has(AddressFamily.InterNetworkV6)));
        kernel.Bridges.EnsureBridge(existing.Bridge, wider, existing.Mtu);
        state.Networks[wider.Id] = existing with { Network = wider, Pool = existing.Pool.Widen(more) };
        ports.FollowNetworks();
        foreach (var file in state.Sandboxes.Values.Where(file => file.Uses(wider.Id)))
            AddLinkRoutes(file, wider.Name);

        Save(); // last: after a crash all of it is done again
        log.NetworkReady(wider.Name, existing.Bridge, state.Networks[wider.Id].Ranges);
        return wider;
    }

    /// <summary>
    /// Lets a container reach the new ranges. A failure, for example because the container is ending, does not stop the others.
    /// </summary>
    private void AddLinkRoutes(SandboxFile file, string network)
    {
        try
        {
            using var ns = SandboxNamespace.Open(file.Sandbox.NetnsPath, file.DnsPort);
            ns.AddLinkRoutes(state.Beside(file.Sandbox.Endpoints));
        }
        catch (LinuxException error)
        {
            log.RangeNotReached(file.Request.Hostname, network, error.Message);
        }
    }

    /// <summary>
    /// A network that can span hosts allows for the tunnel's overhead from the start: its containers keep their MTU when others on other
    /// hosts join.
    /// </summary>
    private int MtuOf(HostNetwork network)
    {
        var maxMtu = kernel.Tunnels.MtuOf(network.Id);
        if (network.Mtu > maxMtu)
            log.MtuLowered(network.Name, network.Mtu.Value, maxMtu.Value);
        return network.Mtu > maxMtu ? maxMtu.Value : network.Mtu ?? maxMtu ?? kernel.Bridges.UplinkMtu();
    }

    private void Save() => store.SaveNetworks(new NetworksFile([.. state.Networks.Values.Select(network => network.Network)]));
}
