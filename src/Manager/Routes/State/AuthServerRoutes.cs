using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State;

/// <summary>
/// Finds the server of a forward authentication whose address is a route of the cluster. Traefik sends such a request to itself, and the
/// proxy sends it to the route's tasks.
/// </summary>
internal static class AuthServerRoutes
{
    /// <summary>Adds the servers of the names that mean no service.</summary>
    /// <param name="index">It may still have the former routes of <paramref name="user"/>.</param>
    internal static RoutedService Resolve(RoutedService user, RouteIndex index, BTreeMap<ServiceId, Service> services)
    {
        foreach (var asked in user.Routes.Select(route => route.ForwardAuth).OfType<ForwardAuthConfig>().GroupBy(auth => auth.Service))
        {
            var owners = (index.ByHost.GetValueOrDefault(asked.Key)?.Keys ?? []).Where(id => id != user.Id)
                .Select(id => index.ByService[id]).Append(user).ToList();
            if (user.AuthServers?.ContainsKey(asked.Key) == true
                || asked.Select(auth => FindRoute(index, owners, auth)).Distinct().ToList() is not [{ } found]
                || owners.Find(owner => owner.Routes.Any(route => ReferenceEquals(route, found))) is not { } serving
                || services.GetValueOrDefault(serving.Id) is not { } server)
                continue;
            user = user with
            {
                AuthServers = With(user.AuthServers, asked.Key, server), AuthRoutes = With(user.AuthRoutes, asked.Key, found),
            };
        }

        return user;
    }

    /// <summary>Null unless the route passes every request on as it is: the proxy applies none of its options to its own request.</summary>
    private static HttpRoute? FindRoute(RouteIndex index, List<RoutedService> owners, ForwardAuthConfig auth)
    {
        var path = auth.Path?.Split('?')[0] ?? "/";
        var covering = owners.SelectMany(owner => owner.All.Where(route => !index.IsHeldFrom(owner, route)))
            .Where(route => route.Host == auth.Service && !route.IsTcp() && Covers(route, path)).ToList();
        var length = covering.Max(route => route.Path?.Length);
        return auth.Port is 80 or 443 && covering.FindAll(route => route.Path?.Length == length) is [var only] && !only.NeedsExtendedProxy()
            && only is { Redirect: null, BasicAuth: null, Allow.Count: 0, StripPrefixes.Count: 0 }
            ? only
            : null;
    }

    private static bool Covers(HttpRoute route, string path) => route.Path is not { } own || route.Match switch
    {
        PathMatch.Exact => path == own,
        PathMatch.Prefix => path.StartsWith(own, StringComparison.Ordinal),
        _ => $"{path}/".StartsWith($"{own.TrimEnd('/')}/", StringComparison.Ordinal),
    };

    private static Dictionary<string, T> With<T>(IReadOnlyDictionary<string, T>? known, string name, T value) =>
        new(known ?? Enumerable.Empty<KeyValuePair<string, T>>(), StringComparer.Ordinal) { [name] = value };
}
