using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Keeps deployers from shaping the routes of other stacks. Traefik's names of middlewares and services are the same in all stacks, and a
/// deployer chooses its aliases and host names. A route that names one of these could so get the deployer's passwords or server.
/// </summary>
/// <remarks>The stack decides, and not the author: a rollback or an admin's update writes a deployer's text under another name.</remarks>
internal static class SharedNamePolicy
{
    /// <summary>The refusals of a change after which a further route depends on a deployer of another stack.</summary>
    internal static IEnumerable<string> Check(ClusterState before, ClusterState after) =>
        (ListAll(after).ToList() is [_, ..] found ? found.Except(ListAll(before), StringComparer.Ordinal) : [])
            .Concat(ListDropped(before, after));

    /// <summary>A sentence for each name in the service's routes to which a deployer of another stack gives its meaning.</summary>
    internal static IEnumerable<string> List(ClusterState state, RoutedService user) =>
    [
        .. state.RouteIndex.ListSharedMiddlewares(user.Id).Select(name => DescribeMiddleware(state, user, name)).OfType<string>(),
        .. (user.AuthServers?.Select(server => DescribeServer(state, user, server.Key, server.Value.Id)) ?? []).OfType<string>(),
    ];

    private static IEnumerable<string> ListAll(ClusterState state) => ListUsers(state).SelectMany(user => List(state, user));

    /// <summary>Passes over the services with routes.</summary>
    private static IEnumerable<RoutedService> ListUsers(ClusterState state) =>
        state.RouteIndex.Config.TraefikLabels ? state.RouteIndex.ByService.Values : [];

    /// <summary>Nothing can refuse an automatic rollback, so a route may not begin to wait for a definition that one brings back.</summary>
    private static IEnumerable<string> ListDropped(ClusterState before, ClusterState after) => ListUsers(after).SelectMany(user =>
        from name in after.RouteIndex.ListSharedMiddlewares(user.Id)
        where !before.RouteIndex.ListSharedMiddlewares(user.Id).Contains(name) && !after.RouteIndex.Defining(name).Any()
        where !MayUse(after, user, name)
        from owner in Ownership.Find(after, Ownership.Middleware, name)
        where IsForeign(after, user, owner.Stack) && StackNames.HasServices(after, owner.Stack)
        select $"the routes of service {user.Name} name the middleware {name}, which a deployer of another stack controls in an earlier "
            + $"version of stack {owner.Stack}: define it for {user.Name} under another name");

    /// <summary>A definition that equals a trusted one changes nothing, and many stacks have the same redirect under one name.</summary>
    private static string? DescribeMiddleware(ClusterState state, RoutedService user, string name)
    {
        var definers = state.RouteIndex.Defining(name).Select(id => state.Services[id])
            .ToLookup(service => IsForeign(state, user, AuthServerNames.StackOf(service)));
        var foreign = definers[true].FirstOrDefault(service => !definers[false].Any(trusted => Find(trusted).IsSame(Find(service))));
        return foreign is null || MayUse(state, user, name)
            ? null
            : $"the routes of service {user.Name} name the middleware {name}, which a deployer of another stack controls in service "
                + $"{foreign.Spec.Name}: define it for {user.Name} under another name";

        TraefikSection Find(Service service) => TraefikLabels.MiddlewaresOf(service.Spec).First(section => section.Name == name);
    }

    /// <summary>A service's own name begins with that of its stack, so the route's author has chosen that stack.</summary>
    private static string? DescribeServer(ClusterState state, RoutedService user, string name, ServiceId id)
    {
        var server = state.Services[id];
        var isChosen = server.Spec.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
            || IsGranted(state, user, $"{UserGrants.Auth}:{server.Spec.Name}");
        if (isChosen || !IsForeign(state, user, AuthServerNames.StackOf(server)))
            return null;
        var advice = name.EndsWith(ErrorServiceConfig.NameSuffix, StringComparison.Ordinal)
            ? "serve the error pages under another name"
            : $"to trust that service, write {server.Spec.Name} in the address";
        return $"the routes of service {user.Name} ask {name}, which a deployer of another stack controls as a name of service "
            + $"{server.Spec.Name}: {advice}";
    }

    /// <summary>Whether the stack has a deployer who may not change the routes of the service.</summary>
    private static bool IsForeign(ClusterState state, RoutedService user, string? stack) =>
        stack is not null && StackNames.ListDeployers(state, stack).Any(deployer => !deployer.HasStack(user.Stack ?? ""));

    private static bool MayUse(ClusterState state, RoutedService user, string middleware) =>
        IsGranted(state, user, $"{UserGrants.Middleware}:{middleware}") || IsGranted(state, user, UserGrants.Traefik);

    private static bool IsGranted(ClusterState state, RoutedService user, string grant) => user.Stack is { } stack
        && StackNames.ListDeployers(state, stack).Any(deployer => UserGrants.Allow(deployer, grant));
}
