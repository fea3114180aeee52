using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Problems;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.Api;

/// <summary>Describes the routes from the replicated state alone, so that every manager says the same.</summary>
internal static class RouteOverviews
{
    private const string NoTask = "no task of the service serves";
    private const string Denied = "a rule of the firewall denies the route's port on every node with a proxy";

    /// <summary>Passes over the nodes and over the tasks of the routed services. The result is in the order of hosts and paths.</summary>
    /// <param name="state">The whole state: the routes are chosen for the caller afterwards.</param>
    internal static IReadOnlyList<RouteOverview> List(ClusterState state, DateTimeOffset now, ApiRequest request)
    {
        if (state.RouteIndex.IsEmpty)
            return [];
        var (nodes, closed) = (ProxyNodes.List(state).ToList(), ProxyPorts.ListClosed(state));
        var (denying, ready) = (ProxyPorts.ListDenying(state, nodes), nodes.Count(node => node.Status.State == NodeState.Ready));
        var (config, isRedacted) = (state.RouteIndex.Config, request.IsRedacted || request.Deployer is not null);
        var proxies = DescribeProxies(state, nodes, condition => condition.StopsProxy(), isRedacted);
        var tcpPorts = state.RouteIndex.TcpPorts.ToDictionary(port => port, port => DescribeProxies(
            state, nodes, c => c.Type == ConditionTypes.ProxyFailing && c.Subject == ProxySubjects.ForPort(config, port), isRedacted));
        return
        [
            .. state.RouteIndex.ByService.Values.Where(service => request.Deployer?.SeesService(service.Id.Value) ?? true)
                .SelectMany(service => RouteProblems.Describe(state, service, int.MaxValue), Row)
                .OrderBy(row => row.Route.Host, StringComparer.Ordinal).ThenBy(row => row.Route.PathOrPort(), StringComparer.Ordinal),
        ];

        RouteOverview Row(RoutedService service, RouteState found)
        {
            var isIdle = found.Forwards && state.Services.GetValueOrDefault(service.Id)?.AutoscaleStatus is { Replicas: 0 };
            var stack = state.Services.GetValueOrDefault(service.Id)?.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
            var labels = request.IsRedactedFor(stack) && service.Problems.Count > 0
                ? [$"a label is not understood: {Confidential.Hidden}"]
                : service.Problems;
            var deniedOn = denying[ProxyPorts.FindPort(config, found.Route)]
                .Select(node => VolumeReasons.Hostname(state, node.Id)).Order(StringComparer.Ordinal).ToList();
            var isDenied = deniedOn.Count > 0 && deniedOn.Count == ready;
            string?[] problems =
            [
                found.Problem?.Line ?? (found is { Forwards: true, Backends: [] } && !isIdle ? NoTask : null),
                nodes.Count == 0 ? RouteProblems.FindNoProxy(state, service, found.Route).Line : proxies,
                tcpPorts.GetValueOrDefault(found.Route.Published ?? 0),
                isDenied ? Denied : null,
                RouteProblems.FindRecordProblem(state, service, found.Route)?.Line,
            ];
            return new()
            {
                Route = found.Route, ServiceId = service.Id, ServiceName = service.Name, Url = Url(config, found.Route),
                Backends = found.Backends, IsScaledToZero = isIdle, Certificate = CertificateOverviews.Build(state, found.Route, now),
                Problems = [.. problems.OfType<string>(), .. labels], LabelProblems = labels,
                IsBlocked = isDenied || ProxyPorts.Block(config, found.Route, closed), DeniedOn = deniedOn,
            };
        }
    }

    /// <summary>A failing proxy is the problem of its node, and concerns routes too.</summary>
    private static string? DescribeProxies(ClusterState state, List<Node> nodes, Func<NodeCondition, bool> concerns, bool isRedacted)
    {
        var failing = (from node in nodes
                       where node.Status.State != NodeState.Down
                       from condition in node.Status.Conditions.Where(concerns).Take(1)
                       let shown = isRedacted ? Confidential.Redact(condition) : condition
                       select $"on node {VolumeReasons.Hostname(state, node.Id)}, {shown.Message}")
            .Order(StringComparer.Ordinal).ToList();
        return failing.Count <= 1 ? failing.FirstOrDefault() : $"{failing[0]} (the proxies of {failing.Count} nodes fail)";
    }

    internal static string Url(ProxyConfig config, HttpRoute route)
    {
        if (route.IsTcp())
            return FormattableString.Invariant($"tls://{route.Host}:{config.FindTlsPort(route)}");
        var (scheme, port, usual) = route.Schemes == RouteSchemes.Http ? ("http", config.HttpPort, 80) : ("https", config.HttpsPort, 443);
        var host = HostNames.InUrl(route.Host);
        return FormattableString.Invariant($"{scheme}://{host}{(port is null || port == usual ? "" : $":{port}")}{route.Path}");
    }
}
