using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Daemon.Identity;

/// <summary>The addresses that this host can advertise.</summary>
internal static class NodeAddresses
{
    /// <summary>The nodes' numbers are on the tunnels' links, and are not addresses of the host.</summary>
    private static readonly IPNetwork Reserved = IPNetwork.Parse("240.0.0.0/7");

    /// <summary>
    /// The best default comes first: IPv4 before IPv6, and an interface with a gateway before the others. Bridges of containers and guests
    /// come last. Floating addresses, and temporary and link-local IPv6 addresses are left out.
    /// </summary>
    internal static IReadOnlyList<(string Interface, IPAddress Address)> Read()
    {
        var stable = ListStable();
        return
        [
            .. from link in HostInterfaces.List()
               where link.OperationalStatus == OperationalStatus.Up && link.NetworkInterfaceType != NetworkInterfaceType.Loopback
               let properties = link.GetIPProperties()
               let gateways = properties.GatewayAddresses.Count
               from address in properties.UnicastAddresses.Select(own => own.Address)
               let isIpv6 = address.AddressFamily == AddressFamily.InterNetworkV6
               where stable.Contains(address) && !Reserved.Contains(address)
               orderby gateways == 0 && Directory.Exists($"/sys/class/net/{link.Name}/bridge"), isIpv6, gateways descending
               select (link.Name, address),
        ];
    }

    /// <summary>
    /// Binding is cheap and settles the lasting case of NAT. Its success proves nothing where <c>ip_nonlocal_bind</c> is set.
    /// </summary>
    internal static bool IsOnInterface(IPAddress address)
    {
        try
        {
            using var probe = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Bind(new IPEndPoint(address, 0));
        }
        catch (SocketException refused) when (refused.SocketErrorCode is SocketError.AddressNotAvailable
            or SocketError.AddressFamilyNotSupported or SocketError.InvalidArgument)
        {
            return false;
        }

        return HostInterfaces.List()
            .Any(link => link.GetIPProperties().UnicastAddresses.Any(a => a.Address.Equals(address)));
    }

    private static HashSet<IPAddress> ListStable()
    {
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        return
        [
            .. route.List(batch => batch.DumpAddresses(AddressFamily.Unspecified), RouteParsers.Address)
                .Where(found => found.IsStable && !found.Address.IsIPv6LinkLocal).Select(found => found.Address),
        ];
    }
}
