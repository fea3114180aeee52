using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Proxy.Routing;

/// <summary>All routes by host. Requests read it without a lock, and one caller at a time changes it.</summary>
internal sealed class RouteTable
{
    private readonly ConcurrentDictionary<string, HostRoutes> hosts = new(StringComparer.Ordinal);
    private readonly Dictionary<ServiceId, ServedRoute[]> services = [];

    internal TcpRouteTable Tcp { get; } = new();

    /// <summary>Every status reads it, and <c>SelectMany</c> would allocate for each service.</summary>
    internal IEnumerable<ServedRoute> All
    {
        get
        {
            foreach (var routes in services.Values)
            {
                foreach (var route in routes)
                    yield return route;
            }
        }
    }

    internal bool Has(ServiceId service) => services.ContainsKey(service);

    /// <summary>Whether the name has routes of its own, or those of its wildcard.</summary>
    internal bool Serves(string host) =>
        hosts.ContainsKey(host) || (HostNames.WildcardFor(host) is { } wildcard && hosts.ContainsKey(wildcard));

    /// <summary>Whether one route with raw paths gets all requests of the host, so that no spelling of a path avoids anything.</summary>
    internal bool TakesAnyPath(string host) =>
        (hosts.GetValueOrDefault(host) ?? hosts.GetValueOrDefault(HostNames.WildcardFor(host) ?? host)
            ?? hosts.GetValueOrDefault(HostNames.Any))
            ?.Only is { Spec: { RawPath: true, ForwardAuth: null, RedirectRules.Count: 0 } };

    /// <summary>Looks among the routes of the host, then of its wildcard, then of all hosts.</summary>
    /// <param name="guards">As in <see cref="HostRoutes.Find"/>.</param>
    internal ServedRoute? Find(string host, RequestTarget target, RouteSchemes scheme, HttpRequest request, List<ServedRoute> guards)
    {
        return FindAt(host) ?? FindAt(HostNames.WildcardFor(host)) ?? FindAt(HostNames.Any);

        ServedRoute? FindAt(string? name) =>
            name is not null && hosts.TryGetValue(name, out var routes) ? routes.Find(target, scheme, request, guards) : null;
    }

    /// <summary>The TCP route of a handshake. On the HTTPS port, a name's own routes of either kind come before its wildcard's.</summary>
    internal ServedRoute? FindTcp(string serverName, int port, ProxySettings settings)
    {
        if (Tcp.IsEmpty || IsHttps(serverName))
            return null;
        return Tcp.Find(serverName, port, settings.Config)
            ?? (HostNames.WildcardFor(serverName) is { } wildcard && !IsHttps(wildcard) ? Tcp.Find(wildcard, port, settings.Config) : null);

        bool IsHttps(string host) => port == settings.HttpsPort && hosts.GetValueOrDefault(host)?.HasTls == true;
    }

    /// <summary>The routes of a host change in one step, so a path that moves to another service is never without its route.</summary>
    /// <param name="changes">At most one for each service.</param>
    /// <returns>Whether a TCP route was replaced or removed.</returns>
    internal bool Apply(IEnumerable<ServiceRoutes> changes, Func<ServiceId, BackendBalancer> findBalancer)
    {
        var (removed, added) = (new HashSet<ServedRoute>(), new List<ServedRoute>());
        foreach (var change in changes)
        {
            var before = services.Remove(change.ServiceId, out var known) ? known : [];
            removed.UnionWith(before);
            if (!change.IsRemoval())
                added.AddRange(services[change.ServiceId] = Compile(change, before, findBalancer(change.ServiceId)));
        }

        var removedTcp = removed.Where(route => route.Spec.IsTcp()).ToHashSet();
        Tcp.Change(removedTcp, added.FindAll(route => route.Spec.IsTcp()));
        var addedByHost = added.Where(route => !route.Spec.IsTcp()).ToLookup(route => route.Spec.Host, StringComparer.Ordinal);
        foreach (var host in added.Concat(removed).Select(route => route.Spec.Host).Distinct(StringComparer.Ordinal))
        {
            if (HostRoutes.Change(hosts.GetValueOrDefault(host), removed, addedByHost[host]) is { } routes)
                hosts[host] = routes;
            else
                hosts.TryRemove(host, out _);
        }

        return removedTcp.Count > 0;
    }

    /// <summary>A host and path keep their counters.</summary>
    private static ServedRoute[] Compile(ServiceRoutes service, ServedRoute[] before, BackendBalancer balancer)
    {
        balancer.ServiceName = service.ServiceName;
        (balancer.CountsRequests, balancer.ScalesToZero) = (service.CountsRequests, service.ScalesToZero);
        var counters = new Dictionary<string, RouteCounters>(StringComparer.Ordinal);
        foreach (var route in before)
            counters[route.ToString()] = route.Counters;
        var (patterns, position) = (new Dictionary<string, Regex>(StringComparer.Ordinal), 0);
        var identity = FindIdentityHeaders(service.Extended);
        var claims = service.Extended.Select(RouteClaim.From).ToHashSet();
        return
        [
            .. service.Routes.Concat(service.Extended).Concat(service.Tcp ?? []).Select(spec => Make(spec, false)),
            .. service.Withheld.Where(spec => !claims.Contains(RouteClaim.From(spec))).Select(spec => Make(spec, true)),
            .. (service.WithheldTcp ?? []).Select(spec => Make(spec, true)),
        ];

        ServedRoute Make(HttpRoute spec, bool isWithheld)
        {
            if (!counters.TryGetValue(spec.Host + spec.PathOrPort(), out var kept))
                counters[spec.Host + spec.PathOrPort()] = kept = new();
            return new(spec, balancer, kept, isWithheld, CompileOnce)
            {
                Position = position++, IsInMaintenance = service.IsInMaintenance, Identity = identity,
                MaintenanceKey = service.MaintenanceKey, ErrorPage = service.ErrorPages?.GetValueOrDefault(spec.ErrorPage ?? ""),
            };
        }

        Regex CompileOnce(string pattern) => patterns.TryGetValue(pattern, out var known) ? known
            : patterns[pattern] = RoutePatterns.Compile(pattern);
    }

    /// <summary>A client's own credentials are not among them: the server needs them, and so may a route without authentication.</summary>
    private static HeaderNameSet? FindIdentityHeaders(IEnumerable<HttpRoute> routes) =>
        routes.SelectMany(route => route.ForwardAuth?.Headers ?? [])
            .Where(name => name.ToLowerInvariant() is not ("authorization" or "cookie"))
            .ToList() is [_, ..] names
            ? new(names)
            : null;
}
