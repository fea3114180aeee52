using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A port of a container's own address that other machines may reach.</summary>
internal readonly record struct DirectPort(IPAddress Address, HostPort Port);

/// <summary>A container's address, and the rules of its network.</summary>
/// <param name="IsDirect">Other machines may reach published ports at this address.</param>
/// <param name="IsRouted">They reach them only there, and not at the host's addresses.</param>
internal readonly record struct PortDestination(IPAddress Address, bool IsDirect = false, bool IsRouted = false);

/// <summary>A container's published port, and the addresses to which it leads: at most one of each family.</summary>
/// <param name="IsInternal">The container has only internal networks.</param>
internal sealed record PublishedContainerPort(BoundPort Port, ImmutableArray<PortDestination> Destinations, bool IsInternal = false)
{
    /// <summary>The id of the container's service; null if it is no task.</summary>
    internal string? Service { get; init; }

    /// <summary>The addresses to which the kernel forwards the host's port.</summary>
    internal IEnumerable<(IPAddress Container, BoundPort Port)> Forwarded =>
        Served.Where(to => !IsRouted(to.Address.AddressFamily)).Select(to => (to.Address, Port with { Wildcard = null }));

    /// <summary>A port that is published on one address of the host is never open at the container's address.</summary>
    internal IEnumerable<DirectPort> Direct => Served.Where(to => to.IsDirect && Port.HostIp is null)
        .Select(to => new DirectPort(to.Address, new(Port.Protocol, Port.ContainerPort)));

    internal bool HasIpv6 => Destinations.Any(to => to.Address.AddressFamily == AddressFamily.InterNetworkV6);

    /// <summary>For a container without IPv6, <c>[::]</c> stands for all addresses.</summary>
    private IEnumerable<PortDestination> Served =>
        Destinations.Where(to => !HasIpv6 || Port.Wildcard is null || Port.Wildcard.AddressFamily == to.Address.AddressFamily);

    /// <summary>Whether the family's clients connect to the container's own address instead of the host's.</summary>
    internal bool IsRouted(AddressFamily family) =>
        Port.HostIp is null && Destinations.Any(to => to.IsRouted && to.Address.AddressFamily == family);
}
