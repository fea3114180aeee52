using System.Collections.Immutable;
using System.Net;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The overlay's table of all other hosts and their containers. The host compares the table with the kernel's entries.</summary>
public sealed record TunnelTable
{
    /// <summary>The bytes that WireGuard adds to a packet over IPv6. IPv4 gets the same, so that all nodes have one MTU.</summary>
    internal const int WireGuardOverhead = 80;

    /// <summary>The addresses inside WireGuard. The range is reserved (RFC 1112, section 4), so no network of a host uses it.</summary>
    internal static IPNetwork WireGuardRange { get; } = new(new IPAddress([241, 0, 0, 0]), 8);

    /// <summary>There are no other hosts.</summary>
    internal static TunnelTable None { get; } = new();

    /// <summary>This host's number; null: there are no tunnels.</summary>
    public IPAddress? Local { get; init; }

    /// <summary>This host's own path; null: its tunnels end at its number.</summary>
    public TunnelPath? Path { get; init; }

    /// <summary>Null: the hosts have no WireGuard links.</summary>
    public WireGuardTable? WireGuard { get; init; }

    /// <summary>The UDP port of all tunnels.</summary>
    public int Port { get; init; }

    /// <summary>The largest packet that every path between the cluster's hosts carries; null: unknown.</summary>
    public int? MaxMtu { get; init; }

    /// <summary>The numbers of the other hosts.</summary>
    public ImmutableArray<IPAddress> Peers { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Those of them whose tunnels this host checks (<see cref="TunnelProbe"/>).</summary>
    public ImmutableArray<IPAddress> Probed { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The paths of the peers whose tunnels do not simply end at their number. See <see cref="PeerPathPlan"/>.</summary>
    public ImmutableArray<TunnelPath> Paths { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The keys of the other hosts that have encrypted tunnels.</summary>
    public ImmutableArray<TunnelPeerKey> Keys { get; init => field = value.IsDefault ? [] : value; } = [];

    public ImmutableArray<TunnelNetwork> Networks { get; init => field = value.IsDefault ? [] : value; } = [];

    public ImmutableArray<TunnelEndpoint> Endpoints { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Whether tunnels that IPsec does not encrypt may run only inside WireGuard.</summary>
    internal bool IsWireGuardEnforced => WireGuard?.Status.IsEnforced == true;

    /// <summary>The UDP port of encrypted tunnels. The kernel accepts only encrypted packets there.</summary>
    internal int EncryptedPort => EncryptedPortAfter(Port);

    internal bool IsEncrypted => Networks.Any(n => n.IsEncrypted);

    internal static int EncryptedPortAfter(int port) => port + 1;

    /// <summary>The UDP port of the tunnel with this ID.</summary>
    internal int PortOf(int vxlan) => Networks.Any(n => n.IsEncrypted && n.Vxlan == vxlan) ? EncryptedPort : Port;

    /// <summary>The size of the largest packet on the network; null: unknown, or the network does not leave this host.</summary>
    /// <param name="tunnelMtu">The size of the largest packet that fits into a tunnel without encryption.</param>
    internal int? MtuOf(string networkId, int? tunnelMtu) => Networks.FirstOrDefault(n => n.NetworkId == networkId) is { } found
        ? tunnelMtu is { } mtu ? Ipv6Mtu.Raise(this, found.Vxlan, mtu - (found.IsEncrypted ? TunnelEncryption.Overhead : 0)) : null
        : null;

    /// <summary>Whether the encrypted connections to other hosts are the same.</summary>
    internal bool HasSameKeys(TunnelTable other) =>
        IsEncrypted == other.IsEncrypted && Port == other.Port && Equals(Local, other.Local)
            && Keys.AsSpan().SequenceEqual(other.Keys.AsSpan()) && Peers.AsSpan().SequenceEqual(other.Peers.AsSpan());
}

/// <summary>A network that can span hosts, and its VXLAN ID, which is the same on all of them.</summary>
public sealed record TunnelNetwork(string NetworkId, int Vxlan)
{
    public bool HasIpv6 { get; init; }

    public bool IsEncrypted { get; init; }

    /// <summary>TCP segments for hosts on this host's segment bypass the tunnel.</summary>
    public bool IsRouted { get; init; }

    /// <summary>The tunnel floods frames without a known destination to the network's other hosts.</summary>
    public bool HasMulticast { get; init; }

    /// <summary>Broadcast and multicast frames reach the other hosts. Without <see cref="HasMulticast"/>, ARP requests do not.</summary>
    public bool Floods { get => field || HasMulticast; init; }
}

/// <summary>The addresses at which a host's tunnels end.</summary>
/// <param name="Peer">The host's number.</param>
/// <param name="Endpoint">The address that other hosts send to, of either family.</param>
public sealed record TunnelPath(IPAddress Peer, IPAddress Endpoint)
{
    /// <summary>The host's address that a router translates to <see cref="Endpoint"/>; null without NAT.</summary>
    public IPAddress? Bound { get; init; }

    /// <summary>The host as a peer of WireGuard, with the address <see cref="Inner"/>.</summary>
    public WireGuardPath? WireGuard { get; init; }

    /// <summary>The host's address inside a link that carries the tunnels' packets; null without such a link.</summary>
    public IPAddress? Inner { get; init; }

    /// <summary>Whether this host sends to <see cref="Inner"/>. It admits packets from there in either case.</summary>
    public bool IsInnerUsed { get; init; }
}

/// <summary>The number of another host, and its public key (<see cref="TunnelIdentity.PublicKey"/>).</summary>
public sealed record TunnelPeerKey(IPAddress Peer, string Key);

/// <summary>A container's address on a network, and the host that has it.</summary>
public sealed record TunnelEndpoint(string NetworkId, IPAddress Address, IPAddress Peer)
{
    /// <summary>For an IPv6 address: the IPv4 address of the same interface, from which its MAC follows. Null if it has none.</summary>
    public IPAddress? Ipv4 { get; init; }
}
