using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>This host's link and key of one generation. Only the network thread uses this object.</summary>
/// <param name="keyPath">The file of the private key. A reboot removes it, and the new key makes every peer begin a handshake.</param>
internal sealed class WireGuardLink(WireGuardGeneration generation, string name, string keyPath, WireGuardKernel kernel)
{
    private readonly Dictionary<string, IPEndPoint> given = new(StringComparer.Ordinal);
    private Dictionary<string, IPEndPoint> learnt = new(StringComparer.Ordinal);
    private string? privateKey;

    internal string Name => name;

    internal string KeyPath => keyPath;

    /// <summary>Null until the link has listened with the key: other nodes must not get a key that cannot be used.</summary>
    internal WireGuardKey? Key { get; private set; }

    internal string? Implementation { get; private set; }

    /// <summary>The interface index; 0 if the last <see cref="Reconcile"/> has failed.</summary>
    internal int Index { get; private set; }

    /// <summary>See <see cref="WireGuardPeers.Connected"/>.</summary>
    internal ImmutableHashSet<IPAddress> Connected { get; private set; } = [];

    /// <summary>See <see cref="WireGuardPeers.Awaited"/>.</summary>
    internal ImmutableArray<TunnelPath> Awaited { get; private set; } = [];

    /// <summary>Gives the link its key, peers and address.</summary>
    /// <exception cref="IOException">The link does not work.</exception>
    internal void Reconcile(TunnelTable table)
    {
        (Index, Connected) = (0, []);
        privateKey ??= LoadOrCreateKey();
        var publicKey = Key?.PublicKey ?? PublicKeyOf(privateKey);
        var (driver, device) = kernel.Open(name);
        var peers = new WireGuardPeers(table, generation);
        // The device changes some bits of a private key, so the public keys are compared.
        var own = new WireGuardChange([], [])
        {
            PrivateKey = device.PrivateKey is { } used && PublicKeyOf(used) == publicKey ? null : privateKey,
            Port = device.Port == generation.Port ? null : generation.Port,
        };
        if (own.Port is not null)
            DemandFreePort();
        if (!own.IsEmpty)
            driver.Change(name, own);
        var index = kernel.Configure(name, table); // before the peers: a link that is down begins no handshake
        if (peers.Compare(device, given, learnt) is { IsEmpty: false } change)
        {
            driver.Change(name, change);
            Remember(change);
        }

        var located = device.Peers.Where(peer => peer.Endpoint is not null);
        if (device.Peers.Length > 0)
            learnt = located.ToDictionary(peer => peer.PublicKey, peer => peer.Endpoint!, StringComparer.Ordinal);
        (Index, Key, Implementation, Connected) = (index, new(generation.Id, publicKey), driver.Name, peers.Connected(device));
        Awaited = peers.Awaited(Connected);
    }

    private static string PublicKeyOf(string key) => Convert.ToBase64String(X25519.DerivePublicKey(Convert.FromBase64String(key)));

    /// <summary>wireguard-go opens the port when its link goes up, and only logs a failure.</summary>
    private void DemandFreePort()
    {
        try
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            probe.Bind(new IPEndPoint(IPAddress.Any, generation.Port));
        }
        catch (SocketException taken)
        {
            throw new IOException(
                $"another program has UDP port {generation.Port}: stop it, or choose other ports with \"orch swarm update --encrypt-port\"",
                taken);
        }
    }

    private void Remember(WireGuardChange change)
    {
        foreach (var key in change.Removed)
            given.Remove(key);
        foreach (var peer in change.Set.Where(peer => peer.Endpoint is not null))
            given[peer.PublicKey] = peer.Endpoint!;
    }

    private string LoadOrCreateKey()
    {
        if (File.Exists(keyPath) && File.ReadAllBytes(keyPath) is { Length: X25519.KeyLength } stored)
            return Convert.ToBase64String(stored);
        var key = RandomNumberGenerator.GetBytes(X25519.KeyLength);
        AtomicFile.Replace(keyPath, key, AtomicFile.OwnerOnly);
        return Convert.ToBase64String(key);
    }
}
