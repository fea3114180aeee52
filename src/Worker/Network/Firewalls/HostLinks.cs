using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The host's links, addresses and main routes, which determine the interface by which a packet arrives.</summary>
public sealed record HostLinks(IReadOnlyList<LinkInfo> Links, IReadOnlyList<AddressInfo> Addresses, IReadOnlyList<RouteInfo> Routes)
{
    /// <summary>The name of the interface that leads out of the host.</summary>
    internal string Uplink => (LinkTo(IPAddress.Any) ?? LinkTo(IPAddress.IPv6Any))?.Name ?? "eth0";

    /// <summary>The families in which other hosts reach this one. IPv4 comes first, and stands alone if that is not known.</summary>
    internal ImmutableArray<AddressFamily> Families =>
        Has(AddressFamily.InterNetworkV6) ? [.. IpFamilies.Both.Where(Has)] : [AddressFamily.InterNetwork];

    /// <summary>Whether a bridge or tunnel of containers has IPv6.</summary>
    internal bool HasIpv6Containers => Holders(AddressFamily.InterNetworkV6).Any(link => LinkNames.IsOfAny(link.Name, link.Alias));

    public static HostLinks Read(NetlinkSocket route) => new(
        route.List(LinkMessages.DumpLinks, RouteParsers.Link),
        route.List(batch => batch.DumpAddresses(AddressFamily.Unspecified), RouteParsers.Address),
        route.List(batch => batch.DumpRoutes(AddressFamily.Unspecified), RouteParsers.Route));

    /// <summary>Whether a link that leads to other hosts has an address of the family.</summary>
    internal bool Has(AddressFamily family) => Holders(family).Any(IsExternal);

    /// <summary>The interfaces by which a packet may arrive. If neither address is known, those are all that lead to other hosts.</summary>
    internal ImmutableArray<LinkInfo> Inputs(IPAddress? source, IPAddress? destination, AddressFamily family = AddressFamily.InterNetwork)
    {
        var holders = destination is null
            ? Holders(family).Where(IsExternal).ToList()
            : Holders(address => address.Equals(destination)).ToList();

        // A link with the address can get packets by rules of routing that the main table does not show, as Tailscale's does.
        var anywhere = family == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        var routed = source is not null ? LinkTo(source) : holders.Count == 0 || destination is null ? LinkTo(anywhere) : null;
        var isDefault = routed is not null && source is not null && holders.Count > 0 && RouteTo(source)?.Destination.PrefixLength == 0;
        return routed is null || isDefault ? [.. holders] : [.. holders.Union([routed])];
    }

    private IEnumerable<LinkInfo> Holders(AddressFamily family) =>
        Holders(address => address.AddressFamily == family && !address.IsIPv6LinkLocal);

    private IEnumerable<LinkInfo> Holders(Func<IPAddress, bool> pick)
    {
        var indexes = Addresses.Where(own => !IPAddress.IsLoopback(own.Address) && pick(own.Address)).Select(own => own.Link).ToHashSet();
        return Links.Where(link => indexes.Contains(link.Index) && link.Name != "lo");
    }

    /// <summary>A bridge without a port of another kind than veth has only containers behind it.</summary>
    public bool IsExternal(LinkInfo link) => !LinkNames.IsOfAny(link.Name, link.Alias)
        && (link.Kind != "bridge" || Links.Any(port => port.Master == link.Index && port.Kind != "veth"));

    /// <summary>Of equal routes, the kernel lists the one with the lowest metric first.</summary>
    public LinkInfo? LinkTo(IPAddress address) =>
        RouteTo(address) is { } route ? Links.FirstOrDefault(link => link.Index == route.Link && link.Name != "lo") : null;

    private RouteInfo? RouteTo(IPAddress address) =>
        Routes.Where(route => route.Destination.Contains(address)).MaxBy(route => route.Destination.PrefixLength);
}
