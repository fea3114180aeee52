using System.Collections.Immutable;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>The kernel's numbers for IPv4 and IPv6, which differ from those of <see cref="AddressFamily"/>.</summary>
public static class IpFamilies
{
    public static ImmutableArray<AddressFamily> Both { get; } = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    public static NftFamily ToNft(this AddressFamily family) => family == AddressFamily.InterNetworkV6 ? NftFamily.Ipv6 : NftFamily.Ipv4;

    /// <summary>The protocol number of the family's ICMP.</summary>
    public static byte Icmp(this AddressFamily family) =>
        family == AddressFamily.InterNetworkV6 ? NftExpressions.Icmp6 : NftExpressions.Icmp;

    /// <summary>The length of an address.</summary>
    public static byte Bits(this AddressFamily family) => family == AddressFamily.InterNetworkV6 ? (byte)128 : (byte)32;

    /// <summary>AF_INET, AF_INET6 or AF_UNSPEC.</summary>
    internal static byte Number(this AddressFamily family) => family == AddressFamily.Unspecified ? (byte)0 : (byte)family.ToNft();

    /// <summary>Null for a number that is neither AF_INET nor AF_INET6.</summary>
    internal static AddressFamily? FromNumber(byte number) => (NftFamily)number switch
    {
        NftFamily.Ipv4 => AddressFamily.InterNetwork,
        NftFamily.Ipv6 => AddressFamily.InterNetworkV6,
        _ => null,
    };
}
