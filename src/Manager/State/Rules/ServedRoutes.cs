using System.Text;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Rules;

/// <summary>Puts a service's routes into the form in which the proxies get them.</summary>
internal static class ServedRoutes
{
    /// <summary>A route whose secret has no users is withheld.</summary>
    internal static ServiceRoutes From(ClusterState state, RoutedService service)
    {
        var (routes, withheld) = (new List<HttpRoute>(), service.Withheld.ToList());
        foreach (var route in service.Routes)
        {
            var auth = route.BasicAuth is { } config ? config with { Users = UsersOf(state, config) } : null;
            var list = auth is { Users.Count: 0 } ? withheld : routes;
            list.Add(route with { BasicAuth = auth, Port = BackendRule.MovesPort(service) ? null : route.Port });
        }

        return service.ToTable() with { Routes = routes, Withheld = withheld };
    }

    /// <summary>The lines of the secret's htpasswd file without its comments, after the users of Traefik's labels.</summary>
    internal static IReadOnlyList<string> UsersOf(ClusterState state, BasicAuthConfig config) =>
    [
        .. config.Users,
        .. Encoding.UTF8.GetString(state.SecretData(config.Secret) ?? []).TrimStart('\ufeff').Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.IndexOf(':', StringComparison.Ordinal) > 0 && line[0] != '#'),
    ];
}
