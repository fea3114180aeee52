using System.Buffers.Binary;
using System.Net;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Guards;

/// <summary>A list of addresses and CIDR ranges.</summary>
internal sealed class AddressRanges
{
    private readonly List<IPNetwork> ranges = [];

    /// <summary>An item that was left out because it is neither an address nor a range.</summary>
    internal string? Invalid { get; private set; }

    internal static AddressRanges Parse(IEnumerable<string> items)
    {
        var list = new AddressRanges();
        foreach (var item in items)
        {
            if (AddressText.TryReadRange(item, out var range))
                list.ranges.Add(range);
            else
                list.Invalid = item;
        }

        return list;
    }

    /// <summary>A socket for both families shows an IPv4 client as <c>::ffff:a.b.c.d</c>.</summary>
    internal static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>The identity of a client for limits: its IPv4 address, or its /64 of IPv6, because one host can use all of that.</summary>
    internal static ulong ClientKey(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = address.TryWriteBytes(bytes, out var length);

        // ff00::/8 is for multicast, so no client of IPv6 has the key of one of IPv4.
        return length == 4 ? (0xffUL << 56) | BinaryPrimitives.ReadUInt32BigEndian(bytes) : BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }

    internal bool Contains(IPAddress address)
    {
        foreach (var range in ranges)
        {
            if (range.Contains(address))
                return true;
        }

        return false;
    }
}
