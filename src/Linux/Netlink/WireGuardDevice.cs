using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Linux.Netlink;

/// <summary>The configuration and state of a WireGuard device, wg(8). Keys are in base64.</summary>
/// <param name="PrivateKey">Null: the device has none yet.</param>
public sealed record WireGuardDevice(string? PrivateKey, int Port, ImmutableArray<WireGuardPeer> Peers)
{
    /// <summary>Without the key.</summary>
    public override string ToString() => $"WireGuard on port {Port}";
}

/// <summary>A peer of a <see cref="WireGuardDevice"/>.</summary>
/// <param name="Addresses">The IPv4 addresses that are routed to the peer and accepted from it.</param>
public sealed record WireGuardPeer(string PublicKey, ImmutableArray<IPAddress> Addresses)
{
    /// <summary>Null: unknown until the peer calls. In a change: the endpoint stays.</summary>
    public IPEndPoint? Endpoint { get; init; }

    /// <summary>0: none. A device that gets a keepalive for a peer begins a handshake at once.</summary>
    public int KeepaliveSeconds { get; init; }

    /// <summary>Whether a handshake with the peer has ever succeeded. It is only read.</summary>
    public bool HasHandshake { get; init; }

    /// <summary>In a change: the peer loses its other addresses. The device drops its packets until it has these again.</summary>
    public bool ReplacesAddresses { get; init; }
}

/// <summary>A change of a <see cref="WireGuardDevice"/>. The sessions with other peers go on.</summary>
/// <param name="Set">The peers to add or change.</param>
/// <param name="Removed">The public keys of the peers to remove.</param>
public sealed record WireGuardChange(ImmutableArray<WireGuardPeer> Set, ImmutableArray<string> Removed)
{
    /// <summary>Null: it stays.</summary>
    public string? PrivateKey { get; init; }

    /// <summary>Null: it stays.</summary>
    public int? Port { get; init; }

    public bool IsEmpty => Set.IsEmpty && Removed.IsEmpty && PrivateKey is null && Port is null;

    /// <summary>Without the key.</summary>
    public override string ToString() => $"{Set.Length} peers set, {Removed.Length} removed";
}
