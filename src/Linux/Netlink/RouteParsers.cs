using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>An address on a link.</summary>
public sealed record AddressInfo(int Link, IPAddress Address, int PrefixLength)
{
    /// <summary>
    /// False for an IPv6 address that is temporary, deprecated or a duplicate, and for a cluster's floating address. In IPv6 that is a
    /// deprecated one. In IPv4 it is marked as <c>/32 brd 255.255.255.255 noprefixroute</c>, which has no effect on routing.
    /// </summary>
    public bool IsStable { get; init; } = true;
}

/// <summary>A route.</summary>
public sealed record RouteInfo(IPNetwork Destination, int Link, IPAddress? Gateway)
{
    public const uint MainTable = 254;

    public uint Table { get; init; } = MainTable;

    /// <summary>The preferred source address.</summary>
    public IPAddress? Source { get; init; }
}

/// <summary>The kind of a <see cref="NeighbourInfo"/>.</summary>
public enum NeighbourKind
{
    /// <summary>An entry of the ARP table or of IPv6 neighbour discovery: the address has the MAC.</summary>
    Arp,

    /// <summary>A forwarding entry of a bridge: the MAC is behind the port.</summary>
    Bridge,

    /// <summary>A forwarding entry of a VXLAN endpoint: frames for the MAC go to the address.</summary>
    Tunnel,
}

/// <summary>A neighbour or a forwarding entry.</summary>
/// <param name="IsStatic">A program has set it, and it does not age.</param>
public sealed record NeighbourInfo(NeighbourKind Kind, int Link, IPAddress? Address, PhysicalAddress? Mac, bool IsStatic);

/// <summary>Reads rtnetlink's replies, rtnetlink(7).</summary>
public static class RouteParsers
{
    private const byte TemporaryDuplicateOrDeprecated = 0x01 | 0x08 | 0x20;

    public static LinkInfo? Link(NetlinkReader.Message message) => LinkParser.Parse(message);

    public static AddressInfo? Address(NetlinkReader.Message message)
    {
        if (message.Type != AddressMessages.NewAddress || message.Body.Length < 8
            || IpFamilies.FromNumber(message.Body[0]) is not { } family)
            return null;
        // IPv6 has IFA_LOCAL only where IFA_ADDRESS is the peer's.
        var attributes = message.Body[8..];
        var address = NetlinkReader.Address(NetlinkReader.Find(attributes, 2)) ?? NetlinkReader.Address(NetlinkReader.Find(attributes, 1));
        if (address is null)
            return null;
        return new(BinaryPrimitives.ReadInt32LittleEndian(message.Body[4..]), address, message.Body[1])
        {
            IsStable = family == AddressFamily.InterNetwork
                ? message.Body[1] != 32 || !HasFloatingMarks(attributes)
                : (message.Body[2] & TemporaryDuplicateOrDeprecated) == 0,
        };
    }

    // IFA_BROADCAST, and IFA_F_NOPREFIXROUTE in IFA_FLAGS
    private static bool HasFloatingMarks(ReadOnlySpan<byte> attributes) =>
        NetlinkReader.Find(attributes, 4) is [255, 255, 255, 255] && (NetlinkReader.Number(NetlinkReader.Find(attributes, 8)) & 0x200) != 0;

    /// <summary>Reads a route of the main table.</summary>
    public static RouteInfo? Route(NetlinkReader.Message message) =>
        message.Body.Length > 4 && message.Body[4] == RouteInfo.MainTable ? RouteOfAnyTable(message) : null;

    public static RouteInfo? RouteOfAnyTable(NetlinkReader.Message message)
    {
        if (message.Type != AddressMessages.NewRoute || message.Body.Length < 12 || IpFamilies.FromNumber(message.Body[0]) is not { } family
            || message.Body[1] > family.Bits())
            return null;
        var attributes = message.Body[12..];
        var destination = NetlinkReader.Address(NetlinkReader.Find(attributes, 1))
            ?? (family == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any);
        return new RouteInfo(
            new IPNetwork(destination, message.Body[1]), NetlinkReader.Number(NetlinkReader.Find(attributes, 4)),
            NetlinkReader.Address(NetlinkReader.Find(attributes, 5)))
        {
            Table = NetlinkReader.Find(attributes, 15) is { Length: 4 } table ? (uint)NetlinkReader.Number(table) : message.Body[4],
            Source = NetlinkReader.Address(NetlinkReader.Find(attributes, 7)),
        };
    }

    /// <summary>Reads an entry that exists, or that a notification reports as deleted. Leaves out a bridge's copies for VLANs.</summary>
    public static NeighbourInfo? Neighbour(NetlinkReader.Message message)
    {
        if (message.Type is not (NeighbourMessages.NewNeighbour or NeighbourMessages.DeleteNeighbourType) || message.Body.Length < 12
            || (message.Body[0] != NeighbourMessages.AfBridge && IpFamilies.FromNumber(message.Body[0]) is null)
            || !NetlinkReader.Find(message.Body[12..], 5).IsEmpty)
            return null;
        var attributes = message.Body[12..];
        var state = BinaryPrimitives.ReadUInt16LittleEndian(message.Body[8..]);
        var kind = message.Body[0] != NeighbourMessages.AfBridge ? NeighbourKind.Arp
            : NetlinkReader.Find(attributes, 9).IsEmpty ? NeighbourKind.Tunnel : NeighbourKind.Bridge;
        return new NeighbourInfo(
            kind, BinaryPrimitives.ReadInt32LittleEndian(message.Body[4..]), NetlinkReader.Address(NetlinkReader.Find(attributes, 1)),
            NetlinkReader.Find(attributes, 2) is { Length: 6 } mac ? new PhysicalAddress(mac.ToArray()) : null,
            (state & (kind == NeighbourKind.Bridge ? NeighbourMessages.Static : NeighbourMessages.Permanent)) != 0);
    }
}
