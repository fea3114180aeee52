using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;

namespace Orchestrator.Linux.Netlink;

/// <summary>A link as the kernel lists it.</summary>
public sealed record LinkInfo(int Index, string Name, string Kind, uint Flags, int Mtu, int Master, string Alias)
{
    /// <summary>Null for a link without one, such as a tunnel.</summary>
    public PhysicalAddress? Mac { get; init; }

    /// <summary>The link's settings as a port of a bridge.</summary>
    public BridgePortOptions Port { get; init; }

    /// <summary>Null for a link of another kind.</summary>
    public VxlanInfo? Vxlan { get; init; }

    /// <summary>Whether the link is administratively up and uses ARP.</summary>
    public bool IsEnabled => (Flags & (LinkMessages.Up | LinkMessages.NoArp)) == LinkMessages.Up;

    /// <summary>Whether the link is up and has a carrier (IFF_LOWER_UP).</summary>
    public bool HasCarrier => (Flags & 0x10000) != 0;
}

/// <summary>The settings of a VXLAN endpoint.</summary>
public sealed record VxlanInfo(uint Vni, ushort Port, IPAddress? Local, bool Learns);

/// <summary>The switches of a bridge's port, bridge(8).</summary>
[Flags]
public enum BridgePortOptions
{
    None = 0,

    /// <summary>Frames may leave by the port that they came from.</summary>
    Hairpin = 1,

    Learning = 2,
    UnicastFlood = 4,
    MulticastFlood = 8,
    BroadcastFlood = 16,

    /// <summary>The bridge answers ARP for neighbours behind the port itself, and sends no requests there.</summary>
    NeighbourSuppress = 32,

    /// <summary>The port exchanges no frames with other isolated ports.</summary>
    Isolated = 64,

    /// <summary>The kernel's settings for a new port.</summary>
    Default = Learning | UnicastFlood | MulticastFlood | BroadcastFlood,
}

/// <summary>Parses rtnetlink's replies about links, <c>linux/if_link.h</c>.</summary>
public static class LinkParser
{
    /// <summary>The IFLA_BRPORT_* attribute of each option.</summary>
    internal static readonly (ushort Type, BridgePortOptions Option)[] PortAttributes =
    [
        (4, BridgePortOptions.Hairpin), (8, BridgePortOptions.Learning), (9, BridgePortOptions.UnicastFlood),
        (27, BridgePortOptions.MulticastFlood), (30, BridgePortOptions.BroadcastFlood), (32, BridgePortOptions.NeighbourSuppress),
        (33, BridgePortOptions.Isolated),
    ];

    internal static LinkInfo? Parse(NetlinkReader.Message message)
    {
        if (message.Type != LinkMessages.NewLink || message.Body.Length < 16)
            return null;
        var attributes = message.Body[16..];
        var info = NetlinkReader.Find(attributes, 18);
        var kind = NetlinkReader.Text(NetlinkReader.Find(info, 1));
        return new LinkInfo(
            BinaryPrimitives.ReadInt32LittleEndian(message.Body[4..]), NetlinkReader.Text(NetlinkReader.Find(attributes, 3)), kind,
            BinaryPrimitives.ReadUInt32LittleEndian(message.Body[8..]), NetlinkReader.Number(NetlinkReader.Find(attributes, 4)),
            NetlinkReader.Number(NetlinkReader.Find(attributes, 10)), NetlinkReader.Text(NetlinkReader.Find(attributes, 20)))
        {
            Mac = NetlinkReader.Find(attributes, 1) is { IsEmpty: false } mac ? new PhysicalAddress(mac.ToArray()) : null,
            Port = NetlinkReader.Find(info, 4).StartsWith("bridge"u8) ? Port(NetlinkReader.Find(info, 5)) : BridgePortOptions.None,
            Vxlan = kind == "vxlan" ? Vxlan(NetlinkReader.Find(info, 2)) : null,
        };
    }

    private static BridgePortOptions Port(ReadOnlySpan<byte> data)
    {
        var options = BridgePortOptions.None;
        foreach (var (type, option) in PortAttributes)
            options |= NetlinkReader.Find(data, type) is [not 0] ? option : BridgePortOptions.None;
        return options;
    }

    private static VxlanInfo Vxlan(ReadOnlySpan<byte> data) => new(
        (uint)NetlinkReader.Number(NetlinkReader.Find(data, 1)),
        NetlinkReader.Find(data, 15) is [var high, var low] ? (ushort)((high << 8) | low) : (ushort)0,
        NetlinkReader.Find(data, 17) is { Length: 16 } local ? new IPAddress(local) : NetlinkReader.Ipv4(NetlinkReader.Find(data, 4)),
        NetlinkReader.Find(data, 7) is [not 0]);
}
