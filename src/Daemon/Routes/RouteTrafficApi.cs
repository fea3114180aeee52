using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Daemon.Routes;

/// <summary><c>/orch/routes/traffic</c> and <c>/orch/routes/logs</c>: the manager asks every node that runs a proxy, also itself.</summary>
internal sealed class RouteTrafficApi(ISwarmNode node, Func<ApiForwardingClient?> nodeClient, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/orch/routes/traffic", Permission.ReadStack, async request =>
        {
            var (cluster, client) = Manager();
            var state = cluster.Current;

            // A node that does not respond is left out of the sums. Its state and its conditions show why.
            var byNode = await new NodeFanOut(Timeout, time).AskAsync(
                state.NodesWithProxy, (asked, stop) => AskAsync(client, state, asked, stop), (_, _) => [], request.Stop);
            var counted = byNode.SelectMany(some => some);
            await request.ReplyAsync(RouteMetrics.Sum(counted.Where(route => UserAccess.MaySee(request, state, route.ServiceName))));
        });
        router.Map("GET", "/orch/routes/logs", Permission.ReadStack, async request =>
        {
            var (cluster, client) = Manager();
            var query = ProxyApi.ReadQuery(request, time.GetUtcNow());
            using var either = CancellationTokenSource.CreateLinkedTokenSource(request.Stop, client.Stopping);
            var lines = await request.LinesAsync();
            var log = new ClusterAccessLog(() => cluster.Current, client.Engine.ReadLinesAsync, time);
            await foreach (var entry in log.ReadAsync(query, either.Token))
            {
                if (UserAccess.MaySee(request, cluster.Current, entry.Service))
                    await lines.WriteAsync(entry, request.Stop);
            }
        });
    }

    private (ICluster Cluster, ApiForwardingClient Client) Manager() => node.Manager is { } manager && nodeClient() is { } client
        ? (manager.Cluster, client)
        : throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);

    private static async Task<IReadOnlyList<RouteTraffic>> AskAsync(
        ApiForwardingClient client, ClusterState state, Node asked, CancellationToken stop)
    {
        var response = await client.Engine.AskAsync(state, asked.Id, HttpMethod.Get, ProxyApi.TrafficPath, body: null, stop);
        return response.Status == StatusCodes.Status200OK ? ModelJson.Read<IReadOnlyList<RouteTraffic>>(response.Body) : [];
    }
}
