using System.Net;

namespace Orchestrator.Linux.Netlink;

/// <summary>The kernel's routing decision for one address, as <c>ip route get</c> shows it.</summary>
public static class RouteLookup
{
    private const ushort RtaDestination = 1;

    /// <summary>RTM_F_LOOKUP_TABLE. Without it, a reply about IPv4 names the main table whichever has the route.</summary>
    private const uint ReportsTable = 0x1000;

    /// <summary>Null if the namespace has no route, or one that discards packets. A local address has the loopback link.</summary>
    public static RouteInfo? Find(NetlinkSocket route, IPAddress destination)
    {
        try
        {
            return route.List(batch => Request(batch, destination), RouteParsers.RouteOfAnyTable).FirstOrDefault();
        }
        catch (LinuxException none) when (none.Errno is Errno.ENETUNREACH or Errno.EHOSTUNREACH or Errno.EINVAL or Errno.EACCES
            or Errno.EOPNOTSUPP or Errno.EAFNOSUPPORT)
        {
            return null;
        }
    }

    // struct rtmsg
    private static void Request(NetlinkBatch batch, IPAddress destination)
    {
        batch.Begin($"find the route to {destination}", AddressMessages.GetRoute, NetlinkFlags.Request);
        batch.UInt8(destination.AddressFamily.Number());
        batch.UInt8(destination.AddressFamily.Bits());
        batch.UInt16(0);
        batch.UInt32(0);
        batch.UInt32(ReportsTable);
        batch.Attribute(RtaDestination, destination.GetAddressBytes());
        batch.End();
    }
}
