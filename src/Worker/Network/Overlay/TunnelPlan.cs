using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>A VXLAN device that is a port of a network's bridge; the one without a bridge is <see cref="TunnelEntries.Mesh"/>.</summary>
internal readonly record struct Tunnel(int Vxlan, string Bridge);

/// <summary>An outer destination that gets a copy of the tunnel's broadcasts, multicasts and frames for unknown MACs.</summary>
internal readonly record struct TunnelFlood(int Vxlan, IPAddress Destination);

/// <summary>Another host, and the outer destination of its packets on the mesh device.</summary>
internal readonly record struct TunnelPeer(IPAddress Number, IPAddress Destination);

/// <summary>A container's address on another host, and the outer destination of its frames.</summary>
internal readonly record struct TunnelNeighbour(int Vxlan, IPAddress Address, IPAddress Destination)
{
    /// <summary>
    /// For an IPv6 address whose interface has IPv4 too: that address. Its entry has the MAC's forwarding entries, so this one is only a
    /// neighbour of the bridge, and has no destination.
    /// </summary>
    internal IPAddress? Ipv4 { get; init; }
}

/// <summary>The route to a container on another host, for this host itself and for clients of published ports.</summary>
internal readonly record struct TunnelRoute(IPAddress Address, IPAddress Peer);

/// <summary>The kernel's entries for the tunnels to other hosts, either existing or wanted.</summary>
internal sealed record TunnelEntries(
    ImmutableHashSet<Tunnel> Tunnels, ImmutableHashSet<TunnelPeer> Peers, ImmutableHashSet<TunnelNeighbour> Neighbours,
    ImmutableHashSet<TunnelRoute> Routes)
{
    /// <summary>The id of the tunnel between the hosts themselves. Networks have higher ones.</summary>
    internal const int MeshId = 4096;

    internal static Tunnel Mesh { get; } = new(MeshId, "");

    internal static TunnelEntries None { get; } = new([], [], [], []);

    internal ImmutableHashSet<TunnelFlood> Floods { get; init; } = [];

    internal bool IsEmpty => Tunnels.IsEmpty && Peers.IsEmpty && Neighbours.IsEmpty && Routes.IsEmpty && Floods.IsEmpty;

    /// <summary>Adds a flood entry for each destination of the neighbours on networks with multicast.</summary>
    internal TunnelEntries WithFloods(TunnelTable table)
    {
        var flooded = table.Networks.Where(network => network.HasMulticast).Select(network => network.Vxlan).ToHashSet();
        return flooded.Count == 0 ? this : this with
        {
            Floods = [.. Neighbours.Where(one => flooded.Contains(one.Vxlan)).Select(one => new TunnelFlood(one.Vxlan, one.Destination))],
        };
    }

    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    /// <param name="actual">The existing entries. A tunnel stays as long as its network: tasks on other hosts come and go, and deleting a
    /// device holds the machine's rtnl lock for 20 ms.</param>
    internal static TunnelEntries Desired(TunnelTable table, IReadOnlyDictionary<string, string> bridges, TunnelEntries actual)
    {
        if (table.Local is null || table.Peers.IsEmpty)
            return None;
        var used = table.Endpoints.Select(endpoint => endpoint.NetworkId).ToHashSet(StringComparer.Ordinal);
        var tunnels = new Dictionary<string, Tunnel>(StringComparer.Ordinal);
        foreach (var network in table.Networks)
        {
            if (bridges.TryGetValue(network.NetworkId, out var bridge) && new Tunnel(network.Vxlan, bridge) is var tunnel
                && (used.Contains(network.NetworkId) || actual.Tunnels.Contains(tunnel)))
                tunnels[network.NetworkId] = tunnel;
        }

        // A peer without a destination keeps its routes, so that its tasks' packets fail here and do not follow the default route.
        var paths = new PeerPathPlan(table);
        return new TunnelEntries(
            [Mesh, .. tunnels.Values],
            [
                .. from peer in table.Peers
                   let destination = paths.DestinationOf(peer)
                   where destination is not null
                   select new TunnelPeer(peer, destination),
            ],
            [
                .. from endpoint in table.Endpoints
                   where tunnels.ContainsKey(endpoint.NetworkId)
                   let vxlan = tunnels[endpoint.NetworkId].Vxlan
                   let destination = paths.DestinationOf(endpoint.Peer, vxlan)
                   where destination is not null
                   select new TunnelNeighbour(vxlan, endpoint.Address, endpoint.Ipv4 is null ? destination : IPAddress.None)
                   {
                       Ipv4 = endpoint.Ipv4,
                   },
            ],
            [
                .. from endpoint in table.Endpoints
                   where endpoint.Address.AddressFamily == AddressFamily.InterNetwork // the others belong to Ipv6Mesh
                   select new TunnelRoute(endpoint.Address, endpoint.Peer),
            ]);
    }
}

/// <summary>The changes from the existing entries to the wanted ones.</summary>
internal sealed record TunnelPlan(TunnelEntries Add, TunnelEntries Remove)
{
    /// <summary>An entry that only gets another destination is not removed: the new one replaces it, so that no packet is lost.</summary>
    internal static TunnelPlan Diff(TunnelEntries actual, TunnelEntries desired)
    {
        var (add, gone) = (Without(desired, actual), Without(actual, desired));
        return new(add, gone with
        {
            Peers = [.. gone.Peers.ExceptBy(add.Peers.Select(peer => peer.Number), peer => peer.Number)],
            Neighbours = gone.Neighbours.IsEmpty ? gone.Neighbours : Unreplaced(gone.Neighbours, add.Neighbours),
        });
    }

    private static ImmutableHashSet<TunnelNeighbour> Unreplaced(IEnumerable<TunnelNeighbour> gone, IEnumerable<TunnelNeighbour> added)
    {
        var replaced = added.Select(entry => entry with { Destination = IPAddress.None }).ToHashSet();
        return [.. gone.Where(entry => !replaced.Contains(entry with { Destination = IPAddress.None }))];
    }

    private static TunnelEntries Without(TunnelEntries all, TunnelEntries some) => new(
        all.Tunnels.Except(some.Tunnels), all.Peers.Except(some.Peers), all.Neighbours.Except(some.Neighbours),
        all.Routes.Except(some.Routes))
    {
        Floods = all.Floods.Except(some.Floods),
    };
}
