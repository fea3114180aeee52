using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// Finds the containers' ranges that another program's routing rule sends to its own table, as a VPN's exit node or subnet route does. A
/// rule of orch's own would take these ranges from the VPN, and only the operator knows whether that is wanted.
/// </summary>
internal static class ForeignRouting
{
    private const uint LocalTable = 255;

    /// <summary>After the rules of <see cref="TunnelRouting"/>, and before those of Tailscale (5210) and wg-quick.</summary>
    private const uint Priority = TunnelRouting.Priority + 11;

    /// <summary>It looks up one address of each network: rules are for ranges.</summary>
    internal static IEnumerable<(string Subject, string Message)> Find(HostState state, HostKernel kernel)
    {
        var table = kernel.Tunnels.Table;
        var samples = state.Sandboxes.Values.SelectMany(file => file.Sandbox.Endpoints)
            .Where(endpoint => state.Networks.GetValueOrDefault(endpoint.NetworkId)?.Network.HasBridge == true)
            .DistinctBy(endpoint => endpoint.NetworkId, StringComparer.Ordinal).SelectMany(endpoint => endpoint.Addresses)
            .Concat(table.Endpoints.DistinctBy(endpoint => endpoint.NetworkId, StringComparer.Ordinal).Select(endpoint => endpoint.Address))
            .Concat(table.Paths.Select(path => path.Inner).OfType<IPAddress>().Take(1));
        var taken = samples.Select(kernel.Bridges.RouteTo).OfType<RouteInfo>()
            .Where(route => route.Table is not (RouteInfo.MainTable or LocalTable)).ToList();
        var links = taken.Count == 0 ? [] : kernel.Bridges.Links();
        return
            from route in taken
            let link = links.FirstOrDefault(one => one.Index == route.Link)
            where link is not null && !kernel.Names.IsOwn(link.Name, link.Alias) && !state.NamedBridges.Contains(link.Name)
            group RangeWith(state, route.Destination.BaseAddress) by $"{link.Name} (table {route.Table})" into ranges
            let distinct = ranges.Distinct().ToList()
            select ($"routing to {ranges.Key}",
                $"another program's routing rule sends the packets for {string.Join(", ", distinct)} to {ranges.Key}, so they do not reach "
                + $"containers; to fix it: {string.Join("; ", distinct.Select(Command))}");
    }

    private static string Command(IPNetwork range) =>
        $"ip {(range.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6 ? "-6 " : "")}"
        + $"rule add priority {Priority} to {range} lookup main";

    /// <summary>A host does not know the subnet of a network on which it has no container, so it takes the usual size.</summary>
    private static IPNetwork RangeWith(HostState state, IPAddress address)
    {
        foreach (var known in state.Bridged.SelectMany(network => network.Network.Subnets).Select(subnet => subnet.Prefix)
            .Append(TunnelTable.WireGuardRange).Where(range => range.Contains(address)))
            return known;
        return Bridge.BridgeKernel.NetworkOf(new(0, address, address.AddressFamily == AddressFamily.InterNetworkV6 ? 64 : 24));
    }
}
