using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The outer addresses of the tunnels' packets. Everything else in the kernel names a host by its number.</summary>
/// <remarks>Tunnels that IPsec encrypts always run between the numbers, because the associations are made for these.</remarks>
internal sealed class PeerPathPlan
{
    private readonly TunnelTable table;
    private readonly TunnelPath own;
    private readonly Dictionary<IPAddress, TunnelPath> paths = [];
    private readonly HashSet<int> encrypted;

    internal PeerPathPlan(TunnelTable table)
    {
        this.table = table;
        encrypted = [.. table.Networks.Where(network => network.IsEncrypted).Select(network => network.Vxlan)];
        own = table.Path ?? new(table.Local ?? IPAddress.Any, table.Local ?? IPAddress.Any);
        foreach (var path in table.Paths)
            paths[path.Peer] = path;
        Source = own.Inner is { } inner && table.Paths.Any(path => path is { IsInnerUsed: true, Inner: not null })
            ? inner.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any
            : Bound;
    }

    /// <summary>The address of this host's link to the other hosts.</summary>
    internal IPAddress Bound => own.Bound ?? own.Endpoint;

    /// <summary>
    /// The source address of the devices. It is unspecified while a peer is reached through an inner link, so that each route chooses.
    /// </summary>
    internal IPAddress Source { get; }

    /// <summary>A VXLAN device sends in one family only.</summary>
    internal AddressFamily Family => Source.AddressFamily;

    /// <summary>
    /// Whether the mesh device has this host's number as an address, because no link has it. The number is the source of the host's own
    /// connections to tasks elsewhere, and the address that probes ask for.
    /// </summary>
    internal bool IsNumberOnMesh => !Bound.Equals(own.Peer);

    /// <summary>The bytes that VXLAN adds to a packet: the IP, UDP and VXLAN headers and the inner Ethernet header.</summary>
    /// <remarks>With WireGuard it includes that link's own bytes, from before any packet is sent on the link until it is gone.</remarks>
    internal int Overhead =>
        table.WireGuard is not null ? 50 + TunnelTable.WireGuardOverhead : Family == AddressFamily.InterNetwork ? 50 : 70;

    /// <summary>The addresses at which this host accepts the tunnels' packets.</summary>
    internal IEnumerable<IPAddress> OwnEnds => own.Inner is { } inner ? [Bound, inner] : [Bound];

    /// <summary>The addresses from which this host accepts them.</summary>
    internal IEnumerable<IPAddress> Senders =>
        table.Peers.Select(PathOf).SelectMany(path => new[] { path.Endpoint, path.Inner }).OfType<IPAddress>().Distinct();

    /// <summary>The addresses at which peers accept them. Containers must not send there.</summary>
    internal IEnumerable<IPAddress> Ends => Senders.Union(table.Paths.Select(path => path.Bound).OfType<IPAddress>());

    internal static bool IsUnspecified(IPAddress source) => source.Equals(IPAddress.Any) || source.Equals(IPAddress.IPv6Any);

    /// <summary>The largest packet that fits into the tunnels, if the link to the other hosts has this MTU.</summary>
    internal int MtuOver(int link) => Math.Min(link - Overhead, table.MaxMtu ?? int.MaxValue);

    internal TunnelPath PathOf(IPAddress peer) => paths.GetValueOrDefault(peer) ?? new(peer, peer);

    internal IPAddress SourceOf(int vxlan) => encrypted.Contains(vxlan) ? own.Peer : Source;

    /// <summary>
    /// The address to which this host sends the peer's packets. Null: the two hosts' tunnels have different families, or the packets would
    /// leave in the clear although the cluster encrypts.
    /// </summary>
    internal IPAddress? DestinationOf(IPAddress peer)
    {
        var destination = !paths.TryGetValue(peer, out var path) ? peer
            : path is { IsInnerUsed: true, Inner: { } inner } && own.Inner is not null ? inner : path.Endpoint;
        var isAllowed = !table.IsWireGuardEnforced || destination.Equals(path?.Inner);
        return isAllowed && destination.AddressFamily == Family ? destination : null;
    }

    internal IPAddress? DestinationOf(IPAddress peer, int vxlan) => encrypted.Contains(vxlan) ? peer : DestinationOf(peer);
}
