using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>The part of <see cref="RouteChecks"/> for the ports of TCP routes, and for their server names on the HTTPS port.</summary>
internal static class TcpRouteChecks
{
    /// <summary>In the cluster. Each has a thread in every proxy.</summary>
    internal const int MaxPorts = 100;

    internal static IEnumerable<RouteConflict> Find(ClusterState before, ClusterState after)
    {
        var (old, index) = (before.RouteIndex, after.RouteIndex);
        if (!index.HasTcpRoutes)
            return [];

        // Other ports of the proxy concern every route.
        var hosts = old.Config.ListPorts().SequenceEqual(index.Config.ListPorts())
            ? index.ByHost.ChangesSince(old.ByHost).Select(change => change.Key)
            : index.ByHost.Keys;
        return hosts.SelectMany(host => OfHost(index, host).Except(OfHost(old, host)).Concat(OfNewPorts(before, after, host)));
    }

    /// <summary>Equal claims are the business of <see cref="RouteChecks"/>. These conflicts depend on the proxy's ports.</summary>
    private static IEnumerable<RouteConflict> OfHost(RouteIndex index, string host)
    {
        var (config, routes) = (index.Config, ListRoutes(index, host).ToList());
        foreach (var (service, route) in routes.Where(one => one.Route.IsTcp()))
        {
            var port = config.FindTlsPort(route);
            if (port == (config.HttpPort ?? ProxyConfig.DefaultHttpPort))
                yield return Refuse(service, route, $"port {port} is the proxy's HTTP port: choose another one");
            var rivals = routes.Where(other => other.Route.Schemes != RouteSchemes.Http && config.FindTlsPort(other.Route) == port)
                .Where(other => other.Route.PathOrPort() != route.PathOrPort() && !RouteChecks.IsSuccession(service, other.Service));
            foreach (var (other, rival) in rivals.Take(1))
            {
                yield return Refuse(service, route, $"{(rival.IsTcp() ? "a TCP" : "an HTTPS")} route of {other.Owner} "
                    + $"has the same host name on port {port}: choose another port or another host name");
            }
        }
    }

    private static IEnumerable<RouteConflict> OfNewPorts(ClusterState before, ClusterState after, string host)
    {
        var added = after.RouteIndex.TcpPorts.Except(before.RouteIndex.ReservedPorts).ToList();
        foreach (var (service, route) in ListRoutes(after.RouteIndex, host).Where(one => added.Contains(one.Route.Published ?? 0)))
        {
            if (FindHolder(after, route.Published!.Value) is { } holder)
                yield return Refuse(service, route, $"port {route.Published} is already in use by {holder}: choose another one");
            else if (after.RouteIndex.TcpPorts.Count() > MaxPorts)
                yield return Refuse(service, route, $"the cluster's TCP routes have at most {MaxPorts} ports: share one among them");
        }
    }

    private static string? FindHolder(ClusterState state, int port) =>
        OwnPorts.Reserved(state).FirstOrDefault(own => own.Protocol == "tcp" && own.Number == port && own.Purpose != OwnPorts.TcpRoutes)
            ?.Purpose
        ?? RouteChecks.Holders(state, port).Select(holder => holder.Owner).FirstOrDefault();

    private static IEnumerable<(RoutedService Service, HttpRoute Route)> ListRoutes(RouteIndex index, string host) =>
        index.ByHost.TryGetValue(host, out var services)
            ? services.SelectMany(entry => entry.Value, (entry, route) => (index.ByService[entry.Key], route))
            : [];

    private static RouteConflict Refuse(RoutedService service, HttpRoute route, string reason) =>
        new(RefusalKind.Conflict, $"'published' of the TCP route {route.Host} of {service.Owner}: {reason}", service.Name,
            RouteChecks.RoutesMember) { Route = RouteClaim.From(route).ToString() };
}
