using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Daemon.Floating;

/// <summary>The subnet of a floating address, as one host is attached to it.</summary>
/// <param name="Own">The host's own address there.</param>
internal sealed record FloatingSubnet(IPAddress Address, LinkInfo Link, AddressInfo Own)
{
    private const uint Multicast = 0x1000, NoArp = 0x80;

    /// <summary>The reason why nobody may use the address; null: only a probe can find one.</summary>
    internal string? Conflict => Own.Address.Equals(Address) ? $"{Address} is a node's own address, on {Link.Name}"
        : FindReservedUse();

    /// <summary>Null if the host is not on that subnet, or only by a link without neighbours, such as that of a VPN.</summary>
    /// <remarks>Of several links, strict reverse path filtering lets only the one of the route hear the other nodes.</remarks>
    internal static FloatingSubnet? Find(IPAddress address, HostLinks host) => ListAll(address, host)
        .OrderByDescending(one => (one.Own.Address.Equals(address), one.Link == host.LinkTo(address), -one.Link.Index)).FirstOrDefault();

    internal static IEnumerable<FloatingSubnet> ListAll(IPAddress address, HostLinks host) =>
        from own in host.Addresses
        where own.IsStable && own.Address.AddressFamily == address.AddressFamily && SubnetOf(own).Contains(address)
        join link in host.Links on own.Link equals link.Index
        where (link.Flags & (Multicast | NoArp)) == Multicast && host.IsExternal(link)
        select new FloatingSubnet(address, link, own);

    /// <summary>The entry that keepalived adds to the holder's link.</summary>
    internal static AddressInfo? FindHeld(IPAddress address, IEnumerable<AddressInfo> addresses) => addresses.FirstOrDefault(
        own => own.Address.Equals(address) && !own.IsStable && own.PrefixLength == address.AddressFamily.Bits());

    /// <summary>DHCPv6 gives out single addresses, whose subnet only the router's advertisement has.</summary>
    private static IPNetwork SubnetOf(AddressInfo own) => new(own.Address, own.PrefixLength == 128 ? 64 : own.PrefixLength);

    private string? FindReservedUse()
    {
        var subnet = SubnetOf(Own);
        if (Address.Equals(subnet.BaseAddress))
            return $"{Address} is the address of the subnet {subnet} itself";
        var hostMask = Address.AddressFamily == AddressFamily.InterNetwork ? uint.MaxValue >> subnet.PrefixLength : 0;
        return hostMask > 1 && (VrrpPlan.LastBits(Address) & hostMask) == hostMask
            ? $"{Address} is the broadcast address of {subnet}"
            : null;
    }
}
