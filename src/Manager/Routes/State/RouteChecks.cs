using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>A reason to refuse a change of the state.</summary>
/// <param name="Service">The name of the changed service that causes it; null if a setting of the cluster does.</param>
internal sealed record RouteConflict(RefusalKind Kind, string Message, string? Service, string? Member)
{
    /// <summary>The host and the path of the route, if the conflict is about one.</summary>
    internal string? Route { get; init; }
}

/// <summary>
/// Compares the states before and after a change, whichever command made it, and finds the conflicts of routes that the change adds. So two
/// services of a stack can exchange their host names, and a conflict that already existed refuses nothing.
/// </summary>
internal static class RouteChecks
{
    /// <summary>The error pages of one service. Every proxy has them in its table.</summary>
    internal const int MaxPageBytes = 256 << 10;

    internal const string RoutesMember = "Orch.Routes";

    internal static IEnumerable<RouteConflict> Find(ClusterState before, ClusterState after) => after.RouteIndex.IsEmpty
        ? []
        :
        [
            .. OfRoutes(before, after), .. OfPages(before, after), .. OfNetworks(before, after), .. OfPorts(before, after),
            .. TcpRouteChecks.Find(before, after),
        ];

    /// <summary>The reason why the service cannot go back to its previous spec; null if it can.</summary>
    internal static string? FindRollbackProblem(ClusterState state, Service service) => service.PreviousSpec is { } previous
        ? Find(state, state with { Services = state.Services.SetItem(service.Id, service with { Spec = previous }) })
            .FirstOrDefault()?.Message
        : null;

    private static IEnumerable<RouteConflict> OfRoutes(ClusterState before, ClusterState after)
    {
        var reported = new HashSet<(string Address, ServiceId First, ServiceId Second)>();
        var changed = after.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService).Select(change => change.After);
        foreach (var service in changed.OfType<RoutedService>())
        {
            var name = service.OwnBackends is null ? service.Name : null;
            foreach (var route in service.All.Where(route => !HadClaim(before, service, route)))
            {
                var address = RouteClaim.From(route).ToString();
                var holder = after.RouteIndex.Claiming(route).FirstOrDefault(one => one.Id != service.Id && !IsSuccession(service, one));
                if (holder is not null
                    && !reported.Contains((address, holder.Id, service.Id)) && reported.Add((address, service.Id, holder.Id)))
                    yield return new(RefusalKind.Conflict, $"route {address} of {service.Owner} is already in use by {holder.Owner}",
                        name, RoutesMember) { Route = route.Host + route.PathOrPort() };
            }

            // The name is not repeated: it may be a password or a key itself.
            foreach (var route in service.Routes)
            {
                foreach (var key in MissingSecrets(after, route))
                    yield return new(RefusalKind.Invalid, $"'{key}' of route {route.Host}{route.Path}: there is no secret of that name",
                        name, RoutesMember) { Route = route.Host + route.PathOrPort() };
            }
        }
    }

    private static IEnumerable<RouteConflict> OfPages(ClusterState before, ClusterState after)
    {
        var changed = after.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService).Select(change => change.After)
            .Concat(after.Configs.ChangesSince(before.Configs)
                .SelectMany(c => after.RouteIndex.UsingConfig((c.After ?? c.Before)!.Spec.Name)));
        foreach (var service in changed.OfType<RoutedService>().DistinctBy(service => service.Id))
        {
            foreach (var name in service.PageNames.Where(name => after.ConfigNamed(name) is null))
                yield return new(RefusalKind.Invalid, $"'error_page': there is no config {name}", service.Name, RoutesMember);
            if (service.PageNames.Sum(name => after.ConfigNamed(name)?.Spec.Data?.Length ?? 0) > MaxPageBytes)
            {
                yield return new(
                    RefusalKind.Invalid, $"the error pages of {service.Owner} are larger than {MaxPageBytes >> 10} KiB", service.Name,
                    RoutesMember);
            }
        }
    }

    /// <summary>A pruned service that returns to its file claims its routes again, because its successor may have them too.</summary>
    private static bool HadClaim(ClusterState before, RoutedService service, HttpRoute route) =>
        before.RouteIndex.Claiming(route).Any(old => old.Id == service.Id && (service.IsPruned || !old.IsPruned));

    internal static bool IsSuccession(RoutedService a, RoutedService b) => a.IsPruned != b.IsPruned && a.Stack == b.Stack;

    private static IEnumerable<string> MissingSecrets(ClusterState state, HttpRoute route) =>
        RouteText.Secrets(route).Where(use => state.SecretNamed(use.Value) is null).Select(use => use.Key);

    /// <summary>Switching Traefik's labels on is not refused for one service that cannot be reached: its routes show the problem.</summary>
    private static IEnumerable<RouteConflict> OfNetworks(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change.After is not null && !ReferenceEquals(change.Before?.Spec, change.After.Spec)
        let problem = RouteTargets.FindProblem(after, change.After!)
        where problem is not null && (change.Before is null || RouteTargets.FindProblem(before, change.Before) is null)
        select new RouteConflict(RefusalKind.Invalid, problem, change.After!.Spec.Name, RoutesMember);

    private static IEnumerable<RouteConflict> OfPorts(ClusterState before, ClusterState after)
    {
        foreach (var port in after.RouteIndex.ReservedPorts.Distinct())
        {
            var wasReserved = before.RouteIndex.ReservedPorts.Contains(port);
            if (!wasReserved && after.RouteIndex.TcpPorts.Contains(port))
                continue; // TcpRouteChecks names the route that asks for it
            var earlier = wasReserved ? Holders(before, port).Select(holder => holder.Owner).ToList() : [];
            foreach (var (owner, service) in Holders(after, port).Where(holder => !earlier.Contains(holder.Owner, StringComparer.Ordinal)))
            {
                yield return wasReserved
                    ? new(RefusalKind.Conflict,
                        FormattableString.Invariant($"port '{port}' is already in use by the proxy, which serves the cluster's routes: ")
                        + $"give {owner} a route or another port", service, service is null ? "Port" : "EndpointSpec.Ports")
                    : new(RefusalKind.Conflict,
                        FormattableString.Invariant($"routes need port {port} for the proxy, and it is already in use by {owner}: ")
                        + "free the port, or give the proxy other ports with \"orch swarm update\"", null, null);
            }
        }
    }

    /// <summary>With a label for the proxies, a port in host mode may be open on other nodes. A node reports it if it is not.</summary>
    internal static IEnumerable<(string Owner, string? Service)> Holders(ClusterState state, int port)
    {
        if (state.Registry?.Spec?.Port == port)
            yield return ("the cluster's registry", null);
        var isEverywhere = string.IsNullOrEmpty(state.RouteIndex.Config.NodeLabel);
        foreach (var service in state.ServiceIndex.References.Publishing(port).Select(id => state.Services[id]))
        {
            if (ServiceEndpoints.HeldPorts(service)
                .Any(held => held.PublishedPort == port && held.Protocol == "tcp" && (isEverywhere || held.PublishMode == "ingress")))
                yield return ($"service '{service.Spec.Name}'", service.Spec.Name);
        }
    }
}
