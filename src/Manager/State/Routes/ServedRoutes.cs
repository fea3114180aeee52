using System.Text;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Routes;

/// <summary>Puts a service's routes into the form in which the proxies get them.</summary>
internal static class ServedRoutes
{
    /// <summary>A route is withheld if its secret has no users, or if its forward authentication has no service.</summary>
    internal static ServiceRoutes From(ClusterState state, RoutedService service)
    {
        var (routes, extended, withheld) = (new List<HttpRoute>(), new List<HttpRoute>(), service.Withheld.Where(IsOwn).ToList());
        var isInMaintenance = service.IsStopped || IsInMaintenance(state, service);
        foreach (var route in service.Routes.Where(IsOwn))
        {
            var served = route with
            {
                Port = BackendRule.MovesPort(service) ? null : route.Port,
                BasicAuth = route.BasicAuth is { } users ? users with { Users = UsersOf(state, users) } : null,
                ForwardAuth = route.ForwardAuth is { } auth ? auth with { Service = service.FindAuthServer(auth)?.Value ?? "" } : null,
            };
            var isWithheld = served is { BasicAuth.Users.Count: 0 } or { ForwardAuth.Service: "" };
            var isExtended = isInMaintenance || route.NeedsExtendedProxy();
            (isWithheld ? withheld : isExtended ? extended : routes).Add(served);

            // An older proxy ignores conditions, so it would withhold all requests of the path.
            if (!isWithheld && isExtended && (isInMaintenance || route.Conditions.Count == 0 || IsProtected(route)))
                withheld.Add(EffectiveRoutes.Withhold(route));
        }

        return service.ToTable() with { Routes = routes, Extended = extended, Withheld = withheld, IsInMaintenance = isInMaintenance };

        bool IsOwn(HttpRoute route) => !state.RouteIndex.IsHeldFrom(service, route);
    }

    internal static bool IsInMaintenance(ClusterState state, RoutedService service) =>
        service.Stack is { } stack && state.Maintenances.ContainsKey(stack);

    /// <summary>The lines of the secret's htpasswd file without its comments, after the users of Traefik's labels.</summary>
    internal static IReadOnlyList<string> UsersOf(ClusterState state, BasicAuthConfig config) =>
    [
        .. config.Users,
        .. Encoding.UTF8.GetString(state.SecretData(config.Secret) ?? []).TrimStart('\ufeff').Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.IndexOf(':', StringComparison.Ordinal) > 0 && line[0] != '#'),
    ];

    private static bool IsProtected(HttpRoute route) =>
        route is not { ForwardAuth: null, BasicAuth: null, Redirect: null, Allow.Count: 0, RedirectRules.Count: 0 };
}
