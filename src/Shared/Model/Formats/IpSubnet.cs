using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>An IPv4 or IPv6 range in CIDR form, its address with host bits cleared. Subnets of two families never overlap.</summary>
public readonly record struct IpSubnet(InetAddress Address, int PrefixLength)
{
    public bool IsV6 => Address.IsV6;

    public AddressFamily Family => Address.Family;

    /// <summary>The last address. In IPv4 it is the broadcast address.</summary>
    public InetAddress Last => new(Address.Number | HostMask(Address, PrefixLength));

    /// <summary>
    /// The addresses that hosts can have: all but the subnet's own and IPv4's broadcast address. A subnet of two addresses has neither
    /// (RFC 3021, RFC 6164).
    /// </summary>
    public (InetAddress First, InetAddress Last) Hosts => Address.Bits - PrefixLength < 2 ? (Address, Last)
        : (Address.Plus(1), IsV6 ? Last : new InetAddress(Last.Number - 1));

    public bool Contains(InetAddress address) => address.IsV6 == IsV6 && address >= Address && address <= Last;

    public bool Contains(IpSubnet other) => other.PrefixLength >= PrefixLength && Contains(other.Address);

    public bool Overlaps(IpSubnet other) => Contains(other.Address) || other.Contains(Address);

    public bool IsHost(InetAddress address) => address.IsV6 == IsV6 && Hosts is var (first, last) && address >= first && address <= last;

    /// <summary>The subnet of this prefix length that contains the address.</summary>
    public static IpSubnet Around(InetAddress address, int prefixLength) =>
        new(new(address.Number & ~HostMask(address, prefixLength)), prefixLength);

    public static IpSubnet From(IPNetwork network) => new(InetAddress.From(network.BaseAddress), network.PrefixLength);

    /// <summary>A /64 of unique local addresses (RFC 4193).</summary>
    /// <param name="seed">A random id of the cluster or host. Its hash is the global id, so each has a /48 of its own.</param>
    public static IpSubnet UniqueLocal(string seed, ushort index)
    {
        var globalId = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(seed))) >> 24;
        return new(new(new UInt128((0xfdUL << 56) | (globalId << 16) | index, 0)), 64);
    }

    /// <summary>Reads <c>10.0.1.0/24</c> or <c>fd00:1::/64</c>; null for anything else, host bits set included.</summary>
    public static IpSubnet? Parse(string? text) =>
        ParseCidr(text) is var (address, prefix) && Around(address, prefix) is var subnet && subnet.Address == address ? subnet : null;

    /// <summary>The subnet of a host's address in CIDR form (<c>10.0.1.7/24</c>); null for anything else.</summary>
    public static IpSubnet? FromHostAddress(string? text) => ParseCidr(text) is var (address, prefix) ? Around(address, prefix) : null;

    public IPNetwork ToIPNetwork() => new(Address.ToIPAddress(), PrefixLength);

    /// <summary>A host's address in CIDR form, with this subnet's prefix length.</summary>
    public string Format(InetAddress address) => string.Create(CultureInfo.InvariantCulture, $"{address}/{PrefixLength}");

    public override string ToString() => Format(Address);

    private static UInt128 HostMask(InetAddress address, int prefixLength) =>
        prefixLength == address.Bits ? UInt128.Zero : UInt128.MaxValue >> (128 - address.Bits + prefixLength);

    private static (InetAddress Address, int PrefixLength)? ParseCidr(ReadOnlySpan<char> text) =>
        text.IndexOf('/') is var slash and >= 0 && InetAddress.Read(text[..slash]) is { } address
            && int.TryParse(text[(slash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var prefix) && prefix <= address.Bits
            ? (address, prefix)
            : null;
}
