using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Routes.Problems;

/// <summary>A route with the tasks that serve it.</summary>
/// <param name="Problem">A route without tasks has none: that is the problem of its service.</param>
internal sealed record RouteState(HttpRoute Route, IReadOnlyList<string> Backends, ClusterProblem? Problem = null)
{
    /// <summary>It leads to the tasks of its service.</summary>
    internal bool Forwards { get; init; }
}

/// <summary>Finds the backends and the problems of one service's routes, from the replicated state alone.</summary>
internal static class RouteProblems
{
    /// <summary>The tasks of a service run one program, so a few show its ports.</summary>
    private const int MaxTasks = 20;

    internal static IEnumerable<ClusterProblem> List(ClusterState state, RoutedService service, DateTimeOffset now)
    {
        var (hosts, hasProxy) = (new HashSet<string>(StringComparer.Ordinal), ProxyNodes.List(state).Any());
        foreach (var (route, _, own) in Describe(state, service, MaxTasks))
        {
            if ((own ?? (hasProxy ? null : FindNoProxy(state, service, route))) is { } problem)
                yield return problem;
            if (CertificateOverviews.Build(state, route, now) is { Problem: { } error, IsQueued: false } certificate
                && hosts.Add(route.Host))
            {
                var type = certificate.NotAfter is not { } end ? CertificateMissing
                    : end <= now ? CertificateExpired
                    : CertificateNotRenewed;
                yield return type.On(
                    Subject(state, service, route), ("part", $"{route.Host}/certificate"), ("error", error),
                    ("nextAttempt", certificate.NextOrder), (certificate.Source.ToWireName(), true));
            }
        }

        foreach (var route in PublicAddresses.AreKept(state) ? service.All.DistinctBy(route => route.Host) : [])
        {
            if (FindRecordProblem(state, service, route) is { } problem)
                yield return problem;
        }

        foreach (var problem in state.Services.TryGetValue(service.Id, out var stored) ? ListLabelProblems(state, service, stored) : [])
            yield return problem with { IsConfidential = true };
    }

    /// <summary>A node's missing address comes before the records that seem foreign without it. It passes over all nodes.</summary>
    internal static ClusterProblem? FindRecordProblem(ClusterState state, RoutedService service, HttpRoute route)
    {
        if (!PublicAddresses.AreKept(state) || state.AddressRecords.GetValueOrDefault(route.Host) is not { } records
            || records is { Owner: RecordOwner.Other or RecordOwner.Unknown, Problem: null })
            return null;
        var lacking = records.Error is null ? PublicAddresses.FindLacking(state, records.IsPublicZone) : null;
        var type = records switch
        {
            _ when lacking is not null => AddressRecordsLackNode,
            { Owner: RecordOwner.Other, Error: null } => AddressRecordsForeign,
            { Problem: not null } => AddressRecordsFailing,
            { Owner: RecordOwner.Adoptable } => AddressRecordsNotAdopted,
            _ => null,
        };
        return type?.On(
            Subject(state, service, route), ("part", $"{records.Host}/records"), ("error", records.Problem),
            ("node", lacking?.Description?.Hostname ?? lacking?.Id.Value));
    }

    internal static ClusterProblem FindNoProxy(ClusterState state, RoutedService service, HttpRoute route) =>
        Found(RouteWithoutProxy, state, service, route, ("label", state.RouteIndex.Config.NodeLabel));

    /// <param name="maxTasks">The number of serving tasks that are read.</param>
    internal static IEnumerable<RouteState> Describe(ClusterState state, RoutedService service, int maxTasks)
    {
        var tasks = ServingTasks(state, service.Id, maxTasks);
        var unreachable = state.Services.TryGetValue(service.Id, out var stored) ? RouteTargets.FindProblem(state, stored) : null;
        foreach (var route in service.Routes)
        {
            if (route.BasicAuth is { } auth && ServedRoutes.UsersOf(state, auth).Count == 0)
                yield return new(route, [], Found(RouteWithoutUsers, state, service, route, ("secret", auth.Secret)));
            else if (route.ForwardAuth is { } server && FindAuthProblem(route, server) is { } problem)
                yield return new(route, [], problem);
            else if (ServedRoutes.IsInMaintenance(state, service))
                yield return new(route, [], Found(RouteInMaintenance, state, service, route, ("owner", service.Stack)));
            else if (route.Redirect is not null)
                yield return new(route, []);
            else if (service.Id == DashboardRoute.Id && state.Users.Count == 0)
                yield return new(route, [], Found(DashboardWithoutUsers, state, service, route, ("error", null)));
            else if (service.OwnBackends is { } own)
                yield return new(route, [.. own.Select(daemon => FormattableString.Invariant($"{daemon.Address}:{daemon.Port ?? route.Port}"))]);
            else
                yield return Forwarding(route, BackendRule.MovesPort(service) ? null : route.Port);
        }

        foreach (var route in service.Withheld)
            yield return new(route, [], Found(RouteWithheld, state, service, route, ("error", null)));

        ClusterProblem? FindAuthProblem(HttpRoute route, ForwardAuthConfig auth) =>
            service.FindAuthServer(auth) is not { } id ? Found(RouteWithoutAuthService, state, service, route, ("service", auth.Service))
            : FindServerProblem(state, state.Services[id]) is { } error ? Found(RouteUnreachable, state, service, route, ("error", error))
            : null;

        RouteState Forwarding(HttpRoute route, int? own) => new(
            route,
            [
                .. tasks.Select(task => task.Backend with { Port = own ?? task.Backend.Port }).Where(backend => backend.Port is not null)
                    .Order(TableOrder.Backends).Select(backend => FormattableString.Invariant($"{backend.Address}:{backend.Port}")),
            ],
            unreachable is null
                ? FindPortProblem(route, own) ?? FindUserProblem(state, service, route)
                : Found(RouteUnreachable, state, service, route, ("error", unreachable)))
        {
            Forwards = true,
        };

        // Without a port of its own, the route takes that of each backend.
        ClusterProblem? FindPortProblem(HttpRoute route, int? own)
        {
            foreach (var (task, backend) in tasks)
            {
                if ((own ?? backend.Port) is not { } port)
                {
                    var open = string.Join(", ", RouteTargets.TcpPorts(task.Status.Listens));
                    return Found(RoutePortUnknown, state, service, route, ("ports", open));
                }

                if (task.Status.PortMismatch is { } mismatch
                    && mismatch.Closed.Contains(FormattableString.Invariant($"{port}/tcp"), StringComparer.Ordinal))
                    return Found(RoutePortClosed, state, service, route, ("error", mismatch.Describe()));
            }

            return null;
        }
    }

    /// <summary>Their texts repeat a label's value, or name a service of another stack.</summary>
    private static IEnumerable<ClusterProblem> ListLabelProblems(ClusterState state, RoutedService service, Service stored)
    {
        if (service.Problems is [var first, ..])
            yield return RouteLabelIgnored.On(ProblemSubject.For(stored), ("error", first));

        // The search reads the labels of other services, and finds nothing without a deployer.
        var hasDeployer = state.Users.Values.Any(user => user.User.Spec.Role == UserRole.Deployer);
        if (hasDeployer && SharedNamePolicy.List(state, service).FirstOrDefault() is { } shared)
            yield return RouteLabelIgnored.On(ProblemSubject.For(stored), ("part", "shared"), ("error", shared));
    }

    private static ClusterProblem? FindUserProblem(ClusterState state, RoutedService service, HttpRoute route) =>
        route.BasicAuth is { } users && PasswordLines.FindProblem(ServedRoutes.UsersOf(state, users)) is { } error
            ? Found(RouteUserLockedOut, state, service, route, ("error", error))
            : null;

    /// <summary>A server at zero replicas has no problem of its own, but it closes the routes of another service.</summary>
    private static string? FindServerProblem(ClusterState state, Service server) =>
        ReplicaCount.For(server) == 0 && AutoscaleOptions.Effective(server.Spec) is null
            ? $"it rejects all requests, because its forward authentication uses {server.Spec.Name}, which has 0 replicas: "
                + "scale that service up"
            : RouteTargets.FindProblem(state, server);

    private static ClusterProblem Found(
        ProblemType type, ClusterState state, RoutedService service, HttpRoute route, (string Name, object? Value) argument) =>
        type.On(Subject(state, service, route), ("part", route.Host), ("path", route.PathOrPort()), argument);

    private static ProblemSubject Subject(ClusterState state, RoutedService service, HttpRoute route) => new(
        ProblemSubject.Route, service.Id.Value, route.Host,
        state.Services.GetValueOrDefault(service.Id)?.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel));

    private static List<(ServiceTask Task, RouteBackend Backend)> ServingTasks(ClusterState state, ServiceId id, int max)
    {
        var tasks = state.RouteIndex.Forwards(id)
            ? state.Tasks.OfService(id)
                .Where(task => task.IsServing && state.Nodes.GetValueOrDefault(task.NodeId) is { Status.State: not NodeState.Down })
                .Take(max).ToList()
            : [];
        var newest = tasks.Where(task => task.Status.Listens.Count > 0).MaxBy(task => task.RunningSince);
        return BackendRule.For(state, id, newest?.Status.Listens ?? []) is not { } rule ? [] :
        [
            .. from task in tasks
               let backend = rule.ToBackend(state, task, TunnelAddress.From(state.Nodes[task.NodeId]))
               where backend is not null
               select (task, backend),
        ];
    }
}
