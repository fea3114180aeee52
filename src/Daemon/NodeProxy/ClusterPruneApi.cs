using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Daemon.NodeProxy;

/// <summary><c>POST /orch/prune</c>: prunes every node of the cluster, with the query parameters all, volumes and filters.</summary>
internal sealed class ClusterPruneApi(ISwarmNode node, Func<NodeProxyClient?> proxyClient, TimeProvider time)
{
    private const int MaxParallel = 64;

    /// <summary>For one node. Deleting many layers takes minutes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(15);

    internal void Map(ApiRouter router) => router.Map("POST", "/orch/prune", Permission.Admin, async request =>
    {
        if (node.Manager is not { } manager || proxyClient() is not { } proxy)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);
        var state = await manager.Cluster.FreshAsync(request.Stop);
        var steps = Steps(request, ModelJson.Write<IReadOnlyList<string>>([.. ServiceImages.Collect(state)]));
        using var slots = new SemaphoreSlim(MaxParallel);
        await request.ReplyAsync<IReadOnlyList<NodePruneReport>>(await Task.WhenAll(state.Nodes.Values.Select(async asked =>
        {
            await slots.WaitAsync(request.Stop);
            try
            {
                return await PruneAsync(proxy.Engine, state, asked, steps, request.Stop);
            }
            finally
            {
                slots.Release();
            }
        })));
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

    private async Task<NodePruneReport> PruneAsync(
        RemoteEngineClient engine, ClusterState state, Node asked, List<PruneStep> steps, CancellationToken stop)
    {
        var report = new NodePruneReport { NodeId = asked.Id, Hostname = asked.Description?.Hostname ?? asked.Id.Value };
        if (!ClusterCapabilities.ClusterPrune.IsSupportedBy(asked))
            return report with { Problem = $"it runs orch {ClusterCapability.GetRelease(asked)}: upgrade it, or run \"orch system prune\" there" };
        using var late = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        try
        {
            foreach (var step in steps)
            {
                var response = await engine.AskAsync(state, asked.Id, HttpMethod.Post, step.Path, step.Body, either.Token);
                if (response.Status != StatusCodes.Status200OK)
                    return report with { Problem = ModelJson.Read<ErrorReply>(response.Body).Message };
                report = Add(report, ModelJson.Read<NodePruneReport>(response.Body));
            }

            return report;
        }
        catch (Exception failure) when (failure is NodeUnreachableException or JsonException)
        {
            return report with { Problem = failure.Message };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return report with { Problem = $"it did not finish within {Timeout.TotalMinutes:0} minutes" };
        }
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
