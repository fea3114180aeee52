using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The peers of this host's link of one generation.</summary>
/// <param name="table">It has <see cref="TunnelTable.WireGuard"/>.</param>
internal sealed class WireGuardPeers(TunnelTable table, WireGuardGeneration generation)
{
    /// <summary>Shorter than the 30 s for which Linux keeps the mapping of a UDP flow that has had no reply.</summary>
    internal const int KeepaliveSeconds = 20;

    private readonly WireGuardStatus status = table.WireGuard!.Status;

    private bool IsBehindNat => table.Path?.WireGuard?.CallsOut == true;

    /// <summary>The paths of the peers that have a key of this generation.</summary>
    private IEnumerable<TunnelPath> Keyed => table.Paths.Where(path => path.Inner is not null && KeyOf(path) is not null);

    private TunnelPath? Relay => IsBehindNat ? Keyed.FirstOrDefault(path => path.WireGuard!.Address == table.WireGuard!.Relay) : null;

    /// <summary>The peers to which packets can be sent: a handshake with them, or with the relay to them, has succeeded.</summary>
    internal ImmutableHashSet<IPAddress> Connected(WireGuardDevice device)
    {
        var shaken = device.Peers.Where(peer => peer.HasHandshake).Select(peer => peer.PublicKey).ToHashSet(StringComparer.Ordinal);
        var relay = Relay;
        return [.. Keyed.Where(path => (IsRelayed(path) ? relay : path) is { } hop && shaken.Contains(KeyOf(hop)!)).Select(p => p.Peer)];
    }

    /// <summary>The peers that are up and have a key, but are not <see cref="Connected"/>.</summary>
    internal ImmutableArray<TunnelPath> Awaited(ImmutableHashSet<IPAddress> connected) =>
        [.. Keyed.Where(path => !path.WireGuard!.IsDown && !connected.Contains(path.Peer))];

    /// <summary>The change that gives the device its peers.</summary>
    /// <param name="given">The endpoints that the device has been given before, by public key. A peer may have roamed from there.</param>
    /// <param name="learnt">The last known endpoints of the peers, by public key. A new device has lost them.</param>
    internal WireGuardChange Compare(
        WireGuardDevice device, IReadOnlyDictionary<string, IPEndPoint> given, IReadOnlyDictionary<string, IPEndPoint> learnt)
    {
        var actual = device.Peers.ToDictionary(peer => peer.PublicKey, StringComparer.Ordinal);
        var relay = Relay;
        var set = ImmutableArray.CreateBuilder<WireGuardPeer>();
        foreach (var path in Keyed.Where(path => !IsRelayed(path)).DistinctBy(KeyOf, StringComparer.Ordinal))
        {
            var key = KeyOf(path)!;
            actual.Remove(key, out var known);
            ImmutableArray<IPAddress> addresses = [path.Inner!, .. (path == relay ? Keyed.Where(IsRelayed) : []).Select(p => p.Inner!)];
            var endpoint = path.WireGuard!.CallsOut ? null : new IPEndPoint(path.Endpoint, generation.Port);
            var wanted = new WireGuardPeer(key, addresses)
            {
                Endpoint = known?.Endpoint is null ? endpoint ?? learnt.GetValueOrDefault(key)
                    : Equals(endpoint, given.GetValueOrDefault(key)) || Equals(endpoint, known.Endpoint) ? null : endpoint,
                KeepaliveSeconds = KeepsAlive(path, known) ? KeepaliveSeconds : 0,
                ReplacesAddresses = known is not null && known.Addresses.Except(addresses).Any(),
            };
            if (known is null || wanted.Endpoint is not null || wanted.KeepaliveSeconds != known.KeepaliveSeconds
                || !known.Addresses.ToHashSet().SetEquals(addresses))
                set.Add(wanted);
        }

        return new(set.ToImmutable(), [.. actual.Keys]);
    }

    private static bool IsKey(string? text) =>
        text is not null && Convert.TryFromBase64String(text, stackalloc byte[X25519.KeyLength], out var length)
            && length == X25519.KeyLength;

    /// <summary>Null also for text that is not a key, so that one node's report does not cost the others their links.</summary>
    private string? KeyOf(TunnelPath path) => path.WireGuard?.KeyOf(generation.Id) is var key && IsKey(key) ? key : null;

    private bool IsRelayed(TunnelPath path) => IsBehindNat && path.WireGuard!.CallsOut;

    /// <summary>
    /// A keepalive holds a router's mapping open, and it begins a handshake. A handshake that comes before the peer has this host's key, or
    /// that crosses the peer's own, fails, and WireGuard repeats it only after 5 s. So on a new generation's link one end begins, late.
    /// </summary>
    private bool KeepsAlive(TunnelPath path, WireGuardPeer? known)
    {
        var isNext = generation == status.Next;
        if (isNext && status.Stage != WireGuardStage.Switching)
            return false;
        if (IsBehindNat)
            return KeyOf(table.Path!) is not null;
        if (known is { HasHandshake: true } || path.WireGuard!.IsDown)
            return false;
        return !isNext || (!path.WireGuard.CallsOut && string.CompareOrdinal(table.Path?.WireGuard?.Address, path.WireGuard.Address) < 0);
    }
}
