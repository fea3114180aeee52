using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The IPv6 entries of the mesh device, either existing or wanted. Hosts are named by their numbers.</summary>
/// <param name="Peers">The hosts that have a neighbour entry, and a routing rule and a default route for responses.</param>
internal sealed record Ipv6MeshEntries(ImmutableHashSet<IPAddress> Peers, ImmutableHashSet<TunnelRoute> Routes)
{
    internal static Ipv6MeshEntries None { get; } = new([], []);

    internal bool IsEmpty => Peers.IsEmpty && Routes.IsEmpty;

    internal Ipv6MeshEntries Except(Ipv6MeshEntries other) => new(Peers.Except(other.Peers), Routes.Except(other.Routes));
}

/// <summary>Decides the IPv6 entries of the tunnel between the hosts.</summary>
internal static class Ipv6MeshPlan
{
    /// <summary>
    /// None unless the host has a network with IPv6, whose tasks respond through the mesh, or knows a task elsewhere with IPv6.
    /// </summary>
    internal static Ipv6MeshEntries Desired(TunnelTable table)
    {
        if (table.Local is null || table.Peers.IsEmpty)
            return Ipv6MeshEntries.None;
        ImmutableHashSet<TunnelRoute> routes =
        [
            .. table.Endpoints.Where(endpoint => endpoint.Address.AddressFamily == AddressFamily.InterNetworkV6)
                .Select(endpoint => new TunnelRoute(endpoint.Address, endpoint.Peer)),
        ];
        return routes.IsEmpty && !table.Networks.Any(network => network.HasIpv6) ? Ipv6MeshEntries.None : new([.. table.Peers], routes);
    }

    /// <summary>A host's address on the mesh device: the next hop towards its tasks, and the source of its own connections.</summary>
    internal static IPAddress AddressOf(IPAddress number) =>
        NetworkFamilies.MeshSubnet.Address.Plus((uint)InetAddress.From(number).Number).ToIPAddress();

    /// <summary>Null for an address that is not one of <see cref="AddressOf"/>.</summary>
    internal static IPAddress? NumberOf(IPAddress? address) =>
        address is not null && InetAddress.From(address) is var value && NetworkFamilies.MeshSubnet.Contains(value)
            ? InetAddress.FromV4((uint)value.Number).ToIPAddress()
            : null;
}
