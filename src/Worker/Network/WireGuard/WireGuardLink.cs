using System.Collections.Immutable;
using System.Net;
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

    /// <summary>See <see cref="WireGuardPeerPlan.Connected"/>.</summary>
    internal ImmutableHashSet<IPAddress> Connected { get; private set; } = [];

    /// <summary>See <see cref="WireGuardPeerPlan.Awaited"/>.</summary>
    internal ImmutableArray<TunnelPath> Awaited { get; private set; } = [];

    /// <summary>Creates the link or takes it over, and gives it its key, peers and address.</summary>
    /// <exception cref="IOException">The link does not work.</exception>
    internal void Reconcile(TunnelTable table)
    {
        (Index, Connected) = (0, []);
        privateKey ??= LoadOrCreateKey();
        var publicKey = Key?.PublicKey ?? PublicKeyOf(privateKey);
        var (driver, device) = kernel.Open(name);
        var plan = new WireGuardPeerPlan(table, generation);
        try
        {
            // The device changes some bits of a private key, so the public keys are compared.
            var own = new WireGuardChange([], [])
            {
                PrivateKey = device.PrivateKey is { } used && PublicKeyOf(used) == publicKey ? null : privateKey,
                Port = device.Port == generation.Port ? null : generation.Port,
            };
            if (!own.IsEmpty)
                driver.Change(name, own);
            // Before the peers: a link that is down begins no handshake.
            var index = kernel.Configure(name, table);
            if (plan.Compare(device, given, learnt) is { IsEmpty: false } change)
            {
                driver.Change(name, change);
                Remember(change);
            }

            Index = index;
        }
        catch (LinuxException taken) when (taken.Errno == Errno.EADDRINUSE)
        {
            throw new IOException(
                $"another program has UDP port {generation.Port}: stop it, or choose other ports with \"orch swarm update --encrypt-port\"",
                taken);
        }

        if (device.Peers.Length > 0)
            learnt = device.Peers.Where(p => p.Endpoint is not null).ToDictionary(p => p.PublicKey, p => p.Endpoint!, StringComparer.Ordinal);
        (Key, Implementation, Connected) = (new(generation.Id, publicKey), driver.Name, plan.Connected(device));
        Awaited = plan.Awaited(Connected);
    }

    private static string PublicKeyOf(string key) => Convert.ToBase64String(X25519.DerivePublicKey(Convert.FromBase64String(key)));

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
