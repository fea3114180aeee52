using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Linux.Netlink;

/// <summary>A property of a packet that is a set's key, or a part of it.</summary>
public enum NftKey
{
    InputName,
    OutputName,
    SourceMac,
    SourceAddress,
    DestinationAddress,
    Protocol,
    SourcePort,
    DestinationPort,

    /// <summary>The IPv4 address that an ARP packet claims for its sender.</summary>
    ArpSender,
}

/// <summary>The definition of a set.</summary>
/// <param name="Family">That of the addresses in its key.</param>
public sealed record NftKeySet(string Name, AddressFamily Family, params ImmutableArray<NftKey> Key)
{
    public bool IsVerdictMap { get; init; }

    /// <summary>Null: only transactions change it. Else rules add the elements, and each expires after this time.</summary>
    public TimeSpan? Timeout { get; init; }
}

/// <summary>The types and bytes of keys. Each part of a key fills whole registers of four bytes.</summary>
public static class NftKeys
{
    private const int NameLength = 16;

    public static byte[] From(string link) => Pad(Encoding.ASCII.GetBytes(link), NameLength);

    public static byte[] From(PhysicalAddress mac) => Pad(mac.GetAddressBytes(), 8);

    public static byte[] From(IPAddress address) => address.GetAddressBytes();

    public static byte[] From(byte protocol, int port) => [protocol, 0, 0, 0, (byte)(port >> 8), (byte)port, 0, 0];

    internal static int Padded(int length) => (length + 3) / 4 * 4;

    internal static int Length(this NftKey key, AddressFamily family) => key switch
    {
        NftKey.InputName or NftKey.OutputName => NameLength,
        NftKey.SourceMac => 6,
        NftKey.Protocol => 1,
        NftKey.SourcePort or NftKey.DestinationPort => 2,
        NftKey.SourceAddress or NftKey.DestinationAddress or NftKey.ArpSender => family.Bits() / 8,
        _ => throw new UnreachableException(),
    };

    /// <summary>By the numbers of nft(8), which alone reads them.</summary>
    internal static uint DataType(this NftKey key, AddressFamily family) => key switch
    {
        NftKey.InputName or NftKey.OutputName => 41,
        NftKey.SourceMac => 9,
        NftKey.Protocol => 12,
        NftKey.SourcePort or NftKey.DestinationPort => 13,
        NftKey.SourceAddress or NftKey.DestinationAddress or NftKey.ArpSender => family == AddressFamily.InterNetworkV6 ? 8u : 7u,
        _ => throw new UnreachableException(),
    };

    private static byte[] Pad(byte[] bytes, int length) => [.. bytes, .. new byte[length - bytes.Length]];
}
