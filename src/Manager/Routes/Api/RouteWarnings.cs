using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Routes.Api;

/// <summary>Warns the client of a change about routes that will not work as they were written.</summary>
internal static class RouteWarnings
{
    private const int MaxNames = 5;

    /// <param name="state">The state with the change.</param>
    /// <param name="services">The names of the services that the request has.</param>
    internal static IReadOnlyList<string> Find(ClusterState state, IEnumerable<string> services)
    {
        var (warnings, routes) = (new List<string>(), new List<HttpRoute>());
        foreach (var service in services.Select(state.ServiceIndex.Named).OfType<Service>())
        {
            var found = state.RouteIndex.Read(service);
            warnings.AddRange(found.Problems.Select(problem => $"WARNING: {service.Spec.Name}: {problem}"));
            routes.AddRange(found.Routes);
            if (state.RouteIndex.ByService.GetValueOrDefault(service.Id) is { } entry)
            {
                warnings.AddRange(found.Routes.Select(route => route.ForwardAuth).OfType<ForwardAuthConfig>()
                    .Where(auth => entry.FindAuthServer(auth) is null).Select(auth => auth.Service).Distinct(StringComparer.Ordinal)
                    .Select(name => $"WARNING: {entry.Name}: routes respond with 503 until exactly one service has the name {name}, "
                        + "which their forward authentication asks"));
                warnings.AddRange(found.Routes.Select(route => FindProblem(state, entry, route)).OfType<string>()
                    .Distinct(StringComparer.Ordinal).Select(problem => $"WARNING: {entry.Name}: {problem}"));
                warnings.AddRange(SharedNamePolicy.List(state, entry).Select(problem => $"WARNING: {problem}"));
                if (ServedRoutes.IsInMaintenance(state, entry) && entry.Routes.Count > 0)
                    warnings.Add(
                        $"WARNING: {entry.Name}: its routes respond with 503 until you run: orch stack maintenance off {entry.Stack}");
            }

            if (state.RouteIndex.Config.TraefikLabels && TraefikLabels.HasRouters(service.Spec)
                && RouteLabels.Effective(service.Spec, null).Routes.Count > 0)
                warnings.Add($"WARNING: {service.Spec.Name}: Traefik's labels are ignored, because the service has routes of its own");
        }

        var hosts = routes.Where(route => route.Schemes != RouteSchemes.Http && !HostNames.IsPrivate(route.Host))
            .Select(route => route.Host).Distinct(StringComparer.Ordinal)
            .Where(host => state.RouteIndex.OfHost(host).All(route => route.Certificate is null)).ToList();
        var acme = state.Swarm?.Spec.Acme;
        if (acme is null && hosts.Count > 0)
        {
            warnings.Add($"WARNING: no certificate is ordered for {List(hosts)}, because no certificate authority is named. "
                + "Name one with: orch swarm update --acme-directory letsencrypt");
        }
        else if (hosts.FindAll(host => CertificateNeed.Find(state, host)?.FindBlocker(state) is not null) is [_, ..] blocked)
        {
            warnings.Add($"WARNING: no certificate is ordered for {List(blocked)}, because that needs a DNS provider or a DNS hook. "
                + "Name one with: orch swarm update --acme-dns PROVIDER --acme-dns-env SECRET");
        }

        return warnings;
    }

    private static string? FindProblem(ClusterState state, RoutedService service, HttpRoute route)
    {
        if (route.ErrorService is { } pages && service.FindErrorService(route) is null)
            return $"the middleware errors has no effect until exactly one service on a common network defines {pages.Service}";
        return route.BasicAuth is { } users ? PasswordLines.FindProblem(ServedRoutes.UsersOf(state, users)) : null;
    }

    private static string List(List<string> hosts) =>
        string.Join(", ", hosts.Take(MaxNames)) + (hosts.Count > MaxNames ? $" and {hosts.Count - MaxNames} more" : "");
}
