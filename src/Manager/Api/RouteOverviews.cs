using Orchestrator.Manager.Acme;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>Describes the routes from the replicated state alone, so that every manager says the same.</summary>
internal static class RouteOverviews
{
    internal const string NoTask = "no task of the service serves";

    /// <summary>Passes over the nodes and over the tasks of the routed services. The result is in the order of hosts and paths.</summary>
    internal static IReadOnlyList<RouteOverview> List(ClusterState state, DateTimeOffset now)
    {
        if (state.RouteIndex.IsEmpty)
            return [];
        var proxies = ProxyProblems(state).ToList();
        return
        [
            .. state.RouteIndex.ByService.Values.SelectMany(service => Describe(state, service, proxies, now, int.MaxValue))
                .OrderBy(row => row.Route.Host, StringComparer.Ordinal).ThenBy(row => row.Route.Path, StringComparer.Ordinal),
        ];
    }

    /// <param name="proxies">The problems that concern every route.</param>
    /// <param name="maxTasks">The number of serving tasks that are read.</param>
    internal static IEnumerable<RouteOverview> Describe(
        ClusterState state, RoutedService service, List<string> proxies, DateTimeOffset now, int maxTasks)
    {
        var tasks = ServingTasks(state, service.Id, maxTasks);
        var unreachable = state.Services.TryGetValue(service.Id, out var stored) ? RouteTargets.FindProblem(state, stored) : null;
        var isIdle = stored?.AutoscaleStatus is { Replicas: 0 };
        foreach (var route in service.Routes)
        {
            if (route.BasicAuth is { } auth && ServedRoutes.UsersOf(state, auth).Count == 0)
                yield return Row(route, [], $"it is not served, because secret {auth.Secret} has no line of the form NAME:HASH");
            else if (route.Redirect is not null)
                yield return Row(route, [], null);
            else if (service.Id == RoutedService.RegistryId)
                yield return Row(route, [FormattableString.Invariant($"{RouteTargets.Loopback}:{route.Port}")], null);
            else
                yield return Forwarding(route, BackendRule.MovesPort(service) ? null : route.Port);
        }

        foreach (var route in service.Withheld)
            yield return Row(route, [], "it is not served, because a label that may protect it is not understood");

        RouteOverview Forwarding(HttpRoute route, int? own) => Row(
            route,
            [
                .. tasks.Select(task => task.Backend with { Port = own ?? task.Backend.Port }).Where(backend => backend.Port is not null)
                    .Order(TableOrder.Backends).Select(backend => FormattableString.Invariant($"{backend.Address}:{backend.Port}")),
            ],
            unreachable ?? (isIdle ? null : TaskProblem(tasks, own))) with { IsScaledToZero = isIdle };

        RouteOverview Row(HttpRoute route, IReadOnlyList<string> backends, string? problem) => new()
        {
            Route = route, ServiceId = service.Id, ServiceName = service.Name, Url = Url(state.RouteIndex.Config, route),
            Backends = backends, Certificate = CertificateOverviews.Build(state, route, now),
            Problems = [.. new[] { problem }.OfType<string>(), .. proxies, .. service.Problems],
        };
    }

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

    /// <param name="own">The route's port, unless each backend has it.</param>
    private static string? TaskProblem(List<(ServiceTask Task, RouteBackend Backend)> tasks, int? own)
    {
        if (tasks.Count == 0)
            return NoTask;
        foreach (var (task, backend) in tasks)
        {
            if ((own ?? backend.Port) is not { } port)
            {
                return RouteTargets.TcpPorts(task.Status.Listens) is [_, ..] open
                    ? $"the program listens on the ports {string.Join(", ", open)}: name one in the route"
                    : "the program listens on no TCP port below 32768 at 0.0.0.0: name its port in the route";
            }

            if (task.Status.PortMismatch is { } mismatch
                && mismatch.Closed.Contains(FormattableString.Invariant($"{port}/tcp"), StringComparer.Ordinal))
                return $"the program {mismatch.Describe()}";
        }

        return null;
    }

    /// <summary>The faults that concern every route.</summary>
    private static IEnumerable<string> ProxyProblems(ClusterState state)
    {
        var nodes = ProxyNodes.List(state).ToList();
        if (nodes.Count == 0)
            yield return $"no node runs a proxy: none of release 0.11.0 or later has the label {state.RouteIndex.Config.NodeLabel}";
        var failing = (from node in nodes
                       where node.Status.State != NodeState.Down
                       from condition in node.Status.Conditions.Where(StopsProxy).Take(1)
                       select $"on node {VolumeReasons.Hostname(state, node.Id)}, {condition.Message}")
            .Order(StringComparer.Ordinal).ToList();
        if (failing.Count > 0)
            yield return failing.Count == 1 ? failing[0] : $"{failing[0]} (the proxies of {failing.Count} nodes fail)";
    }

    private static bool StopsProxy(NodeCondition condition) =>
        condition is { Type: ConditionTypes.ProxyFailing, Subject: not (ProxySubjects.Routes or ProxySubjects.Upgrade) };

    private static string Url(ProxyConfig config, HttpRoute route)
    {
        var (scheme, port, usual) = route.Schemes == RouteSchemes.Http ? ("http", config.HttpPort, 80) : ("https", config.HttpsPort, 443);
        return FormattableString.Invariant($"{scheme}://{route.Host}{(port is null || port == usual ? "" : $":{port}")}{route.Path}");
    }
}
