using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A route with its requests.</summary>
/// <param name="Traffic">Since the start of the proxies; null if it is not known.</param>
/// <param name="PerSecond">Since the last measurement; null for the first one, and after a proxy has begun to count again.</param>
internal sealed record RouteLoad(RouteOverview Overview, RouteTraffic? Traffic, double? PerSecond)
{
    /// <summary>The names of the nodes whose requests are not in the numbers.</summary>
    internal IReadOnlyList<string> MissingNodes { get; init; } = [];
}

/// <summary>Measures the requests to the routes. The watch does not report them, so the manager asks the nodes.</summary>
internal sealed class RouteUsage(EngineClient client, TimeProvider time)
{
    private Dictionary<(ServiceId, string, string?), RouteTraffic>? before;
    private long measuredAt;

    /// <summary>Asks nothing of a cluster whose services have no routes.</summary>
    /// <exception cref="EngineUnreachableException">The daemon does not answer.</exception>
    internal async Task<IReadOnlyList<RouteLoad>> MeasureAsync(ClusterSnapshot snapshot, CancellationToken stop)
    {
        var routes = snapshot.Services.Any(RouteQueries.MayHaveRoutes) ? await ReadAsync<RouteOverview>(RouteQueries.All, stop) ?? [] : [];
        var traffic = routes.Count > 0 ? await ReadAsync<RouteTraffic>($"{RouteQueries.All}/traffic", stop) : null;
        var (earlier, seconds) = (before, time.GetElapsedTime(measuredAt).TotalSeconds);
        var now = traffic?.DistinctBy(Key).ToDictionary(Key);
        var missing = traffic?.Select(entry => entry.NodeId).OfType<NodeId>().Select(snapshot.NodeName).ToList() ?? [];
        (before, measuredAt) = (now, time.GetTimestamp());
        return
        [
            .. routes.Select(route =>
            {
                var key = (route.ServiceId, route.Route.Host, route.Route.PathOrPort());
                var counted = now is null ? null : now.GetValueOrDefault(key) ?? new();
                var added = earlier is null ? null : counted?.Requests - (earlier.GetValueOrDefault(key)?.Requests ?? 0);
                return new RouteLoad(route, counted, added >= 0 && seconds > 0 ? added / seconds : null) { MissingNodes = missing };
            }),
        ];

        static (ServiceId, string, string?) Key(RouteTraffic counted) => (counted.ServiceId, counted.Host, counted.Path);
    }

    /// <returns>Null if the manager refuses: it has no leader, which the screen says already.</returns>
    private async Task<IReadOnlyList<T>?> ReadAsync<T>(string path, CancellationToken stop)
    {
        try
        {
            return await client.GetConcurrentlyAsync<IReadOnlyList<T>>(path, stop);
        }
        catch (EngineException)
        {
            return null;
        }
    }
}
