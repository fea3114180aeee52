using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// This host's key pair for encrypted tunnels. With the public key of another host it gives the keys that only these two have (ECDH on
/// P-256, HKDF), so neither managers nor other hosts know them.
/// </summary>
internal sealed class TunnelIdentity : IDisposable
{
    private const int CipherKeyLength = 36;

    private readonly ECDiffieHellman own;

    private TunnelIdentity(ECDiffieHellman own)
    {
        this.own = own;
        PublicKey = Convert.ToBase64String(own.ExportSubjectPublicKeyInfo());
    }

    internal string PublicKey { get; }

    /// <summary>Whether this process has made the key pair, so that no earlier daemon has used it.</summary>
    internal bool IsNew { get; private init; }

    /// <summary>
    /// Loads the key pair, or creates it. The file is in the folder that a reboot empties, as it empties the kernel's connections.
    /// </summary>
    internal static TunnelIdentity Open(string path)
    {
        if (!File.Exists(path))
            return Create(path);
        var keys = ECDiffieHellman.Create();
        try
        {
            keys.ImportPkcs8PrivateKey(File.ReadAllBytes(path), out _);
            return new(keys);
        }
        catch (CryptographicException)
        {
            // The file is damaged. Other hosts learn the new key as after a reboot.
            keys.Dispose();
            return Create(path);
        }
    }

    /// <summary>Creates a key pair, which replaces the one in the file.</summary>
    internal static TunnelIdentity Create(string path)
    {
        var keys = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        AtomicFile.Replace(path, keys.ExportPkcs8PrivateKey(), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return new(keys) { IsNew = true };
    }

    /// <summary>Both directions of the connection to another host.</summary>
    /// <exception cref="FormatException">The other host's key is not a key.</exception>
    internal ImmutableArray<SecurityAssociation> With(TunnelPeerKey peer, IPAddress local)
    {
        using var other = ECDiffieHellman.Create();
        byte[] secret;
        try
        {
            other.ImportSubjectPublicKeyInfo(Convert.FromBase64String(peer.Key), out _);
            secret = own.DeriveRawSecretAgreement(other.PublicKey);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException or FormatException)
        {
            throw new FormatException($"the key of host {peer.Peer} is damaged: {wrong.Message}", wrong);
        }

        return [Direction(secret, local, PublicKey, peer.Peer, peer.Key), Direction(secret, peer.Peer, peer.Key, local, PublicKey)];
    }

    public void Dispose() => own.Dispose();

    /// <summary>The sender's address is also the number by which the receiver finds the key: no two hosts have the same one.</summary>
    private static SecurityAssociation Direction(byte[] secret, IPAddress from, string fromKey, IPAddress to, string toKey)
    {
        var key = HKDF.DeriveKey(
            HashAlgorithmName.SHA256, secret, CipherKeyLength, info: Encoding.ASCII.GetBytes($"orch tunnel {fromKey} {toKey}"));
        return new(from, to, BinaryPrimitives.ReadUInt32BigEndian(from.GetAddressBytes()), Convert.ToHexString(key));
    }
}
