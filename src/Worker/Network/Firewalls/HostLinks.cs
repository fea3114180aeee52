using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls;

/// <summary>The host's links, addresses and main routes, which determine the interface by which a packet arrives.</summary>
public sealed record HostLinks(IReadOnlyList<LinkInfo> Links, IReadOnlyList<AddressInfo> Addresses, IReadOnlyList<RouteInfo> Routes)
{
    /// <summary>The name of the interface that leads out of the host.</summary>
    internal string Uplink => LinkTo(IPAddress.Any)?.Name ?? "eth0";

    public static HostLinks Read(NetlinkSocket route) => new(
        route.List(LinkMessages.DumpLinks, RouteParsers.Link), route.List(AddressMessages.DumpAddresses, RouteParsers.Address),
        route.List(AddressMessages.DumpRoutes, RouteParsers.Route));

    /// <summary>The interfaces by which a packet may arrive. If neither address is known, those are all that lead to other hosts.</summary>
    internal ImmutableArray<LinkInfo> Inputs(IPAddress? source, IPAddress? destination)
    {
        var holders = Links.Where(link => Addresses.Any(address => address.Link == link.Index && !IPAddress.IsLoopback(address.Address)
            && (destination is null ? IsExternal(link) : address.Address.Equals(destination)))).Where(link => link.Name != "lo").ToList();

        // A link with the address can get packets by rules of routing that the main table does not show, as Tailscale's does.
        var routed = source is not null ? LinkTo(source) : holders.Count == 0 || destination is null ? LinkTo(IPAddress.Any) : null;
        var isDefault = routed is not null && source is not null && holders.Count > 0 && RouteTo(source)?.Destination.PrefixLength == 0;
        return routed is null || isDefault ? [.. holders] : [.. holders.Union([routed])];
    }

    /// <summary>A bridge without a port of another kind than veth has only containers behind it.</summary>
    private bool IsExternal(LinkInfo link) => !LinkNames.IsOfAny(link.Name, link.Alias)
        && (link.Kind != "bridge" || Links.Any(port => port.Master == link.Index && port.Kind != "veth"));

    private LinkInfo? LinkTo(IPAddress address) =>
        RouteTo(address) is { } route ? Links.FirstOrDefault(link => link.Index == route.Link) : null;

    private RouteInfo? RouteTo(IPAddress address) =>
        Routes.Where(route => route.Destination.Contains(address)).MaxBy(route => route.Destination.PrefixLength);
}
