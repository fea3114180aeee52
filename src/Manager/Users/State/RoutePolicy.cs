using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides which routes a deployer may have. A host name belongs to the stacks that use it first, with all of its paths: a longer path
/// would take their requests and cookies.
/// </summary>
internal static class RoutePolicy
{
    private const string Where = "Orch.Routes";

    /// <param name="kept">The routes of the service's other version. What both versions have needs no grant.</param>
    internal static IEnumerable<Problem> Check(DeployerScope scope, ClusterState after, Service service, KeptRoutes kept)
    {
        var found = after.RouteIndex.Read(service);
        List<string?> refusals = [];
        foreach (var route in found.Routes.Concat(found.Withheld))
        {
            var isHeld = scope.State.RouteIndex.Claiming(route).Any(holder => scope.OwnsService(holder.Id));
            if (!isHeld && Describe(scope, route) is { } subject)
                refusals.Add(UserGrants.Refuse(scope.User, subject, $"{UserGrants.Route}:{route.Host}"));
            if (route.Published is { } port && NeedsGrant(scope, port))
                refusals.Add(UserGrants.Refuse(scope.User, $"port {port}, which the hosts may use,", $"{UserGrants.Port}:{port}"));
            refusals.AddRange(kept.ListOtherSecrets(route).Select(name => ServicePolicy.RefuseUse(scope, after.SecretNamed(name))));
            if (kept.FindOtherPage(route) is { } page)
                refusals.Add(ServicePolicy.RefuseUse(scope, after.ConfigNamed(page)));
        }

        // The proxy sends the server requests for any of its paths and ports, and passes their responses on.
        var entry = after.RouteIndex.ByService.GetValueOrDefault(service.Id);
        foreach (var name in AuthServerNames.ListUsedBy(found.Routes.Where(kept.HasOtherServers)))
        {
            var server = entry?.AuthServers?.GetValueOrDefault(name) is { } known ? after.Services[known.Id].Spec : null;
            if (!(server is null ? scope.OwnsName(name) : scope.User.Owns(server.Labels)))
                refusals.Add(RefuseServer(scope, server?.Name ?? name));
        }

        refusals.AddRange(found.SharedMiddlewares.Except(kept.Routes.SharedMiddlewares).Select(name => RefuseMiddleware(scope, name)));
        refusals.AddRange(found.FileMiddlewares.Except(kept.Routes.FileMiddlewares)
            .Select(name => UserGrants.Refuse(scope.User, $"the middleware {name} of the cluster", $"{UserGrants.Middleware}:{name}")));
        if (!after.RouteIndex.Config.TraefikLabels && TraefikLabels.AreUsedBy(service.Spec) && !kept.HasLabelsOf(service.Spec))
            refusals.Add(UserGrants.Refuse(scope.User, "a label for Traefik, which can claim any host,", UserGrants.Traefik));
        return refusals.OfType<string>().Distinct(StringComparer.Ordinal).Select(refusal => new Problem(Where, refusal));
    }

    /// <summary>
    /// A middleware may hold password hashes, or a header with a token that the proxy would send to the deployer's task. One that another
    /// stack has dropped stays that stack's, because a rollback can bring it back.
    /// </summary>
    internal static string? RefuseMiddleware(DeployerScope scope, string name)
    {
        var defining = scope.State.RouteIndex.Defining(name).ToList();
        var isForeign = defining.Count > 0
            ? !defining.TrueForAll(scope.OwnsService)
            : Ownership.Find(scope.State, Ownership.Middleware, name).Exists(owner =>
                !scope.User.HasStack(owner.Stack) && (owner.Stack == "" || StackNames.HasServices(scope.State, owner.Stack)));
        var grant = scope.IsInApply ? UserGrants.Traefik : $"{UserGrants.Middleware}:{name}";
        return !isForeign || UserGrants.Allow(scope.User, UserGrants.Traefik) ? null
            : UserGrants.Refuse(scope.User, $"the middleware {name} of another stack", grant);
    }

    /// <summary>A service that defines a middleware changes the routes of all services that use one of that name.</summary>
    internal static IEnumerable<Problem> CheckOthers(DeployerScope scope, ClusterState after) =>
        from change in after.RouteIndex.ByService.ChangesSince(scope.State.RouteIndex.ByService)
        where scope.State.Services.ContainsKey(change.Key) && !scope.OwnsService(change.Key) && ChangesRoutes(change.Before, change.After)
        select new Problem(Where, $"user {scope.User.Name} may not change the routes of service {(change.Before ?? change.After)!.Name}");

    /// <summary>A removal can give a name another meaning, although the spec that has the name stays as it is.</summary>
    internal static IEnumerable<Problem> CheckSharedNames(DeployerScope scope, ClusterState after) =>
        scope.IsInApply ? [] : ServicePolicy.At(Where, SharedNamePolicy.Check(scope.State, after));

    /// <summary>A service that only becomes a server of forward authentication, or ceases to be one, keeps its routes.</summary>
    private static bool ChangesRoutes(RoutedService? before, RoutedService? after) => before is null || after is null
        ? (before ?? after)!.All.Any()
        : !before.HasSameContent(after with { Authenticates = before.Authenticates });

    /// <summary>Any stack may share a port that the proxies already hold, because the host name chooses the service.</summary>
    private static bool NeedsGrant(DeployerScope scope, int port) => ServicePolicy.IsHostPort(port)
        && !scope.State.RouteIndex.IsPublished(port) && !scope.State.RouteIndex.Config.ListPorts().Contains(port);

    private static string? RefuseServer(DeployerScope scope, string name) =>
        UserGrants.Refuse(
            scope.User, $"forward authentication by {name}, which is not a service of the user,", $"{UserGrants.Auth}:{name}");

    /// <summary>The subject of the refusal; null if the host is free.</summary>
    private static string? Describe(DeployerScope scope, HttpRoute route)
    {
        if (route.Host.Contains('*', StringComparison.Ordinal) || AddressText.TryRead(route.Host, out _))
            return $"the route {route.Host}, which is not for one host name,";
        string[] hosts = route.Host.Split('.', 2) is [_, var parent] ? [route.Host, $"*.{parent}"] : [route.Host];
        return hosts.SelectMany(host => scope.State.RouteIndex.ByHost.GetValueOrDefault(host)?.Keys ?? []).All(scope.OwnsService)
            ? null
            : $"the host {route.Host} is used outside of the user's stacks, and";
    }
}
