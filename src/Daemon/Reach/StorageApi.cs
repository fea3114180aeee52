using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Reach;

/// <summary><c>GET /orch/storage</c>: the images and volumes of every node of the cluster. Each one is asked.</summary>
internal sealed class StorageApi(ISwarmNode node, Func<NodeReach?> reach, TimeProvider time)
{
    /// <summary>A node measures its volumes on the disk, so many small files take long.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/storage", async request =>
    {
        if (node.Manager is not { } manager || reach() is not { } way)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.Obstacle);
        var state = manager.Cluster.Current;
        // This one too, over its own cluster port.
        var asked = state.Nodes.Values.Select(n => AskAsync(way, state, n, request.Stop)).ToList();
        await request.ReplyAsync<IReadOnlyList<NodeStorage>>(await Task.WhenAll(asked));
    });

    private async Task<NodeStorage> AskAsync(NodeReach way, ClusterState state, Node asked, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        var told = new NodeStorage { NodeId = asked.Id, Hostname = asked.Description?.Hostname ?? asked.Id.Value };
        try
        {
            var answer = await way.Engine.AskAsync(
                state, asked.Id, HttpMethod.Get, "/system/df?type=image&type=volume&type=build-cache", body: null, either.Token);
            return Read(told, answer);
        }
        catch (NodeUnreachableException silent)
        {
            return told with { Problem = silent.Message };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return told with { Problem = $"it did not measure its disk within {Patience.TotalSeconds:0} seconds" };
        }
    }

    /// <summary>One node's bad response does not hide the storage of the others.</summary>
    internal static NodeStorage Read(NodeStorage node, NodeAnswer answer)
    {
        try
        {
            return answer.Status switch
            {
                StatusCodes.Status200OK => node with { Usage = ModelJson.Read<DiskUsageReply>(answer.Body) },
                StatusCodes.Status404NotFound => node with { Problem = "its release is older than 0.10.0 and does not report this" },
                _ => node with { Problem = ModelJson.Read<ErrorReply>(answer.Body).Message },
            };
        }
        catch (JsonException unreadable)
        {
            return node with { Problem = $"its answer with status {answer.Status} is not readable: {unreadable.Message}" };
        }
    }
}
