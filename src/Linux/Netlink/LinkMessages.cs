using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Netlink;

/// <summary>Requests about links, rtnetlink(7) and <c>linux/if_link.h</c>.</summary>
public static class LinkMessages
{
    public const ushort NewLink = 16;
    public const ushort DeleteLinkType = 17;
    public const ushort GetLink = 18;
    public const uint Up = 1;
    internal const uint NoArp = 0x80;

    internal const ushort IflaAddress = 1;
    internal const ushort IflaName = 3;
    internal const ushort IflaMtu = 4;
    private const ushort IflaMaster = 10;
    internal const ushort IflaLinkInfo = 18;
    internal const ushort IflaNetNsFd = 28;
    private const ushort IflaAlias = 20;
    private const ushort IflaAfSpec = 26;
    private const ushort AfInet6 = 10;
    private const ushort Inet6AddressGeneration = 8;
    internal const ushort InfoKind = 1;
    internal const ushort InfoData = 2;
    private const ushort InfoSlaveKind = 4;
    private const ushort InfoSlaveData = 5;
    private const ushort VethPeer = 1;
    private const ushort VxlanId = 1;
    private const ushort VxlanLocal = 4;
    private const ushort VxlanLearning = 7;
    private const ushort VxlanPort = 15;
    private const ushort VxlanLocal6 = 17;
    private const ushort IflaExtMask = 29;
    private const uint SkipStatistics = 8;

    public static void CreateBridge(this NetlinkBatch batch, string name, PhysicalAddress mac, int mtu) =>
        batch.CreateLink("bridge", name, mtu, mac);

    /// <summary>Creates a link of a kind that needs no settings.</summary>
    public static void CreateLink(this NetlinkBatch batch, string kind, string name, int mtu, PhysicalAddress? mac = null)
    {
        batch.Begin($"create {kind} {name}", NewLink, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        if (mac is not null)
            batch.Attribute(IflaAddress, mac.GetAddressBytes());
        batch.Attribute(IflaMtu, (uint)mtu);
        using (batch.Open(IflaLinkInfo))
            batch.Attribute(InfoKind, kind);
        batch.End();
    }

    /// <summary>Creates a VXLAN endpoint that is not bound to a device, <c>linux/if_link.h</c> IFLA_VXLAN_*.</summary>
    public static void CreateVxlan(this NetlinkBatch batch, string name, uint vni, ushort port)
    {
        batch.Begin($"create vxlan {name}", NewLink, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        using (batch.Open(IflaLinkInfo))
        {
            batch.Attribute(InfoKind, "vxlan");
            using (batch.Open(InfoData))
            {
                batch.Attribute(VxlanId, vni);
                batch.Attribute(VxlanPort, [(byte)(port >> 8), (byte)port]);
            }
        }

        batch.End();
    }

    /// <summary>
    /// Creates a VXLAN endpoint that learns no addresses. Its forwarding entries are set with
    /// <see cref="NeighbourMessages.SetTunnelEntry"/>.
    /// </summary>
    public static void CreateStaticVxlan(this NetlinkBatch batch, StaticVxlan link)
    {
        batch.Begin($"create vxlan {link.Name} with id {link.Vni} on port {link.Port}", NewLink,
            NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, link.Name);
        batch.Attribute(IflaAddress, link.Mac.GetAddressBytes());
        batch.Attribute(IflaMtu, (uint)link.Mtu);
        using (batch.Open(IflaLinkInfo))
        {
            batch.Attribute(InfoKind, "vxlan");
            using (batch.Open(InfoData))
            {
                batch.Attribute(VxlanId, link.Vni);
                VxlanSource(batch, link.Local);
                batch.Attribute8(VxlanLearning, 0);
                batch.Attribute(VxlanPort, [(byte)(link.Port >> 8), (byte)link.Port]);
            }
        }

        batch.End();
    }

    /// <summary>Changes <see cref="StaticVxlan.Local"/> within its family. The endpoint keeps its entries and stays up.</summary>
    public static void SetVxlanSource(this NetlinkBatch batch, string name, IPAddress source)
    {
        batch.Begin($"set the source of {name} to {source}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        using (batch.Open(IflaLinkInfo))
        {
            batch.Attribute(InfoKind, "vxlan");
            using (batch.Open(InfoData))
                VxlanSource(batch, source);
        }

        batch.End();
    }

    public static void SetMaster(this NetlinkBatch batch, string name, int bridge)
    {
        batch.Begin($"put {name} on its bridge", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.Attribute(IflaMaster, (uint)bridge);
        batch.End();
    }

    /// <summary>
    /// Removes the link from its bridge, with everything that the bridge has learnt about it. This takes a sixtieth of the time of deleting
    /// the link.
    /// </summary>
    public static void ClearMaster(this NetlinkBatch batch, string name)
    {
        batch.Begin($"take {name} off its bridge", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.Attribute(IflaMaster, 0u);
        batch.End();
    }

    /// <summary>Sets all options of a bridge's port.</summary>
    public static void SetPort(this NetlinkBatch batch, string portName, BridgePortOptions options)
    {
        batch.Begin($"set the options of bridge port {portName}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, portName);
        using (batch.Open(IflaLinkInfo))
        {
            batch.Attribute(InfoSlaveKind, "bridge");
            using (batch.Open(InfoSlaveData))
            {
                foreach (var (type, option) in LinkParser.PortAttributes)
                    batch.Attribute8(type, options.HasFlag(option) ? (byte)1 : (byte)0);
            }
        }

        batch.End();
    }

    /// <summary>
    /// Creates a pair with one end here on the bridge and the other inside the namespace. Both are down: a peer that is created up fails
    /// with ENOTCONN.
    /// </summary>
    public static void CreateVeth(this NetlinkBatch batch, VethPair pair, SafeFileHandle peerNamespace)
    {
        batch.Begin($"create veth {pair.Name}", NewLink, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, pair.Name);
        batch.Attribute(IflaMtu, (uint)pair.Mtu);
        batch.Attribute(IflaMaster, (uint)pair.Bridge);
        using (batch.Open(IflaLinkInfo))
        {
            batch.Attribute(InfoKind, "veth");
            using (batch.Open(InfoData))
            using (batch.Open(VethPeer))
            {
                Header(batch, 0, 0, 0);
                batch.Attribute(IflaName, pair.PeerName);
                batch.Attribute(IflaMtu, (uint)pair.Mtu);
                batch.Attribute(IflaAddress, pair.PeerMac.GetAddressBytes());
                batch.Attribute(IflaNetNsFd, (uint)peerNamespace.DangerousGetHandle());
            }
        }

        batch.End();
    }

    public static void SetMtu(this NetlinkBatch batch, string name, int mtu)
    {
        batch.Begin($"set the MTU of {name} to {mtu}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.Attribute(IflaMtu, (uint)mtu);
        batch.End();
    }

    public static void SetMac(this NetlinkBatch batch, string name, PhysicalAddress mac)
    {
        batch.Begin($"set the MAC of {name}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.Attribute(IflaAddress, mac.GetAddressBytes());
        batch.End();
    }

    /// <summary>Renames a link and leaves it down: kernels before 6.2 do not rename a link that is up.</summary>
    public static void Rename(this NetlinkBatch batch, int index, string name)
    {
        batch.Begin($"set link {index} down", NewLink, NetlinkFlags.Request);
        Header(batch, index, 0, Up);
        batch.End();
        batch.Begin($"rename link {index} to {name}", NewLink, NetlinkFlags.Request);
        Header(batch, index, 0, 0);
        batch.Attribute(IflaName, name);
        batch.End();
    }

    /// <summary>
    /// Prevents an fe80:: address when the link comes up, which on a bridge port only causes multicast traffic at every attach. The kernel
    /// refuses this in the request that creates the link. It fails with EAFNOSUPPORT for a link without IPv6, as one whose MTU is
    /// below 1280 is.
    /// </summary>
    public static void SetNoLinkLocal(this NetlinkBatch batch, string name)
    {
        batch.Begin($"set address generation of {name}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        using (batch.Open(IflaAfSpec))
        using (batch.Open(AfInet6))
            batch.Attribute8(Inet6AddressGeneration, 1);
        batch.End();
    }

    /// <summary>Sets the text that <c>ip link</c> shows. The kernel ignores this in the request that creates the link.</summary>
    public static void SetAlias(this NetlinkBatch batch, string name, string alias)
    {
        batch.Begin($"set alias of {name}", NewLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.Attribute(IflaAlias, alias);
        batch.End();
    }

    public static void SetUp(this NetlinkBatch batch, string name)
    {
        batch.Begin($"set {name} up", NewLink, NetlinkFlags.Request);
        Header(batch, 0, Up, Up | NoArp);
        batch.Attribute(IflaName, name);
        batch.End();
    }

    public static void SetUp(this NetlinkBatch batch, int index)
    {
        batch.Begin($"set link {index} up", NewLink, NetlinkFlags.Request);
        Header(batch, index, Up, Up);
        batch.End();
    }

    /// <summary>Moves a link to another namespace and renames it. The kernel takes it down.</summary>
    /// <param name="mac">Its new MAC; null: it keeps its own.</param>
    public static void MoveLink(this NetlinkBatch batch, int index, string newName, SafeFileHandle ns, PhysicalAddress? mac = null)
    {
        batch.Begin($"move link {index} as {newName}", NewLink, NetlinkFlags.Request);
        Header(batch, index, 0, 0);
        batch.Attribute(IflaName, newName);
        batch.Attribute(IflaNetNsFd, (uint)ns.DangerousGetHandle());
        if (mac is not null)
            batch.Attribute(IflaAddress, mac.GetAddressBytes());
        batch.End();
    }

    /// <summary>Creates a link of a kind that needs no settings.</summary>
    public static void CreateLink(this NetlinkBatch batch, string name, string kind)
    {
        batch.Begin($"create {kind} link {name}", NewLink, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        using (batch.Open(IflaLinkInfo))
            batch.Attribute(InfoKind, kind);
        batch.End();
    }

    public static void DeleteLink(this NetlinkBatch batch, string name)
    {
        batch.Begin($"delete link {name}", DeleteLinkType, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.End();
    }

    public static void DumpLinks(this NetlinkBatch batch)
    {
        batch.Begin("list links", GetLink, NetlinkFlags.Request | NetlinkFlags.Dump);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaExtMask, SkipStatistics);
        batch.End();
    }

    public static void FindLink(this NetlinkBatch batch, string name)
    {
        batch.Begin($"find link {name}", GetLink, NetlinkFlags.Request);
        Header(batch, 0, 0, 0);
        batch.Attribute(IflaName, name);
        batch.End();
    }

    public static void FindLink(this NetlinkBatch batch, int index)
    {
        batch.Begin($"find link {index}", GetLink, NetlinkFlags.Request);
        Header(batch, index, 0, 0);
        batch.End();
    }

    private static void VxlanSource(NetlinkBatch batch, IPAddress source) =>
        batch.Attribute(source.AddressFamily == AddressFamily.InterNetwork ? VxlanLocal : VxlanLocal6, source);

    // struct ifinfomsg
    internal static void Header(NetlinkBatch batch, int index, uint flags, uint change)
    {
        batch.UInt32(0);
        batch.UInt32((uint)index);
        batch.UInt32(flags);
        batch.UInt32(change);
    }
}
