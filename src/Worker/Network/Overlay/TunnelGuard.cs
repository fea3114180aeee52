using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>An IPv4 address of another host, and that host's number.</summary>
internal readonly record struct PeerAddress(IPAddress Peer, IPAddress Address);

/// <summary>The part of a <see cref="TunnelTable"/> from which the packet rules are written.</summary>
/// <param name="Local">This host's number.</param>
/// <param name="Peers">The addresses that the peers have on their own links, as far as they are known.</param>
/// <param name="Ids">The VXLAN IDs of this host's tunnels. Other programs may use the same UDP port with other IDs.</param>
/// <param name="NamedBridges">Bridges of containers whose names the user has chosen.</param>
internal sealed record TunnelGuard(
    IPAddress Local, int Port, ImmutableArray<PeerAddress> Peers, ImmutableArray<int> Ids, ImmutableArray<string> NamedBridges)
{
    internal bool IsEncrypted { get; init; }

    /// <summary>See <see cref="TunnelTable.IsWireGuardEnforced"/>.</summary>
    internal bool IsWireGuardEnforced { get; init; }

    /// <summary>See <see cref="PeerPathPlan.OwnEnds"/>.</summary>
    internal ImmutableArray<IPAddress> OwnEnds { get; init; } = [];

    /// <summary>See <see cref="PeerPathPlan.Senders"/>.</summary>
    internal ImmutableArray<IPAddress> Senders { get; init; } = [];

    /// <summary>See <see cref="PeerPathPlan.Ends"/>.</summary>
    internal ImmutableArray<IPAddress> Ends { get; init; } = [];

    /// <summary>Whether the tunnels of this host or of a peer end at an IPv6 address.</summary>
    internal bool HasIpv6 => OwnEnds.Concat(Ends).Any(end => end.AddressFamily == AddressFamily.InterNetworkV6);

    /// <summary>Null: the host has no tunnels.</summary>
    internal static TunnelGuard? For(TunnelTable table, IEnumerable<string> namedBridges)
    {
        if (table.Local is null || table.Peers.IsEmpty)
            return null;
        var paths = new PeerPathPlan(table);
        return new(
            table.Local, table.Port, [.. table.Peers.Select(paths.PathOf).SelectMany(AddressesOf).Distinct()],
            [TunnelEntries.MeshId, .. table.Networks.Select(network => network.Vxlan).Order()],
            [.. namedBridges.Order(StringComparer.Ordinal)])
        {
            IsWireGuardEnforced = table.IsWireGuardEnforced,
            IsEncrypted = table.IsEncrypted, OwnEnds = [.. paths.OwnEnds], Senders = [.. paths.Senders], Ends = [.. paths.Ends],
        };
    }

    /// <summary>Whether the peers or their addresses differ in more than their order, and everything else is the same.</summary>
    internal bool DiffersOnlyInPeers(TunnelGuard other) => Equals(other with { Peers = Peers, Senders = Senders, Ends = Ends })
        && HasIpv6 == other.HasIpv6 && !(Peers.ToHashSet().SetEquals(other.Peers) && Senders.ToHashSet().SetEquals(other.Senders)
            && Ends.ToHashSet().SetEquals(other.Ends));

    public bool Equals(TunnelGuard? other) => other is not null && Local.Equals(other.Local) && Port == other.Port
        && OwnEnds.SequenceEqual(other.OwnEnds) && Senders.SequenceEqual(other.Senders) && Ends.SequenceEqual(other.Ends)
        && IsEncrypted == other.IsEncrypted && Peers.SequenceEqual(other.Peers) && Ids.SequenceEqual(other.Ids)
        && IsWireGuardEnforced == other.IsWireGuardEnforced && NamedBridges.SequenceEqual(other.NamedBridges);

    public override int GetHashCode() => HashCode.Combine(Local, Port, Peers.Length, Ids.Length);

    private static IEnumerable<PeerAddress> AddressesOf(TunnelPath path) => new[] { path.Peer, path.Bound ?? path.Endpoint }
        .Where(address => address.AddressFamily == AddressFamily.InterNetwork).Select(address => new PeerAddress(path.Peer, address));
}
