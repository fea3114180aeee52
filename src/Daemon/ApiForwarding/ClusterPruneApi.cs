using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary><c>POST /orch/prune</c>: prunes every node of the cluster, with the query parameters all, volumes and filters.</summary>
internal sealed class ClusterPruneApi(ISwarmNode node, Func<RemoteEngineClient?> engines, TimeProvider time)
{
    /// <summary>For one node. Deleting many layers takes minutes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(15);

    internal void Map(ApiRouter router) => router.Map("POST", "/orch/prune", Permission.Admin, async request =>
    {
        if (node.Manager is not { } manager || engines() is not { } proxy)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);
        var state = await manager.Cluster.FreshAsync(request.Stop);
        var steps = Steps(request, ModelJson.Write<IReadOnlyList<string>>([.. ServiceImages.Collect(state)]));

        // A node that fails between two steps has removed something already.
        var reports = new ConcurrentDictionary<NodeId, NodePruneReport>(state.Nodes.Values.ToDictionary(
            n => n.Id, n => new NodePruneReport { NodeId = n.Id, Hostname = n.Description?.Hostname ?? n.Id.Value }));
        await request.ReplyAsync(await new NodeFanOut(Timeout, time).AskAsync(state.Nodes.Values, PruneAsync, Failed, request.Stop));

        NodePruneReport Failed(Node asked, string problem) => reports[asked.Id] with { Problem = problem };

        async Task<NodePruneReport> PruneAsync(Node asked, CancellationToken stop)
        {
            foreach (var step in steps)
            {
                var response = await proxy.AskAsync(state, asked.Id, HttpMethod.Post, step.Path, step.Body, stop);
                reports[asked.Id] = Add(reports[asked.Id], response.Read<NodePruneReport>());
            }

            return reports[asked.Id];
        }
    });

    /// <summary>Containers come first, because they hold the rest.</summary>
    /// <param name="needed">The images that stay, as JSON.</param>
    private List<PruneStep> Steps(ApiRequest request, byte[] needed)
    {
        var filters = request.Filters("label", "label!", "until");
        if (filters.Has("until") && (filters["until"] is not [var until] || ApiTimes.Parse(until, time.GetUtcNow()) is null))
            throw new ApiException(400, "the filter 'until' takes one value: a time, or a duration such as 24h");
        if (filters.Has("until") && request.Flag("volumes"))
            throw new ApiException(400, "the filter 'until' is not supported for volumes");
        var values = new Dictionary<string, IReadOnlyList<string>>(filters.Values, StringComparer.Ordinal);
        var query = Query(values);
        values["dangling"] = [request.Flag("all") ? "false" : "true"];
        List<PruneStep> steps = [new($"/containers/prune{query}"), new($"/orch/networks/prune{query}")];
        if (request.Flag("volumes"))
            steps.Add(new($"/volumes/prune{query}"));
        steps.Add(new($"/orch/images/prune{Query(values)}", needed));
        if (!filters.Has("label") && !filters.Has("label!")) // the build cache has no labels
            steps.Add(new($"/build/prune{query}"));
        return steps;

        static string Query(Dictionary<string, IReadOnlyList<string>> filters) =>
            $"?filters={Uri.EscapeDataString(System.Text.Encoding.UTF8.GetString(ModelJson.Write(filters)))}";
    }

    /// <summary>The response of each prune has some of the report's members.</summary>
    private static NodePruneReport Add(NodePruneReport report, NodePruneReport part) => report with
    {
        ContainersDeleted = [.. report.ContainersDeleted, .. part.ContainersDeleted],
        NetworksDeleted = [.. report.NetworksDeleted, .. part.NetworksDeleted],
        VolumesDeleted = [.. report.VolumesDeleted, .. part.VolumesDeleted],
        ImagesDeleted = [.. report.ImagesDeleted, .. part.ImagesDeleted],
        SpaceReclaimed = report.SpaceReclaimed + part.SpaceReclaimed,
    };

    private sealed record PruneStep(string Path, byte[]? Body = null);
}
