using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>The conditions and settings for IPv6 on a network's bridge. Only the network thread calls it.</summary>
internal static class Ipv6Bridge
{
    /// <summary>The kernel removes IPv6 from a link with a smaller MTU (RFC 8200, section 5).</summary>
    internal const int MinMtu = NetworkFamilies.MinIpv6Mtu;

    internal const int LinkLocalPrefix = 64;

    /// <summary>The kernel solicits the receiver of a forwarded packet only from a link-local address.</summary>
    internal static IPAddress LinkLocal { get; } = IPAddress.Parse("fe80::1");

    /// <summary>Whether the host has IPv6, and its operator has not switched it off.</summary>
    internal static bool IsAvailable => NetSysctl.Read(Setting("all", "disable_ipv6")) == "0";

    /// <summary>Whether the bridge needs <see cref="LinkLocal"/> besides its gateways. An isolated one has no address.</summary>
    internal static bool NeedsLinkLocal(HostNetwork network) =>
        network.Has(AddressFamily.InterNetworkV6) && network.Bridge.HasAddress(AddressFamily.InterNetworkV6)
        && !network.Subnets.Any(subnet => subnet.Gateway.Equals(LinkLocal));

    /// <summary>The reason why this host cannot give the network IPv6, or null.</summary>
    internal static string? Refuse(HostNetwork network, int mtu) =>
        network.Plugins is not null ? $"network {network.Name}: the networks of plugins have only IPv4"
        : NetSysctl.HasIpv6 && !IsAvailable
            ? $"network {network.Name}: IPv6 is switched off on this host: set the sysctl net.ipv6.conf.all.disable_ipv6 to 0"
        : Impossible(network, mtu);

    /// <summary>Switches IPv6 on for the bridge, which has got the host's default.</summary>
    /// <exception cref="NetworkException">The bridge cannot have IPv6.</exception>
    internal static void Enable(string bridge, HostNetwork network, int mtu)
    {
        if (Impossible(network, mtu) is { } reason)
            throw new NetworkException(reason);
        NetSysctl.Ensure(Setting(bridge, "disable_ipv6"), "0");
    }

    /// <summary>Otherwise a container could become the host's IPv6 router, also on a network with IPv4 alone.</summary>
    internal static void IgnoreAdvertisements(string bridge) => NetSysctl.Ensure(Setting(bridge, "accept_ra"), "0");

    internal static string Setting(string link, string name) => NetSysctl.OfLink(link, name, AddressFamily.InterNetworkV6);

    private static string? Impossible(HostNetwork network, int mtu) =>
        !NetSysctl.HasIpv6 ? $"network {network.Name}: this host's kernel was built without IPv6, or started with ipv6.disable=1"
        : mtu < MinMtu ? $"network {network.Name}: IPv6 needs an MTU of at least {MinMtu}, and the network has {mtu}"
        : null;
}
