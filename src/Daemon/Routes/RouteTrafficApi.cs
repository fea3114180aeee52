using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Routes;

/// <summary><c>/orch/routes/traffic</c> and <c>/orch/routes/logs</c>: the manager asks every node that runs a proxy, also itself.</summary>
internal sealed class RouteTrafficApi(ISwarmNode node, Func<RemoteEngineClient?> engines, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/orch/routes/traffic", Permission.ReadStack, async request =>
        {
            var (cluster, client) = Manager();
            var state = cluster.Current;
            var byNode = await new NodeFanOut(Timeout, time).AskAsync(
                state.NodesWithProxy, (asked, stop) => AskAsync(client, state, asked, stop),
                (asked, problem) => [new() { NodeId = asked.Id, Problem = problem }], request.Stop);
            await request.ReplyAsync(RouteMetrics.Sum([.. byNode.SelectMany(some => some)
                .Where(route => route.Problem is not null || UserAccess.MaySee(request, state, route.ServiceName))]));
        });
        router.Map("GET", "/orch/routes/logs", Permission.ReadStack, async request =>
        {
            var (cluster, client) = Manager();
            var query = ProxyApi.ReadQuery(request, time.GetUtcNow());
            using var either = CancellationTokenSource.CreateLinkedTokenSource(request.Stop, client.Stopping);
            var lines = await request.LinesAsync();
            var log = new ClusterAccessLog(() => cluster.Current, client.ReadLinesAsync, time)
            {
                IsVisible = request.Deployer is null ? null : entry => UserAccess.MaySee(request, cluster.Current, entry.Service),
            };
            await foreach (var entry in log.ReadAsync(query, either.Token))
                await lines.WriteAsync(entry, request.Stop);
        });
    }

    private (ICluster Cluster, RemoteEngineClient Client) Manager() => node.Manager is { } manager && engines() is { } client
        ? (manager.Cluster, client)
        : throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);

    private static async Task<IReadOnlyList<RouteTraffic>> AskAsync(
        RemoteEngineClient client, ClusterState state, Node asked, CancellationToken stop) =>
        (await client.AskAsync(state, asked.Id, HttpMethod.Get, ProxyApi.TrafficPath, body: null, stop))
        .Read<IReadOnlyList<RouteTraffic>>();
}
