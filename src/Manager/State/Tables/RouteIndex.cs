using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// The index of all routes. It follows the services, the proxies' settings and the registry's route. An entry keeps its instance while its
/// content stays the same, so <c>ChangesSince</c> lists only the services and host names whose routes have changed.
/// </summary>
internal sealed record RouteIndex
{
    internal static RouteIndex Empty { get; } = new();

    /// <summary>The swarm's settings, or the defaults.</summary>
    internal ProxyConfig Config { get; private init; } = new();

    internal BTreeMap<ServiceId, RoutedService> ByService { get; private init; } = BTreeMap<ServiceId, RoutedService>.Empty;

    /// <summary>Each host name's routes by their service, with the withheld ones. A wildcard is listed as it is written.</summary>
    internal BTreeMap<string, BTreeMap<ServiceId, IReadOnlyList<HttpRoute>>> ByHost { get; private init; } =
        BTreeMap<string, BTreeMap<ServiceId, IReadOnlyList<HttpRoute>>>.Empty;

    private BTreeMap<ServiceIndex.NameKey, bool> ByClaim { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    private BTreeMap<ServiceIndex.NameKey, bool> BySecret { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    /// <summary>Empty unless Traefik's labels are read.</summary>
    private MiddlewareIndex Middlewares { get; init; } = MiddlewareIndex.Empty;

    internal bool IsEmpty => ByService.Count == 0;

    /// <summary>The TCP ports that the proxies hold; none without routes.</summary>
    internal IReadOnlyList<int> ReservedPorts => IsEmpty ? [] : Config.ListPorts();

    /// <summary>The routes of a host name, in the order of their services' ids.</summary>
    internal IEnumerable<HttpRoute> OfHost(string host) => ByHost.GetValueOrDefault(host)?.Values.SelectMany(routes => routes) ?? [];

    /// <summary>Whether a route leads to the service's tasks.</summary>
    internal bool Forwards(ServiceId service) => ByService.GetValueOrDefault(service)?.Forwards ?? false;

    /// <summary>The services that have a route with the same host and path as this one.</summary>
    internal IEnumerable<RoutedService> Claiming(HttpRoute route) => Under(ByClaim, Claim(route));

    /// <summary>The services whose routes name this secret.</summary>
    internal IEnumerable<RoutedService> UsingSecret(string name) => Under(BySecret, name);

    /// <summary>The services that define one of Traefik's middlewares.</summary>
    internal IEnumerable<ServiceId> Defining(string middleware) => Middlewares.Defining(middleware);

    /// <summary>The routes in a service's spec, with the middlewares of other services. A service that is being removed has none.</summary>
    internal EffectiveRoutes Read(Service? service) => service is { PendingDelete: false }
        ? RouteLabels.Effective(service.Spec, Config, Config.TraefikLabels ? Middlewares.Find : null)
        : EffectiveRoutes.None;

    internal RouteIndex With(EntryChange<ServiceId, Service> change)
    {
        if (ReferenceEquals(change.Before?.Spec, change.After?.Spec) && change.Before?.PendingDelete == change.After?.PendingDelete)
            return this;
        if (!Config.TraefikLabels)
            return WithService(change.Key, change.After);
        var middlewares = Middlewares.WithDefinitions(change.Key, change.Before, change.After, out var changed);
        var index = (changed.Count == 0 ? this : this with { Middlewares = middlewares }).WithService(change.Key, change.After);
        return changed.SelectMany(index.Middlewares.UsersOf).DistinctBy(user => user.Id)
            .Aggregate(index, (rest, user) => rest.WithService(user.Id, user));
    }

    internal RouteIndex With(RegistrySpec? registry) => With(RoutedService.RegistryId, RoutedService.From(registry));

    /// <summary>Passes over all services when Traefik's labels are switched on or off.</summary>
    internal RouteIndex With(ProxyConfig? config, BTreeMap<ServiceId, Service> services)
    {
        if (ReferenceEquals(config ??= Empty.Config, Config))
            return this;
        if (config.TraefikLabels == Config.TraefikLabels)
            return this with { Config = config };
        var middlewares = (config.TraefikLabels ? services.Values : [])
            .Aggregate(MiddlewareIndex.Empty, (rest, service) => rest.WithDefinitions(service.Id, null, service, out _));
        return services.Values.Aggregate(
            this with { Config = config, Middlewares = middlewares }, (index, service) => index.WithService(service.Id, service));
    }

    private RouteIndex WithService(ServiceId id, Service? service)
    {
        var found = Read(service);
        var middlewares = Middlewares.WithUses(id, service, found.SharedMiddlewares);
        return (ReferenceEquals(middlewares, Middlewares) ? this : this with { Middlewares = middlewares })
            .With(id, RoutedService.From(service, found));
    }

    /// <summary>A route for exactly one path takes nothing from the route for the paths below it, so the two claims differ.</summary>
    private static string Claim(HttpRoute route) => route is { Match: PathMatch.Exact, Path: { } path }
        ? $"{route.Host} ={path}"
        : $"{route.Host} {route.Path?.TrimEnd('/')}";

    private IEnumerable<RoutedService> Under(BTreeMap<ServiceIndex.NameKey, bool> map, string name) =>
        map.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => ByService[entry.Key.Service]);

    private RouteIndex With(ServiceId id, RoutedService? after)
    {
        var before = ByService.GetValueOrDefault(id);
        if (before is null ? after is null : after is not null && before.HasSameContent(after))
            return this;
        var (byHost, batch) = (ByHost, new EditBatch());
        var hosts = (after?.All ?? []).ToLookup(route => route.Host, StringComparer.Ordinal);
        foreach (var host in (before?.All ?? []).Select(route => route.Host).Union(hosts.Select(h => h.Key), StringComparer.Ordinal))
        {
            var services = (byHost.GetValueOrDefault(host) ?? BTreeMap<ServiceId, IReadOnlyList<HttpRoute>>.Empty)
                .SetOrRemove(id, hosts.Contains(host) ? hosts[host].ToList() : null);
            byHost = byHost.SetOrRemove(host, services.Count == 0 ? null : services, batch);
        }

        return this with
        {
            ByService = ByService.SetOrRemove(id, after),
            ByHost = byHost,
            ByClaim = Edit(ByClaim, route => [Claim(route)]),
            BySecret = Edit(BySecret, RoutedService.SecretsOf),
        };

        BTreeMap<ServiceIndex.NameKey, bool> Edit(BTreeMap<ServiceIndex.NameKey, bool> map, Func<HttpRoute, IEnumerable<string>> names)
        {
            map = (before?.All ?? []).SelectMany(names).Aggregate(map, (rest, name) => rest.Remove(new(name, id), batch));
            return (after?.All ?? []).SelectMany(names).Aggregate(map, (rest, name) => rest.SetItem(new(name, id), true, batch));
        }
    }
}
