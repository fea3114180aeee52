using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Routes.Traefik;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Users;

/// <summary>
/// Keeps deployers from shaping the routes of other stacks. Traefik's names of middlewares and services are the same in all stacks, and a
/// deployer chooses its aliases and host names. A route that names one of these could so get the deployer's passwords or server.
/// </summary>
internal static class SharedNamePolicy
{
    /// <summary>The refusals of a change after which a further route depends on a deployer of another stack.</summary>
    internal static IEnumerable<string> Check(ClusterState before, ClusterState after) =>
        ListAll(after).ToList() is [_, ..] found ? found.Except(ListAll(before), StringComparer.Ordinal) : [];

    /// <summary>A sentence for each name in the service's routes to which a deployer of another stack gives its meaning.</summary>
    internal static IEnumerable<string> List(ClusterState state, RoutedService user) =>
    [
        .. state.RouteIndex.ListSharedMiddlewares(user.Id).Select(name => DescribeMiddleware(state, user, name)).OfType<string>(),
        .. (user.AuthServers?.Select(server => DescribeServer(state, user, server.Key, server.Value.Id)) ?? []).OfType<string>(),
    ];

    /// <summary>Passes over the services with routes. Only a service's history names the author of a definition.</summary>
    private static IEnumerable<string> ListAll(ClusterState state) =>
        state.RouteIndex.Config.TraefikLabels ? state.RouteIndex.ByService.Values.SelectMany(user => List(state, user)) : [];

    /// <summary>A definition that equals a trusted one changes nothing, and many stacks have the same redirect under one name.</summary>
    private static string? DescribeMiddleware(ClusterState state, RoutedService user, string name)
    {
        var definers = state.RouteIndex.Defining(name).Select(id => state.Services[id])
            .ToLookup(service => IsForeign(state, user, service, spec => IsSame(spec, service.Spec)));
        var foreign = definers[true].FirstOrDefault(service => !definers[false].Any(trusted => IsSame(trusted.Spec, service.Spec)));
        return foreign is null || IsGranted(state, user, $"{UserGrants.Middleware}:{name}") || IsGranted(state, user, UserGrants.Traefik)
            ? null
            : $"the routes of service {user.Name} name the middleware {name}, which a deployer of another stack has defined in service "
                + $"{foreign.Spec.Name}: define it for {user.Name} under another name";

        bool IsSame(ServiceSpec spec, ServiceSpec defining) => Find(spec)?.IsSame(Find(defining)!) == true;

        TraefikSection? Find(ServiceSpec spec) => TraefikLabels.MiddlewaresOf(spec).FirstOrDefault(section => section.Name == name);
    }

    /// <summary>A service's own name begins with that of its stack, so the route's author has chosen that stack.</summary>
    private static string? DescribeServer(ClusterState state, RoutedService user, string name, ServiceId id)
    {
        var server = state.Services[id];
        var isChosen = server.Spec.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
            || IsGranted(state, user, $"{UserGrants.Auth}:{server.Spec.Name}");
        if (isChosen || !IsForeign(state, user, server, HasName))
            return null;
        var advice = name.EndsWith(ErrorServiceConfig.NameSuffix, StringComparison.Ordinal)
            ? "serve the error pages under another name"
            : $"to trust that service, write {server.Spec.Name} in the address";
        return $"the routes of service {user.Name} ask {name}, which a deployer of another stack has given to service "
            + $"{server.Spec.Name}: {advice}";

        bool HasName(ServiceSpec spec) => AuthServerNames.List(server with { Spec = spec }).Contains(name, StringComparer.OrdinalIgnoreCase)
            || state.RouteIndex.Read(server with { Spec = spec }).Routes.Any(route => route.Host == name);
    }

    /// <summary>Whether the part is in another stack, and its author may not change the routes that use it.</summary>
    private static bool IsForeign(ClusterState state, RoutedService user, Service service, Func<ServiceSpec, bool> hasPart)
    {
        if (AuthServerNames.StackOf(service) is not { } stack || stack == user.Stack
            || SpecAuthors.FindClient(state, service, hasPart) is not { } client
            || !client.StartsWith(ClusterUser.CallerPrefix, StringComparison.Ordinal))
            return false;
        return state.UserNamed(client[ClusterUser.CallerPrefix.Length..])?.User.Spec switch
        {
            { Role: UserRole.Admin } => false,
            { Role: UserRole.Deployer } author => !author.HasStack(user.Stack ?? ""),
            _ => StackNames.HasDeployer(state, stack), // the author's role at that time is not recorded
        };
    }

    private static bool IsGranted(ClusterState state, RoutedService user, string grant) => user.Stack is { } stack
        && state.Users.Values.Any(stored => stored.User.Spec.HasStack(stack) && UserGrants.Allow(stored.User.Spec, grant));
}
