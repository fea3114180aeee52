using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>An IPv4 range in CIDR form, its address with host bits cleared; numbers are in host byte order.</summary>
public readonly record struct Ipv4Subnet(uint Address, int PrefixLength)
{
    /// <summary>The number of addresses, including the network and broadcast addresses.</summary>
    public ulong Size => 1UL << (32 - PrefixLength);

    /// <summary>The last address, which is the broadcast's.</summary>
    public uint Last => (uint)(Address + (Size - 1));

    public bool Contains(uint address) => address >= Address && address <= Last;

    public bool Contains(Ipv4Subnet other) => other.Address >= Address && other.Last <= Last;

    public bool Overlaps(Ipv4Subnet other) => Address <= other.Last && other.Address <= Last;

    /// <summary>The subnet of this prefix length that contains the address.</summary>
    public static Ipv4Subnet Around(uint address, int prefixLength) =>
        new((uint)(address & ~((1UL << (32 - prefixLength)) - 1)), prefixLength);

    /// <summary>Reads <c>10.0.1.0/24</c>; null for anything else, host bits set included.</summary>
    public static Ipv4Subnet? Parse(string? text) =>
        ParseCidr(text) is var (address, prefix) && Around(address, prefix) is var subnet && subnet.Address == address ? subnet : null;

    /// <summary>The subnet of a host's address in CIDR form (<c>10.0.1.7/24</c>); null for anything else.</summary>
    public static Ipv4Subnet? FromHostAddress(string? text) => ParseCidr(text) is var (address, prefix) ? Around(address, prefix) : null;

    /// <summary>Reads a dotted quad; null for anything else.</summary>
    public static uint? ParseAddress(string? text) => ParseQuad(text);

    /// <summary>Reads the dotted quad before the slash of <c>10.0.1.7/24</c>, or one without a slash; null for anything else.</summary>
    public static uint? ParseHostAddress(string? text) =>
        ParseQuad(text.AsSpan().IndexOf('/') is var slash and >= 0 ? text.AsSpan(0, slash) : text);

    public static string Format(uint address) =>
        string.Create(CultureInfo.InvariantCulture, $"{address >> 24}.{(address >> 16) & 255}.{(address >> 8) & 255}.{address & 255}");

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Format(Address)}/{PrefixLength}");

    private static (uint Address, int PrefixLength)? ParseCidr(ReadOnlySpan<char> text) =>
        text.IndexOf('/') is var slash and >= 0 && ParseQuad(text[..slash]) is { } address
            && int.TryParse(text[(slash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var prefix) && prefix <= 32
            ? (address, prefix)
            : null;

    /// <summary>Takes the IPv4 forms that <see cref="AddressText"/> takes: four decimal numbers without leading zeros.</summary>
    private static uint? ParseQuad(ReadOnlySpan<char> text)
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
