using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>An IPv4 or IPv6 address as a value that can be ordered and counted with, unlike <see cref="IPAddress"/>.</summary>
/// <remarks>An IPv4 address has the number of its IPv4-mapped form (RFC 4291), so that form is not read as an IPv6 address.</remarks>
public readonly record struct InetAddress : IComparable<InetAddress>
{
    private const ulong Mapped = 0xffff_0000_0000;

    /// <summary>Two halves, because the alignment of a <see cref="UInt128"/> would pad the keys of large indexes.</summary>
    private readonly ulong high, low;

    public InetAddress(UInt128 number) => (high, low) = ((ulong)(number >> 64), (ulong)number);

    public UInt128 Number => new(high, low);

    public bool IsV6 => high != 0 || low >> 32 != Mapped >> 32;

    public AddressFamily Family => IsV6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    /// <summary>The length of an address of this family.</summary>
    public int Bits => IsV6 ? 128 : 32;

    /// <summary>Whether it is <c>0.0.0.0</c> or <c>::</c>.</summary>
    public bool IsAny => high == 0 && (low is 0 or Mapped);

    public static bool operator <(InetAddress left, InetAddress right) => left.CompareTo(right) < 0;

    public static bool operator <=(InetAddress left, InetAddress right) => left.CompareTo(right) <= 0;

    public static bool operator >(InetAddress left, InetAddress right) => left.CompareTo(right) > 0;

    public static bool operator >=(InetAddress left, InetAddress right) => left.CompareTo(right) >= 0;

    /// <param name="number">In host byte order.</param>
    public static InetAddress FromV4(uint number) => new(Mapped | number);

    public static InetAddress From(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out var length);
        return length == 4 ? FromV4(BinaryPrimitives.ReadUInt32BigEndian(bytes)) : new(BinaryPrimitives.ReadUInt128BigEndian(bytes));
    }

    /// <summary>Reads a dotted quad, or an IPv6 address without a zone and brackets; null for anything else.</summary>
    public static InetAddress? Parse(string? text) => Read(text);

    /// <summary>Reads the address before the slash of <c>10.0.1.7/24</c>, or one without a slash; null for anything else.</summary>
    public static InetAddress? ParseHost(string? text) =>
        Read(text.AsSpan().IndexOf('/') is var slash and >= 0 ? text.AsSpan(0, slash) : text);

    public InetAddress Plus(uint count) => new(Number + count);

    public int CompareTo(InetAddress other) => high == other.high ? low.CompareTo(other.low) : high.CompareTo(other.high);

    public IPAddress ToIPAddress()
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Number);
        return new(IsV6 ? bytes : bytes[12..]);
    }

    public override string ToString() => IsV6 ? ToIPAddress().ToString()
        : string.Create(CultureInfo.InvariantCulture, $"{(low >> 24) & 255}.{(low >> 16) & 255}.{(low >> 8) & 255}.{low & 255}");

    internal static InetAddress? Read(ReadOnlySpan<char> text) => ReadQuad(text) is { } number ? FromV4(number)
        : text.Contains(':') && text.IndexOfAny("[]/%") < 0 && IPAddress.TryParse(text, out var address)
            && From(address) is { IsV6: true } read ? read
        : null;

    /// <summary>Takes the IPv4 forms that <see cref="AddressText"/> takes: four decimal numbers without leading zeros.</summary>
    private static uint? ReadQuad(ReadOnlySpan<char> text)
    {
        var (address, at) = (0u, 0);
        for (var part = 0; part < 4; part++)
        {
            if (part > 0 && (at == text.Length || text[at++] != '.'))
                return null;
            var (start, number) = (at, 0u);
            for (; at < text.Length && at - start < 3 && char.IsAsciiDigit(text[at]); at++)
                number = (number * 10) + text[at] - '0';
            if (at == start || number > 255 || (text[start] == '0' && at - start > 1))
                return null;
            address = (address << 8) | number;
        }

        return at == text.Length ? address : null;
    }
}
