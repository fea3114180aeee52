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
/// <remarks>The sets are not changed once they are built. Immutable ones take far longer, for every new table.</remarks>
internal sealed record TunnelEntries(
    HashSet<Tunnel> Tunnels, HashSet<TunnelPeer> Peers, HashSet<TunnelNeighbour> Neighbours, HashSet<TunnelRoute> Routes)
{
    /// <summary>The id of the tunnel between the hosts themselves. Networks have higher ones.</summary>
    internal const int MeshId = 4096;

    internal static Tunnel Mesh { get; } = new(MeshId, "");

    internal static TunnelEntries None { get; } = new([], [], [], []);

    internal HashSet<TunnelFlood> Floods { get; init; } = [];

    internal bool IsEmpty => Tunnels.Count + Peers.Count + Neighbours.Count + Routes.Count + Floods.Count == 0;

    /// <summary>Adds a flood entry for each destination of the neighbours on networks with multicast.</summary>
    internal TunnelEntries WithFloods(TunnelTable table)
    {
        var flooded = table.Networks.Where(network => network.Floods).Select(network => network.Vxlan).ToHashSet();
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
        var entries = new TunnelEntries([Mesh, .. tunnels.Values], [], new(table.Endpoints.Length), new(table.Endpoints.Length));
        foreach (var peer in table.Peers)
        {
            if (paths.DestinationOf(peer) is { } destination)
                entries.Peers.Add(new(peer, destination));
        }

        foreach (var endpoint in table.Endpoints)
        {
            if (endpoint.Address.AddressFamily == AddressFamily.InterNetwork) // the others belong to Ipv6Mesh
                entries.Routes.Add(new(endpoint.Address, endpoint.Peer));
            if (!tunnels.TryGetValue(endpoint.NetworkId, out var tunnel)
                || paths.DestinationOf(endpoint.Peer, tunnel.Vxlan) is not { } destination)
                continue;
            entries.Neighbours.Add(
                new(tunnel.Vxlan, endpoint.Address, endpoint.Ipv4 is null ? destination : IPAddress.None) { Ipv4 = endpoint.Ipv4 });
        }

        return entries;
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
            Neighbours = gone.Neighbours.Count == 0 ? gone.Neighbours : Unreplaced(gone.Neighbours, add.Neighbours),
        });
    }

    private static HashSet<TunnelNeighbour> Unreplaced(IEnumerable<TunnelNeighbour> gone, IEnumerable<TunnelNeighbour> added)
    {
        var replaced = added.Select(entry => entry with { Destination = IPAddress.None }).ToHashSet();
        return [.. gone.Where(entry => !replaced.Contains(entry with { Destination = IPAddress.None }))];
    }

    private static TunnelEntries Without(TunnelEntries all, TunnelEntries some) => new(
        Without(all.Tunnels, some.Tunnels), Without(all.Peers, some.Peers), Without(all.Neighbours, some.Neighbours),
        Without(all.Routes, some.Routes))
    {
        Floods = Without(all.Floods, some.Floods),
    };

    private static HashSet<T> Without<T>(HashSet<T> all, HashSet<T> some)
    {
        var rest = new HashSet<T>();
        foreach (var entry in all)
        {
            if (!some.Contains(entry))
                rest.Add(entry);
        }

        return rest;
    }
}
