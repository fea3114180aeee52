using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// Selects the clients of published ports that the kernel cannot forward: those on ::1 and on link-local addresses, and those whose family
/// the backends lack. The shim relays them, so the backends see the host's address. Without an entry, ::1 of a port on all addresses leads
/// to 127.0.0.1.
/// </summary>
internal static class PortRelayPlan
{
    /// <param name="relaysIpv6">See <see cref="RoutingSettings.RelaysIpv6"/>.</param>
    /// <param name="ipv6Ports">The services' ports whose IPv6 clients are relayed in any case.</param>
    internal static ImmutableArray<RelayedPort> Build(
        IEnumerable<PublishedContainerPort> containers, IEnumerable<PublishedPort> services, bool relaysIpv6,
        ImmutableHashSet<(string? Service, PortProtocol Protocol, int Port)> ipv6Ports) =>
    [
        .. (from published in containers
            let isForIpv6 = relaysIpv6 || ipv6Ports.Contains((published.Service, published.Port.Protocol, published.Port.HostPort))
            from relay in OfContainer(published, isForIpv6)
            select relay).Distinct(),
        .. from port in services
           let isForIpv6 = relaysIpv6 || ipv6Ports.Contains((port.ServiceId, port.Protocol, port.Port))
           where isForIpv6 || port.HostIp is not null || port.Backends.Any(backend => IsIpv6(backend.Address))
           from relay in Relays(
               ServicePortPlan.Held(port),
               [.. port.Backends.Select(backend => new IPEndPoint(backend.Address, backend.TargetPort ?? port.TargetPort))],
               servesIpv4: true)
           where !port.IsInternal || IsLocal(relay)
           select relay,
    ];

    private static IEnumerable<RelayedPort> OfContainer(PublishedContainerPort published, bool relaysIpv6)
    {
        var port = published.Port;
        var servesIpv4 = (!published.HasIpv6 || !IsIpv6(port.Wildcard)) && !published.IsRouted(AddressFamily.InterNetwork);
        var servesIpv6 = (port.Wildcard is null ? published.HasIpv6 || relaysIpv6 : IsIpv6(port.Wildcard))
            && !published.IsRouted(AddressFamily.InterNetworkV6);
        var relays = Relays(
            new(port.Protocol, port.HostIp, port.HostPort),
            [.. published.Destinations.Select(to => new IPEndPoint(to.Address, port.ContainerPort))], servesIpv4);
        return relays.Where(relay =>
            (servesIpv6 || !IPAddress.IPv6Any.Equals(relay.From.HostIp)) && (!published.IsInternal || IsLocal(relay)));
    }

    /// <summary>An internal network gets only these relays, because the rules that close it do not see a relay.</summary>
    private static bool IsLocal(RelayedPort relay) => IPAddress.IsLoopback(relay.From.HostIp!);

    private static IEnumerable<RelayedPort> Relays(HeldPort port, List<IPEndPoint> backends, bool servesIpv4)
    {
        var (ipv4, ipv6) = (backends.FindAll(to => !IsIpv6(to.Address)), backends.FindAll(to => IsIpv6(to.Address)));
        if (port.HostIp is { } own)
        {
            // More programs listen on IPv4 alone than on IPv6 alone.
            return own.Equals(IPAddress.IPv6Loopback) ? From(own, ipv4.Count > 0 ? ipv4 : ipv6)
                : (IsIpv6(own) ? ipv6 : ipv4).Count == 0 ? From(own, backends)
                : [];
        }

        // By way of 127.0.0.1 the kernel chooses the backend, so the shim need not follow their changes.
        List<IPEndPoint> forIpv6 = servesIpv4 && (ipv4.Count > 0 || ipv6.Count == 0) ? [new(IPAddress.Loopback, port.Port)] : ipv6;
        return From(IPAddress.Any, servesIpv4 && ipv4.Count == 0 ? ipv6 : []).Concat(From(IPAddress.IPv6Any, forIpv6));

        IEnumerable<RelayedPort> From(IPAddress address, List<IPEndPoint> destinations) =>
            destinations.Select(to => new RelayedPort(port with { HostIp = address }, to.Address, to.Port));
    }

    private static bool IsIpv6(IPAddress? address) => address?.AddressFamily == AddressFamily.InterNetworkV6;
}
