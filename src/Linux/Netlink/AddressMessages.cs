using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>Requests about addresses and routes, rtnetlink(7).</summary>
public static class AddressMessages
{
    public const ushort NewAddress = 20;
    public const ushort GetAddress = 22;
    public const ushort NewRoute = 24;
    public const ushort GetRoute = 26;

    private const ushort DeleteAddressType = 21;
    private const ushort DeleteRouteType = 25;

    private const ushort IfaAddress = 1;
    private const ushort IfaLocal = 2;
    private const ushort IfaBroadcast = 4;
    private const ushort RtaDestination = 1;
    private const ushort RtaLink = 4;
    private const ushort RtaGateway = 5;
    private const ushort RtaMetric = 6;
    private const ushort RtaSource = 7;
    private const ushort RtaTable = 15;
    private const uint OnLink = 4;
    private const byte TableMain = 254;
    private const byte ProtocolStatic = 4;
    private const byte TypeUnicast = 1;
    private const byte TypeUnreachable = 7;
    private const byte ScopeLink = 253;
    private const byte ScopeAny = 255;
    private const byte NoDuplicateDetection = 2;

    /// <summary>An IPv6 address is usable at once, without duplicate address detection.</summary>
    public static void AddAddress(this NetlinkBatch batch, int link, IPAddress address, int prefixLength, IPAddress? broadcast = null)
    {
        batch.Begin(
            $"add address {address}/{prefixLength}", NewAddress, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        batch.UInt8(address.AddressFamily.Number());
        batch.UInt8((byte)prefixLength);
        batch.UInt8(address.AddressFamily == AddressFamily.InterNetworkV6 ? NoDuplicateDetection : (byte)0);
        batch.UInt8(0);
        batch.UInt32((uint)link);
        batch.Attribute(IfaLocal, address);
        batch.Attribute(IfaAddress, address);
        if (broadcast is not null)
            batch.Attribute(IfaBroadcast, broadcast);
        batch.End();
    }

    public static void DeleteAddress(this NetlinkBatch batch, AddressInfo address)
    {
        batch.Begin($"delete address {address.Address}/{address.PrefixLength}", DeleteAddressType, NetlinkFlags.Request);
        batch.UInt8(address.Address.AddressFamily.Number());
        batch.UInt8((byte)address.PrefixLength);
        batch.UInt8(0);
        batch.UInt8(0);
        batch.UInt32((uint)address.Link);
        batch.Attribute(IfaLocal, address.Address);
        batch.End();
    }

    /// <summary>Sets the default route and replaces an existing one.</summary>
    public static void SetDefaultRoute(this NetlinkBatch batch, IPAddress gateway)
    {
        batch.Begin($"set default route via {gateway}", NewRoute, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Replace);
        RouteHeader(batch, gateway.AddressFamily, new(TableMain, ProtocolStatic, TypeUnicast));
        batch.Attribute(RtaGateway, gateway);
        batch.End();
    }

    /// <summary>Routes one address through a gateway that is assumed to be on the link.</summary>
    public static void SetRoute(this NetlinkBatch batch, IPAddress destination, int link, IPAddress gateway, IPAddress source)
    {
        batch.Begin(
            $"set route to {destination} via {gateway}", NewRoute, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Replace);
        var family = destination.AddressFamily;
        RouteHeader(batch, family, new(TableMain, ProtocolStatic, TypeUnicast, family.Bits()) { Flags = OnLink });
        batch.Attribute(RtaDestination, destination);
        batch.Attribute(RtaLink, (uint)link);
        batch.Attribute(RtaGateway, gateway);
        batch.Attribute(RtaSource, source);
        batch.End();
    }

    /// <summary>Routes a range by way of a host that is on a link.</summary>
    public static void SetRoute(this NetlinkBatch batch, IPNetwork destination, IPAddress gateway)
    {
        batch.Begin(
            $"set route to {destination} via {gateway}", NewRoute, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Replace);
        RouteHeader(batch, gateway.AddressFamily, new(TableMain, ProtocolStatic, TypeUnicast, (byte)destination.PrefixLength));
        batch.Attribute(RtaDestination, destination.BaseAddress);
        batch.Attribute(RtaGateway, gateway);
        batch.End();
    }

    /// <summary>Routes addresses that are on the link itself.</summary>
    public static void SetLinkRoute(this NetlinkBatch batch, IPNetwork destination, int link) =>
        LinkRoute(batch, destination, link, NetlinkFlags.Replace);

    /// <summary>The same, but another route to the destination stays, behind the new one.</summary>
    public static void PrependLinkRoute(this NetlinkBatch batch, IPNetwork destination, int link) =>
        LinkRoute(batch, destination, link, NetlinkFlags.None);

    /// <summary>Refuses the packets to a range while it has no other route.</summary>
    public static void AddUnreachableRoute(this NetlinkBatch batch, IPNetwork destination) =>
        UnreachableRoute(batch, destination, NewRoute, NetlinkFlags.Create | NetlinkFlags.Exclusive);

    public static void DeleteUnreachableRoute(this NetlinkBatch batch, IPNetwork destination) =>
        UnreachableRoute(batch, destination, DeleteRouteType, NetlinkFlags.None);

    public static void DeleteRoute(this NetlinkBatch batch, IPAddress destination, int link)
    {
        batch.Begin($"delete route to {destination}", DeleteRouteType, NetlinkFlags.Request);
        RouteHeader(batch, destination.AddressFamily, new(TableMain, 0, 0, destination.AddressFamily.Bits()) { Scope = ScopeAny });
        batch.Attribute(RtaDestination, destination);
        batch.Attribute(RtaLink, (uint)link);
        batch.End();
    }

    /// <summary>Sets the default route of another table than the main one.</summary>
    public static void SetDefaultRoute(this NetlinkBatch batch, uint table, int link, IPAddress gateway)
    {
        batch.Begin($"set default route via {gateway} in table {table}", NewRoute,
            NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Replace);
        RouteHeader(batch, gateway.AddressFamily, new(0, ProtocolStatic, TypeUnicast) { Flags = OnLink });
        batch.Attribute(RtaTable, table);
        batch.Attribute(RtaLink, (uint)link);
        batch.Attribute(RtaGateway, gateway);
        batch.End();
    }

    public static void DeleteDefaultRoute(this NetlinkBatch batch, uint table, int link, AddressFamily family = AddressFamily.InterNetwork)
    {
        batch.Begin($"delete default route in table {table}", DeleteRouteType, NetlinkFlags.Request);
        RouteHeader(batch, family, new(0, 0, 0) { Scope = ScopeAny });
        batch.Attribute(RtaTable, table);
        batch.Attribute(RtaLink, (uint)link);
        batch.End();
    }

    public static void DumpAddresses(this NetlinkBatch batch) => batch.DumpAddresses(AddressFamily.InterNetwork);

    public static void DumpAddresses(this NetlinkBatch batch, AddressFamily family)
    {
        batch.Begin("list addresses", GetAddress, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt8(family.Number());
        batch.UInt8(0);
        batch.UInt16(0);
        batch.UInt32(0);
        batch.End();
    }

    public static void DumpRoutes(this NetlinkBatch batch) => batch.DumpRoutes(AddressFamily.InterNetwork);

    public static void DumpRoutes(this NetlinkBatch batch, AddressFamily family)
    {
        batch.Begin("list routes", GetRoute, NetlinkFlags.Request | NetlinkFlags.Dump);
        RouteHeader(batch, family, default);
        batch.End();
    }

    /// <summary>Lists the routes of all tables that use the link.</summary>
    public static void DumpRoutes(this NetlinkBatch batch, int link, AddressFamily family = AddressFamily.InterNetwork)
    {
        batch.Begin($"list routes of link {link}", GetRoute, NetlinkFlags.Request | NetlinkFlags.Dump);
        RouteHeader(batch, family, default);
        batch.Attribute(RtaLink, (uint)link);
        batch.End();
    }

    private static void LinkRoute(NetlinkBatch batch, IPNetwork destination, int link, NetlinkFlags flags)
    {
        batch.Begin($"set route to {destination}", NewRoute, NetlinkFlags.Request | NetlinkFlags.Create | flags);
        var family = destination.BaseAddress.AddressFamily;
        RouteHeader(batch, family, new(TableMain, ProtocolStatic, TypeUnicast, (byte)destination.PrefixLength) { Scope = ScopeLink });
        batch.Attribute(RtaDestination, destination.BaseAddress);
        batch.Attribute(RtaLink, (uint)link);
        batch.End();
    }

    private static void UnreachableRoute(NetlinkBatch batch, IPNetwork destination, ushort type, NetlinkFlags flags)
    {
        batch.Begin($"change the unreachable route to {destination}", type, NetlinkFlags.Request | flags);
        var family = destination.BaseAddress.AddressFamily;
        RouteHeader(batch, family, new(TableMain, ProtocolStatic, TypeUnreachable, (byte)destination.PrefixLength));
        batch.Attribute(RtaDestination, destination.BaseAddress);
        batch.Attribute(RtaMetric, (uint)int.MaxValue);
        batch.End();
    }

    // struct rtmsg
    private static void RouteHeader(NetlinkBatch batch, AddressFamily family, RouteHead head)
    {
        batch.UInt8(family.Number());
        batch.UInt8(head.PrefixLength);
        batch.UInt8(0);
        batch.UInt8(0);
        batch.UInt8(head.Table);
        batch.UInt8(head.Protocol);
        batch.UInt8(head.Scope);
        batch.UInt8(head.Type);
        batch.UInt32(head.Flags);
    }

    private readonly record struct RouteHead(byte Table, byte Protocol, byte Type, byte PrefixLength = 0)
    {
        internal byte Scope { get; init; }
        internal uint Flags { get; init; }
    }
}
