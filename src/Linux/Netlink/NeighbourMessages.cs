using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>Requests about neighbours and forwarding entries, rtnetlink(7) and <c>linux/neighbour.h</c>.</summary>
public static class NeighbourMessages
{
    public const ushort NewNeighbour = 28;
    public const ushort DeleteNeighbourType = 29;

    private const ushort GetNeighbour = 30;
    private const ushort NdaAddress = 1;
    private const ushort NdaMac = 2;
    internal const byte AfBridge = 7;
    private const byte OfLink = 2;
    private const byte OfMaster = 4;
    internal const ushort Permanent = 0x80;

    /// <summary>The state of a bridge's entry that does not age. "Permanent" would mean an address of the host itself.</summary>
    internal const ushort Static = 0x40;

    /// <summary>The flag of a bridge's entry that does not move to another port when a frame with its address arrives there.</summary>
    private const byte Sticky = 0x40;

    private const NetlinkFlags Set = NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Replace;

    /// <summary>The MAC of a VXLAN endpoint's entries for the frames that have no other.</summary>
    public static PhysicalAddress FloodMac => new(new byte[6]);

    /// <summary>Sets the neighbour's MAC, so that the kernel sends no ARP request or solicitation for it.</summary>
    public static void SetNeighbour(this NetlinkBatch batch, int link, IPAddress address, PhysicalAddress mac)
    {
        batch.Begin($"set neighbour {address}", NewNeighbour, Set);
        Header(batch, address.AddressFamily.Number(), link, Permanent, 0);
        batch.Attribute(NdaAddress, address);
        batch.Attribute(NdaMac, mac.GetAddressBytes());
        batch.End();
    }

    public static void DeleteNeighbour(this NetlinkBatch batch, int link, IPAddress address)
    {
        batch.Begin($"delete neighbour {address}", DeleteNeighbourType, NetlinkFlags.Request);
        Header(batch, address.AddressFamily.Number(), link, 0, 0);
        batch.Attribute(NdaAddress, address);
        batch.End();
    }

    /// <summary>Makes the VXLAN endpoint send frames for the MAC to the peer.</summary>
    public static void SetTunnelEntry(this NetlinkBatch batch, int vxlan, PhysicalAddress mac, IPAddress peer)
    {
        batch.Begin($"set tunnel entry {mac} to {peer}", NewNeighbour, Set);
        Header(batch, AfBridge, vxlan, Permanent, OfLink);
        batch.Attribute(NdaMac, mac.GetAddressBytes());
        batch.Attribute(NdaAddress, peer);
        batch.End();
    }

    public static void DeleteTunnelEntry(this NetlinkBatch batch, int vxlan, PhysicalAddress mac)
    {
        batch.Begin($"delete tunnel entry {mac}", DeleteNeighbourType, NetlinkFlags.Request);
        Header(batch, AfBridge, vxlan, 0, OfLink);
        batch.Attribute(NdaMac, mac.GetAddressBytes());
        batch.End();
    }

    /// <summary>Makes the VXLAN endpoint send a copy of each frame that has no entry to the peer.</summary>
    public static void AddTunnelFlood(this NetlinkBatch batch, int vxlan, IPAddress peer) =>
        TunnelFlood(batch, NewNeighbour, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Append, vxlan, peer);

    public static void DeleteTunnelFlood(this NetlinkBatch batch, int vxlan, IPAddress peer) =>
        TunnelFlood(batch, DeleteNeighbourType, NetlinkFlags.Request, vxlan, peer);

    /// <summary>Makes the bridge send frames for the MAC out of the port, even if a frame with that MAC arrives at another port.</summary>
    public static void SetBridgeEntry(this NetlinkBatch batch, int port, PhysicalAddress mac)
    {
        batch.Begin($"set bridge entry {mac}", NewNeighbour, Set);
        Header(batch, AfBridge, port, Static, OfMaster | Sticky);
        batch.Attribute(NdaMac, mac.GetAddressBytes());
        batch.End();
    }

    public static void DeleteBridgeEntry(this NetlinkBatch batch, int port, PhysicalAddress mac)
    {
        batch.Begin($"delete bridge entry {mac}", DeleteNeighbourType, NetlinkFlags.Request);
        Header(batch, AfBridge, port, 0, OfMaster);
        batch.Attribute(NdaMac, mac.GetAddressBytes());
        batch.End();
    }

    public static void DumpForwarding(this NetlinkBatch batch, int link)
    {
        batch.Begin($"list forwarding entries of link {link}", GetNeighbour, NetlinkFlags.Request | NetlinkFlags.Dump);
        Header(batch, AfBridge, link, 0, 0);
        batch.End();
    }

    public static void DumpNeighbours(this NetlinkBatch batch) => batch.DumpNeighbours(AddressFamily.InterNetwork);

    public static void DumpNeighbours(this NetlinkBatch batch, AddressFamily family)
    {
        batch.Begin("list neighbours", GetNeighbour, NetlinkFlags.Request | NetlinkFlags.Dump);
        Header(batch, family.Number(), 0, 0, 0);
        batch.End();
    }

    private static void TunnelFlood(NetlinkBatch batch, ushort type, NetlinkFlags flags, int vxlan, IPAddress peer)
    {
        batch.Begin($"change the flooding to {peer}", type, flags);
        Header(batch, AfBridge, vxlan, Permanent, OfLink);
        batch.Attribute(NdaMac, FloodMac.GetAddressBytes());
        batch.Attribute(NdaAddress, peer);
        batch.End();
    }

    // struct ndmsg
    private static void Header(NetlinkBatch batch, byte family, int link, ushort state, byte flags)
    {
        batch.UInt8(family);
        batch.UInt8(0);
        batch.UInt16(0);
        batch.UInt32((uint)link);
        batch.UInt16(state);
        batch.UInt8(flags);
        batch.UInt8(0);
    }
}
