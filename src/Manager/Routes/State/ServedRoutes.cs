using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Puts a service's routes into the form in which the proxies get them.</summary>
internal static class ServedRoutes
{
    /// <summary>A route is withheld if its secret has no users, or if its forward authentication has no service.</summary>
    internal static ServiceRoutes From(ClusterState state, RoutedService service)
    {
        var (routes, extended, tcp) = (new List<HttpRoute>(), new List<HttpRoute>(), new List<HttpRoute>());
        var unserved = service.Withheld.Where(IsOwn).ToLookup(route => route.IsTcp());
        var withheld = unserved[false].ToList();
        var isInMaintenance = service.IsStopped || IsInMaintenance(state, service);
        foreach (var route in service.Routes.Where(IsOwn))
        {
            var served = route with
            {
                Port = BackendRule.MovesPort(service) ? null : route.Port,
                BasicAuth = route.BasicAuth is { } users ? users with { Users = UsersOf(state, users) } : null,
                ForwardAuth = route.ForwardAuth is { } auth ? Resolve(service, auth) : null,
                ErrorService = service.FindErrorService(route),
            };
            var isWithheld = served is { BasicAuth.Users.Count: 0 } or { ForwardAuth.Service: "" };
            var isExtended = isInMaintenance || route.NeedsExtendedProxy();
            (route.IsTcp() ? tcp : isWithheld ? withheld : isExtended ? extended : routes).Add(served);
        }

        var pages = service.PageNames.Select(state.ConfigNamed).OfType<Config>()
            .ToDictionary(config => config.Spec.Name, config => StoredText.Decode(config.Spec.Data ?? []), StringComparer.Ordinal);
        return service.ToTable() with
        {
            Routes = routes, Extended = extended, Withheld = withheld, ErrorPages = pages.Count > 0 ? pages : null,
            Tcp = tcp.Count > 0 ? tcp : null, WithheldTcp = unserved.Contains(true) ? [.. unserved[true]] : null,
            IsInMaintenance = isInMaintenance,
            MaintenanceKey = service.IsStopped ? null : state.Maintenances.GetValueOrDefault(service.Stack ?? "")?.Key,
        };

        bool IsOwn(HttpRoute route) => !state.RouteIndex.IsHeldFrom(service, route);
    }

    internal static bool IsInMaintenance(ClusterState state, RoutedService service) =>
        service.Stack is { } stack && state.Maintenances.ContainsKey(stack);

    /// <summary>The lines of the secret's htpasswd file without its comments, after the users of Traefik's labels.</summary>
    internal static IReadOnlyList<string> UsersOf(ClusterState state, BasicAuthConfig config) =>
    [
        .. config.Users,
        .. StoredText.Decode(state.SecretData(config.Secret) ?? []).Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.IndexOf(':', StringComparison.Ordinal) > 0 && line[0] != '#'),
    ];

    /// <summary>The host is the name as the stack's file has it. Many servers refuse one with an underscore.</summary>
    private static ForwardAuthConfig Resolve(RoutedService service, ForwardAuthConfig auth)
    {
        if (service.AuthRoutes?.GetValueOrDefault(auth.Service) is { } route)
        {
            var server = service.AuthServers![auth.Service].Id.Value;
            return auth with { Service = server, Host = route.Host, Port = route.Port, Protocol = route.Protocol };
        }

        var prefix = $"{service.Stack}_";
        var key = auth.Service.StartsWith(prefix, StringComparison.Ordinal) ? auth.Service[prefix.Length..] : auth.Service;
        var name = key.Replace('_', '-');
        var host = auth.Port is null or 80 ? name : FormattableString.Invariant($"{name}:{auth.Port}");
        return auth with { Service = service.FindAuthServer(auth)?.Value ?? "", Host = auth.PreserveHost ? null : host };
    }
}
