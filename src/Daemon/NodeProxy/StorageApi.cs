using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.NodeProxy;

/// <summary><c>GET /orch/storage</c>: the images and volumes of every node of the cluster. Each one is asked.</summary>
internal sealed class StorageApi(ISwarmNode node, Func<NodeProxyClient?> proxyClient, TimeProvider time)
{
    /// <summary>A node measures its volumes on the disk, so many small files take long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/storage", Permission.ReadCluster, async request =>
    {
        if (node.Manager is not { } manager || proxyClient() is not { } proxy)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);
        var state = manager.Cluster.Current;
        // This one too, over its own cluster port.
        var asked = state.Nodes.Values.Select(n => AskAsync(proxy, state, n, request.Stop)).ToList();
        await request.ReplyAsync<IReadOnlyList<NodeStorage>>(await Task.WhenAll(asked));
    });

    private async Task<NodeStorage> AskAsync(NodeProxyClient proxy, ClusterState state, Node asked, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
        var storage = new NodeStorage { NodeId = asked.Id, Hostname = asked.Description?.Hostname ?? asked.Id.Value };
        try
        {
            var response = await proxy.Engine.AskAsync(
                state, asked.Id, HttpMethod.Get, "/system/df?type=image&type=volume&type=build-cache", body: null, either.Token);
            return Read(storage, response);
        }
        catch (NodeUnreachableException silent)
        {
            return storage with { Problem = silent.Message };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return storage with { Problem = $"it did not measure its disk within {Timeout.TotalSeconds:0} seconds" };
        }
    }

    /// <summary>One node's bad response does not hide the storage of the others.</summary>
    internal static NodeStorage Read(NodeStorage node, NodeResponse response)
    {
        try
        {
            return response.Status switch
            {
                StatusCodes.Status200OK => node with { Usage = ModelJson.Read<DiskUsageReply>(response.Body) },
                StatusCodes.Status404NotFound => node with { Problem = "its release is older than 0.10.0 and does not report this" },
                _ => node with { Problem = ModelJson.Read<ErrorReply>(response.Body).Message },
            };
        }
        catch (JsonException unreadable)
        {
            return node with { Problem = $"its answer with status {response.Status} is not readable: {unreadable.Message}" };
        }
    }
}
