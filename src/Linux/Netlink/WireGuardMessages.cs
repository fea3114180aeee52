using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>Requests and replies of the generic netlink family <c>wireguard</c>, <c>linux/wireguard.h</c>.</summary>
public static class WireGuardMessages
{
    /// <summary>The name of the family, and the kind of its links.</summary>
    public const string Kind = "wireguard";

    private const int GenericHeaderLength = 4;
    private const ushort ControlFamily = 16;
    private const byte ControlGetFamily = 3;
    private const ushort ControlFamilyId = 1;
    private const ushort ControlFamilyName = 2;

    private const byte GetDevice = 0;
    private const byte SetDevice = 1;
    private const ushort DeviceName = 2;
    private const ushort DevicePrivateKey = 3;
    private const ushort DevicePort = 6;
    private const ushort DevicePeers = 8;
    private const ushort PeerPublicKey = 1;
    private const ushort PeerFlags = 3;
    private const ushort PeerEndpoint = 4;
    private const ushort PeerKeepalive = 5;
    private const ushort PeerLastHandshake = 6;
    private const ushort PeerAllowedIps = 9;
    private const uint RemovePeer = 1;
    private const uint ReplaceAllowedIps = 2;
    private const ushort AllowedFamily = 1;
    private const ushort AllowedAddress = 2;
    private const ushort AllowedPrefixLength = 3;
    private const byte AfInet = 2;
    private const byte AfInet6 = 10;

    /// <summary>An attribute holds 64 KiB, and an address takes 28 bytes.</summary>
    private const int MaxAddressesPerMessage = 1024;

    /// <summary>Asks for the number that the kernel has given the family.</summary>
    public static void FindFamily(NetlinkBatch batch)
    {
        Begin(batch, "find the netlink family wireguard", ControlFamily, ControlGetFamily, NetlinkFlags.Request);
        batch.Attribute(ControlFamilyName, Kind);
        batch.End();
    }

    public static ushort? ParseFamily(NetlinkReader.Message message) =>
        message is { Type: ControlFamily, Body.Length: > GenericHeaderLength }
        && NetlinkReader.Find(message.Body[GenericHeaderLength..], ControlFamilyId) is { Length: 2 } id
            ? BinaryPrimitives.ReadUInt16LittleEndian(id)
            : null;

    public static void Dump(NetlinkBatch batch, ushort family, string link)
    {
        Begin(batch, $"read WireGuard link {link}", family, GetDevice, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.Attribute(DeviceName, link);
        batch.End();
    }

    /// <summary>Reads one reply of a dump. <see cref="Join"/> makes the device from all of them.</summary>
    public static WireGuardDevice? Parse(NetlinkReader.Message message)
    {
        if (message.Body.Length < GenericHeaderLength)
            return null;
        var attributes = message.Body[GenericHeaderLength..];
        var peers = ImmutableArray.CreateBuilder<WireGuardPeer>();
        var list = new NetlinkReader(NetlinkReader.Find(attributes, DevicePeers));
        while (list.NextAttribute(out _, out var peer))
        {
            if (Key(NetlinkReader.Find(peer, PeerPublicKey)) is { } key)
                peers.Add(ParsePeer(key, peer));
        }

        return new(
            Key(NetlinkReader.Find(attributes, DevicePrivateKey)), Short(NetlinkReader.Find(attributes, DevicePort)), peers.ToImmutable());
    }

    /// <summary>Only the first reply has the device's own values, and a peer's addresses may go on in the next one.</summary>
    public static WireGuardDevice Join(IReadOnlyList<WireGuardDevice> parts) => new(
        parts.Count == 0 ? null : parts[0].PrivateKey, parts.Count == 0 ? 0 : parts[0].Port,
        [
            .. parts.SelectMany(part => part.Peers).GroupBy(peer => peer.PublicKey, StringComparer.Ordinal)
                .Select(same => same.First() with { Addresses = [.. same.SelectMany(peer => peer.Addresses)] }),
        ]);

    /// <summary>Writes one message for the device's own values, and one for each peer.</summary>
    public static void Change(NetlinkBatch batch, ushort family, string link, WireGuardChange change)
    {
        if (change.PrivateKey is not null || change.Port is not null)
        {
            Begin(batch, $"set the key and the UDP port of WireGuard link {link}", family, SetDevice, NetlinkFlags.Request);
            batch.Attribute(DeviceName, link);
            if (change.PrivateKey is { } key)
                batch.Attribute(DevicePrivateKey, Convert.FromBase64String(key));
            if (change.Port is { } port)
                batch.Attribute(DevicePort, [(byte)port, (byte)(port >> 8)]);
            batch.End();
        }

        foreach (var key in change.Removed)
            Peer(key, () => batch.Attribute(PeerFlags, RemovePeer));
        foreach (var peer in change.Set)
        {
            Peer(peer.PublicKey, () =>
            {
                if (peer.ReplacesAddresses)
                    batch.Attribute(PeerFlags, ReplaceAllowedIps);
                if (peer.Endpoint is { } endpoint)
                    batch.Attribute(PeerEndpoint, SocketAddress(endpoint));
                batch.Attribute(PeerKeepalive, [(byte)peer.KeepaliveSeconds, (byte)(peer.KeepaliveSeconds >> 8)]);
                WriteAddresses(batch, peer.Addresses.Take(MaxAddressesPerMessage));
            });
            foreach (var more in peer.Addresses.Chunk(MaxAddressesPerMessage).Skip(1))
                Peer(peer.PublicKey, () => WriteAddresses(batch, more));
        }

        void Peer(string key, Action attributes)
        {
            Begin(batch, $"change peer {key} of WireGuard link {link}", family, SetDevice, NetlinkFlags.Request);
            batch.Attribute(DeviceName, link);
            using (batch.Open(DevicePeers, flagged: true))
            using (batch.Open(0, flagged: true))
            {
                batch.Attribute(PeerPublicKey, Convert.FromBase64String(key));
                attributes();
            }

            batch.End();
        }
    }

    private static void WriteAddresses(NetlinkBatch batch, IEnumerable<IPAddress> addresses)
    {
        using var all = batch.Open(PeerAllowedIps, flagged: true);
        foreach (var address in addresses)
        {
            using var one = batch.Open(0, flagged: true);
            batch.Attribute(AllowedFamily, [AfInet, 0]);
            batch.Attribute(AllowedAddress, address);
            batch.Attribute8(AllowedPrefixLength, 32);
        }
    }

    private static WireGuardPeer ParsePeer(string key, ReadOnlySpan<byte> peer)
    {
        var addresses = ImmutableArray.CreateBuilder<IPAddress>();
        var list = new NetlinkReader(NetlinkReader.Find(peer, PeerAllowedIps));
        while (list.NextAttribute(out _, out var allowed))
        {
            if (NetlinkReader.Find(allowed, AllowedAddress) is { Length: 4 or 16 } address)
                addresses.Add(new(address));
        }

        var endpoint = NetlinkReader.Find(peer, PeerEndpoint);
        return new(key, addresses.ToImmutable())
        {
            Endpoint = endpoint switch
            {
                { Length: 16 } => new IPEndPoint(new IPAddress(endpoint[4..8]), BinaryPrimitives.ReadUInt16BigEndian(endpoint[2..])),
                { Length: 28 } => new IPEndPoint(new IPAddress(endpoint[8..24]), BinaryPrimitives.ReadUInt16BigEndian(endpoint[2..])),
                _ => null,
            },
            KeepaliveSeconds = Short(NetlinkReader.Find(peer, PeerKeepalive)),
            HasHandshake = NetlinkReader.Find(peer, PeerLastHandshake).ContainsAnyExcept((byte)0),
        };
    }

    /// <summary>A struct sockaddr_in or sockaddr_in6. The kernel ignores an endpoint of any other length.</summary>
    private static byte[] SocketAddress(IPEndPoint endpoint)
    {
        var isIpv4 = endpoint.AddressFamily == AddressFamily.InterNetwork;
        var bytes = new byte[isIpv4 ? 16 : 28];
        bytes[0] = isIpv4 ? AfInet : AfInet6;
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(2), (ushort)endpoint.Port);
        endpoint.Address.GetAddressBytes().CopyTo(bytes, isIpv4 ? 4 : 8);
        return bytes;
    }

    private static string? Key(ReadOnlySpan<byte> value) => value.Length == X25519.KeyLength ? Convert.ToBase64String(value) : null;

    private static int Short(ReadOnlySpan<byte> value) => value.Length == 2 ? BinaryPrimitives.ReadUInt16LittleEndian(value) : 0;

    // struct genlmsghdr
    private static void Begin(NetlinkBatch batch, string operation, ushort family, byte command, NetlinkFlags flags)
    {
        batch.Begin(operation, family, flags);
        batch.UInt8(command);
        batch.UInt8(1);
        batch.UInt16(0);
    }
}
