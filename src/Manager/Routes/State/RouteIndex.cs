using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Routes.State;

/// <summary>
/// The index of all routes. It follows the services, the proxies' settings, the managers and the registry's route. An entry keeps
/// its instance while its content stays the same, so <c>ChangesSince</c> lists only the services and host names whose routes have changed.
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

    private BTreeMap<ServiceIndex.NameKey, bool> ByConfig { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    /// <summary>The services by the names in their routes' forward authentication.</summary>
    private BTreeMap<ServiceIndex.NameKey, bool> ByAuthName { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    /// <summary>The same by the ids of the services that these names mean.</summary>
    private BTreeMap<ServiceIndex.NameKey, bool> ByAuthServer { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    /// <summary>The host names below each wildcard. See <see cref="WildcardKey"/>.</summary>
    private BTreeMap<string, bool> ByWildcard { get; init; } = BTreeMap<string, bool>.Empty;

    /// <summary>The number of TCP routes with each <see cref="HttpRoute.Published"/>. Those without one count under zero.</summary>
    private BTreeMap<int, int> ByPublished { get; init; } = BTreeMap<int, int>.Empty;

    /// <summary>Empty unless Traefik's labels are read.</summary>
    private MiddlewareIndex Middlewares { get; init; } = MiddlewareIndex.Empty;

    private TraefikSupport Support { get; init; } = TraefikSupport.Full;

    private IReadOnlyList<RouteBackend> DashboardBackends { get; init; } = [];

    internal bool IsEmpty => ByService.Count == 0;

    /// <summary>The TCP ports that the proxies hold; none without routes.</summary>
    internal IReadOnlyList<int> ReservedPorts => IsEmpty ? [] : [.. Config.ListPorts(), .. TcpPorts];

    internal bool HasTcpRoutes => ByPublished.Count > 0;

    /// <summary>The ports that the proxies hold only for TCP routes.</summary>
    internal IEnumerable<int> TcpPorts => ByPublished.Keys.Except([0, .. Config.ListPorts()]);

    internal bool IsPublished(int port) => ByPublished.ContainsKey(port);

    /// <summary>The routes of a host name, in the order of their services' ids.</summary>
    internal IEnumerable<HttpRoute> OfHost(string host) => ByHost.GetValueOrDefault(host)?.Values.SelectMany(routes => routes) ?? [];

    /// <summary>Whether a route leads to the service's tasks.</summary>
    internal bool Forwards(ServiceId service) => ByService.GetValueOrDefault(service)?.Forwards ?? false;

    /// <summary>The services that have a route with the same host and path as this one.</summary>
    internal IEnumerable<RoutedService> Claiming(HttpRoute route) => Under(ByClaim, Claim(route));

    /// <summary>Whether the route's requests still go to a pruned service, whose successor this one is.</summary>
    internal bool IsHeldFrom(RoutedService service, HttpRoute route) => !service.IsPruned && Claiming(route).Any(other => other.IsPruned);

    /// <summary>The services whose routes name this secret.</summary>
    internal IEnumerable<RoutedService> UsingSecret(string name) => Under(BySecret, name);

    internal IEnumerable<RoutedService> UsingConfig(string name) => Under(ByConfig, name);

    /// <summary>The host names with routes that a wildcard matches.</summary>
    internal IEnumerable<string> Below(string wildcard) => KeysFrom($"{wildcard} ").Select(key => key[(wildcard.Length + 2)..]);

    /// <summary>Whether the route of a name below the wildcard asks for the wildcard's certificate.</summary>
    internal bool IsRequested(string wildcard) => KeysFrom($"{wildcard} !").Any();

    /// <summary>The services that define one of Traefik's middlewares.</summary>
    internal IEnumerable<ServiceId> Defining(string middleware) => Middlewares.Defining(middleware);

    /// <summary>The services whose routers name a middleware that they do not define.</summary>
    internal IEnumerable<ServiceId> UsingMiddleware(string name) => Middlewares.UsersOf(name).Select(service => service.Id);

    /// <summary>The middlewares that the service's routers name, and that it does not define.</summary>
    internal IReadOnlyList<string> ListSharedMiddlewares(ServiceId service) => Middlewares.UsedBy(service);

    /// <summary>The routes in a service's spec, with the middlewares of other services. A service that is being removed has none.</summary>
    internal EffectiveRoutes Read(Service? service) => service is { PendingDelete: false }
        ? RouteLabels.Effective(service.Spec, Config, Config.TraefikLabels ? Middlewares.Find : null, Support)
        : EffectiveRoutes.None;

    /// <param name="services">All services, with the change.</param>
    internal RouteIndex With(EntryChange<ServiceId, Service> change, BTreeMap<ServiceId, Service> services)
    {
        if (ReferenceEquals(change.Before?.Spec, change.After?.Spec) && change.Before?.PendingDelete == change.After?.PendingDelete
            && (change.Before?.IsPruned, change.Before?.IsStopped) == (change.After?.IsPruned, change.After?.IsStopped))
            return this;
        IReadOnlyList<string> changed = [];
        var middlewares = Config.TraefikLabels ? Middlewares.WithDefinitions(change.Key, change.Before, change.After, out changed) : null;
        var index = (changed.Count == 0 ? this : this with { Middlewares = middlewares! }).WithService(change.Key, services);
        if (changed.Count == 0 && ByAuthName.Count == 0)
            return index;
        var authUsers = HasSameNames(change) ? [] : AuthServerNames.List(change.Before).Union(AuthServerNames.List(change.After))
            .SelectMany(name => index.Under(index.ByAuthName, name)).Select(user => user.Id);
        return changed.SelectMany(index.Middlewares.UsersOf).Select(user => user.Id).Union(authUsers)
            .Aggregate(index, (rest, user) => rest.WithService(user, services));
    }

    internal RouteIndex With(RegistrySpec? registry) => With(RoutedService.RegistryId, RoutedService.From(registry));

    /// <summary>Passes over all services when Traefik's labels are switched on or off, or get other options.</summary>
    internal RouteIndex With(ProxyConfig? config, BTreeMap<ServiceId, Service> services)
    {
        if (ReferenceEquals(config ??= Empty.Config, Config))
            return this;
        if (config.TraefikLabels == Config.TraefikLabels && ReferenceEquals(config.Traefik, Config.Traefik))
            return (this with { Config = config }).WithDashboard();
        var middlewares = (config.TraefikLabels ? services.Values : [])
            .Aggregate(MiddlewareIndex.Empty, (rest, service) => rest.WithDefinitions(service.Id, null, service, out _));
        return (this with { Config = config, Middlewares = middlewares }).WithDashboard().WithAll(services);
    }

    internal RouteIndex With(NodeIndex nodes, BTreeMap<ServiceId, Service> services)
    {
        var support = nodes.Outdated.Count == 0 ? TraefikSupport.Full : TraefikReplay.FindSupport(nodes);
        var backends = DashboardRoute.ListBackends(nodes.Managers.Values);
        var index = backends.SequenceEqual(DashboardBackends) ? this : (this with { DashboardBackends = backends }).WithDashboard();
        return support == Support ? index : (index with { Support = support }).WithAll(services);
    }

    private RouteIndex WithDashboard() => With(DashboardRoute.Id, DashboardRoute.Build(Config.Dashboard, DashboardBackends));

    private static bool HasSameNames(EntryChange<ServiceId, Service> change) =>
        change is { Before: { } before, After: { } after } && AuthServerNames.HaveSameNames(before, after);

    private RouteIndex WithAll(BTreeMap<ServiceId, Service> services) =>
        services.Keys.Aggregate(this, (index, id) => index.WithService(id, services));

    private RouteIndex WithService(ServiceId id, BTreeMap<ServiceId, Service> services)
    {
        var (service, before) = (services.GetValueOrDefault(id), ByService.GetValueOrDefault(id));
        var found = Read(service);
        var middlewares = Middlewares.WithUses(id, service, found.SharedMiddlewares);
        var after = RoutedService.From(service, found, IsAuthServer(id));
        if (after is not null && AuthServerNames.Resolve(service!, found, services, Support) is { } servers)
            after = after with { AuthServers = servers };
        if (after is not null && found.IsFromTraefik && Support >= TraefikSupport.Pages)
            after = AuthServerRoutes.Resolve(after, this, services);
        var index = (ReferenceEquals(middlewares, Middlewares) ? this : this with { Middlewares = middlewares }).With(id, after);

        // The proxies need the backends of a service as long as some route's forward authentication asks that service.
        foreach (var server in (before?.AuthServerIds ?? []).Union(after?.AuthServerIds ?? []))
        {
            if (services.ContainsKey(server)
                && index.IsAuthServer(server) != (index.ByService.GetValueOrDefault(server)?.Authenticates == true))
                index = index.WithService(server, services);
        }

        var hasChanged = index.ByAuthName.Count > 0 && !ReferenceEquals(before, index.ByService.GetValueOrDefault(id));
        return hasChanged ? index.WithAskingServices([.. before?.All ?? [], .. after?.All ?? []], services) : index;
    }

    /// <summary>Follows the services whose forward authentication names a host of these routes.</summary>
    private RouteIndex WithAskingServices(List<HttpRoute> routes, BTreeMap<ServiceId, Service> services) =>
        routes.SelectMany(route => Under(ByAuthName, route.Host)).Select(user => user.Id).Distinct()
            .Aggregate(this, (index, user) => index.WithService(user, services));

    private bool IsAuthServer(ServiceId id) => ByAuthServer.Count > 0 && Under(ByAuthServer, id.Value).Any();

    /// <summary>The names that ask for the wildcard's certificate come first.</summary>
    private static string WildcardKey(string host, bool isRequested) => $"{HostNames.WildcardFor(host)} {(isRequested ? '!' : '=')}{host}";

    private IEnumerable<string> KeysFrom(string prefix) =>
        ByWildcard.From(prefix).Select(entry => entry.Key).TakeWhile(key => key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>A route for exactly one path takes nothing from the route for the paths below it, so the two claims differ.</summary>
    private static string Claim(HttpRoute route) =>
        (route is { Match: PathMatch.Exact, Path: { } path } ? $"{route.Host} ={path}" : $"{route.Host} {route.PathOrPort()?.TrimEnd('/')}")
        + RouteClaim.From(route).Conditions;

    private IEnumerable<RoutedService> Under(BTreeMap<ServiceIndex.NameKey, bool> map, string name) =>
        map.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => ByService[entry.Key.Service]);

    private RouteIndex With(ServiceId id, RoutedService? after)
    {
        var before = ByService.GetValueOrDefault(id);
        if (before is null ? after is null : after is not null && before.HasSameContent(after))
            return this;
        var (byHost, byWildcard, batch) = (ByHost, ByWildcard, new EditBatch());
        var hosts = (after?.All ?? []).ToLookup(route => route.Host, StringComparer.Ordinal);
        foreach (var host in (before?.All ?? []).Select(route => route.Host).Union(hosts.Select(h => h.Key), StringComparer.Ordinal))
        {
            var services = (byHost.GetValueOrDefault(host) ?? BTreeMap<ServiceId, IReadOnlyList<HttpRoute>>.Empty)
                .SetOrRemove(id, hosts.Contains(host) ? hosts[host].ToList() : null);
            byHost = byHost.SetOrRemove(host, services.Count == 0 ? null : services, batch);
            if (host is [] or ['*', ..] || HostNames.IsPrivate(host))
                continue;
            byWildcard = byWildcard.Remove(WildcardKey(host, true), batch).Remove(WildcardKey(host, false), batch);
            var isRequested = services.Values.Any(routes => routes.Any(route => route.Challenge == ChallengeChoice.Wildcard));
            byWildcard = services.Count == 0 ? byWildcard : byWildcard.SetItem(WildcardKey(host, isRequested), true, batch);
        }

        return this with
        {
            ByService = ByService.SetOrRemove(id, after),
            ByHost = byHost,
            ByWildcard = byWildcard,
            ByPublished = Count(Count(ByPublished, before, -1), after, 1),
            ByClaim = Edit(ByClaim, service => service.All.Select(Claim)),
            BySecret = Edit(BySecret, service => service.All.SelectMany(RoutedService.SecretsOf)),
            ByConfig = Edit(ByConfig, service => service.PageNames),
            ByAuthName = Edit(ByAuthName, service => service.AuthNames),
            ByAuthServer = Edit(ByAuthServer, service => service.AuthServerIds.Select(server => server.Value)),
        };

        BTreeMap<int, int> Count(BTreeMap<int, int> map, RoutedService? service, int sign) => (service?.All ?? [])
            .Where(route => route.IsTcp()).Aggregate(map, (rest, route) => rest.AddCount(route.Published ?? 0, sign, batch));

        BTreeMap<ServiceIndex.NameKey, bool> Edit(BTreeMap<ServiceIndex.NameKey, bool> map, Func<RoutedService, IEnumerable<string>> names)
        {
            map = (before is null ? [] : names(before)).Aggregate(map, (rest, name) => rest.Remove(new(name, id), batch));
            return (after is null ? [] : names(after)).Aggregate(map, (rest, name) => rest.SetItem(new(name, id), true, batch));
        }
    }
}
