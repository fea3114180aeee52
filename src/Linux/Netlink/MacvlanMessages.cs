using System.Net.NetworkInformation;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Netlink;

/// <summary>A macvlan link to create.</summary>
/// <param name="Parent">The interface index of the link that it shares.</param>
/// <param name="Mode">One of MACVLAN_MODE_*.</param>
/// <param name="Mac">Null: the kernel chooses.</param>
/// <param name="Mtu">Null: the parent's.</param>
public sealed record MacvlanLink(string Name, int Parent, uint Mode, PhysicalAddress? Mac, int? Mtu);

/// <summary>Requests for links on top of another one, <c>linux/if_link.h</c> IFLA_MACVLAN_* and IFLA_VLAN_*.</summary>
public static class MacvlanMessages
{
    private const ushort IflaLink = 5;
    private const ushort MacvlanMode = 1;
    private const ushort VlanId = 1;

    /// <summary>Creates the link inside a namespace. Its name has to be free in the parent's namespace too.</summary>
    public static void CreateMacvlan(this NetlinkBatch batch, MacvlanLink link, SafeFileHandle ns)
    {
        Begin(batch, "macvlan", link.Name, link.Parent);
        batch.Attribute(LinkMessages.IflaNetNsFd, (uint)ns.DangerousGetHandle());
        if (link.Mac is { } mac)
            batch.Attribute(LinkMessages.IflaAddress, mac.GetAddressBytes());
        if (link.Mtu is { } mtu)
            batch.Attribute(LinkMessages.IflaMtu, (uint)mtu);
        End(batch, "macvlan", MacvlanMode, BitConverter.GetBytes(link.Mode));
    }

    /// <summary>Creates an IEEE 802.1Q link.</summary>
    public static void CreateVlan(this NetlinkBatch batch, string name, int parent, ushort id)
    {
        Begin(batch, "vlan", name, parent);
        End(batch, "vlan", VlanId, BitConverter.GetBytes(id));
    }

    private static void Begin(NetlinkBatch batch, string kind, string name, int parent)
    {
        batch.Begin($"create {kind} {name}", LinkMessages.NewLink, NetlinkFlags.Request | NetlinkFlags.Create | NetlinkFlags.Exclusive);
        LinkMessages.Header(batch, 0, 0, 0);
        batch.Attribute(LinkMessages.IflaName, name);
        batch.Attribute(IflaLink, (uint)parent);
    }

    private static void End(NetlinkBatch batch, string kind, ushort setting, byte[] value)
    {
        using (batch.Open(LinkMessages.IflaLinkInfo))
        {
            batch.Attribute(LinkMessages.InfoKind, kind);
            using (batch.Open(LinkMessages.InfoData))
                batch.Attribute(setting, value);
        }

        batch.End();
    }
}
