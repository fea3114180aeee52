using Orchestrator.Proxy;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Routes;

/// <summary>Turns the proxy's counters, which only grow, into the traffic since the last reading. One caller at a time.</summary>
/// <param name="created">An earlier daemon may have counted the requests of a proxy that is older than this.</param>
internal sealed class TrafficCounter(DateTimeOffset created)
{
    private Dictionary<(ServiceId Service, string Host, string? Path), RouteTraffic> before = [];
    private DateTimeOffset? proxyStart;

    /// <summary>Only the routes with new requests.</summary>
    /// <param name="status">Null: no proxy responds.</param>
    internal List<RouteTraffic> Read(ProxyStatus? status)
    {
        if (status is null)
            return [];
        var now = RouteMetrics.Sum(status.Traffic).ToDictionary(route => (route.ServiceId, route.Host, route.Path));
        var earlier = proxyStart == status.StartedAt ? before : [];
        if (proxyStart is null && status.StartedAt < created)
            earlier = now;
        before = now;
        proxyStart = status.StartedAt;
        return [.. now.Select(entry => Subtract(entry.Value, earlier.GetValueOrDefault(entry.Key))).Where(route => route.Requests > 0)];
    }

    /// <summary>A route that was removed and added again counts from zero.</summary>
    private static RouteTraffic Subtract(RouteTraffic now, RouteTraffic? old) =>
        old is null || old.Errors > now.Errors || now.Latency.Zip(old.Latency).Any(bucket => bucket.First < bucket.Second) ? now : now with
        {
            Requests = now.Requests - old.Requests, ClientErrors = now.ClientErrors - old.ClientErrors, Errors = now.Errors - old.Errors,
            Latency = [.. now.Latency.Zip(old.Latency, (count, earlier) => count - earlier)], LatencySum = now.LatencySum - old.LatencySum,
            ClientTimeouts = now.ClientTimeouts - old.ClientTimeouts,
        };
}
