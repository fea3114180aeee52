using System.Collections.Immutable;
using Orchestrator.Proxy;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Routes;

/// <summary>The metrics of the node's proxy. A route has series from its first request on.</summary>
internal static class RouteMetrics
{
    private static readonly ImmutableArray<double> Limits = [.. RouteTraffic.LatencyLimits];

    internal static void Write(MetricList to, ProxyStatus status)
    {
        var traffic = Sum([.. status.Traffic.Select(route => route with { Path = route.Path ?? "/" })]);
        to.Gauge("orch_proxy_routes", "The routes in the table of this node's proxy", status.Routes);
        to.Gauge("orch_proxy_connections", "The open connections of its clients", status.Connections);
        to.Counters("orch_route_requests_total", "The requests of a route that have ended", Points(route => route.Requests));
        to.Counters("orch_route_client_errors_total", "Those with a status of 400 to 499", Points(route => route.ClientErrors));
        to.Counters(
            "orch_route_errors_total", "Those with a status of 500 or more, or broken off by the task", Points(route => route.Errors));
        to.Histograms("orch_route_response_seconds", "The time until the headers of a route's responses",
            traffic.Where(route => route.Latency.Count == Limits.Length + 1)
                .Select(route => new MetricPoint(Labels(route), route.LatencySum.TotalSeconds, new(Limits, [.. route.Latency]))));

        IEnumerable<MetricPoint> Points(Func<RouteTraffic, long> count) => traffic.Select(r => new MetricPoint(Labels(r), count(r)));
    }

    /// <summary>Sums the traffic of equal routes, in the order of their hosts and paths. Missing nodes come last.</summary>
    internal static IReadOnlyList<RouteTraffic> Sum(IReadOnlyList<RouteTraffic> traffic) =>
    [
        .. traffic.Where(route => route.Problem is null)
            .GroupBy(route => (route.ServiceId, route.Host, route.Path), (_, same) => same.Aggregate(Add))
            .OrderBy(route => route.Host, StringComparer.Ordinal).ThenBy(route => route.Path, StringComparer.Ordinal),
        .. traffic.Where(route => route.Problem is not null),
    ];

    private static RouteTraffic Add(RouteTraffic a, RouteTraffic b) => a with
    {
        Requests = a.Requests + b.Requests, ClientErrors = a.ClientErrors + b.ClientErrors, Errors = a.Errors + b.Errors,
        Latency = [.. a.Latency.Zip(b.Latency, (x, y) => x + y)], LatencySum = a.LatencySum + b.LatencySum,
        ClientTimeouts = a.ClientTimeouts + b.ClientTimeouts,
    };

    private static ImmutableArray<(string, string)> Labels(RouteTraffic route) =>
        [("service", route.ServiceName), ("host", route.Host), ("path", route.Path!)];
}
