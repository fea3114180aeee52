using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// <c>GET /orch/storage</c>: the images and volumes of every node of the cluster. Each one is asked. With <c>volume=NAME</c> it has only
/// that volume and its copies, with an empty name all volumes; <c>size=0</c> then leaves their sizes out. With <c>totals=1</c> it has
/// the sums of each node's disk instead.
/// </summary>
internal sealed class StorageApi(ISwarmNode node, Func<RemoteEngineClient?> engines, TimeProvider time)
{
    /// <summary>A node measures its volumes on the disk, so many small files take long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(5);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/storage", Permission.ReadCluster, async request =>
        await request.ReplyAsync(await (request.Query("volume") switch
        {
            null when request.Flag("totals") => AskAsync("totals=1", Timeout, request.Stop),
            null => AskAsync("type=image&type=volume&type=build-cache", Timeout, request.Stop),
            var name when request.Flag("size", otherwise: true) => AskAsync(VolumeQuery(name), Timeout, request.Stop),
            var name => ListVolumesAsync(name, request.Stop),
        })));

    /// <summary>The volume and its copies, without sizes.</summary>
    internal Task<IReadOnlyList<NodeStorage>> ListVolumesAsync(string name, CancellationToken stop) =>
        AskAsync($"{VolumeQuery(name)}&size=0", ListTimeout, stop);

    private static string VolumeQuery(string name) => $"type=volume&volume={Uri.EscapeDataString(name)}";

    /// <summary>Asks this node too, over its own cluster port.</summary>
    private Task<IReadOnlyList<NodeStorage>> AskAsync(string query, TimeSpan timeout, CancellationToken stop)
    {
        if (node.Manager is not { Cluster.Current: var state } || engines() is not { } proxy)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, node.NoManagerReason);
        return AskAsync(proxy, new(timeout, time), state, state.Nodes.Values, query, stop);
    }

    internal static Task<IReadOnlyList<NodeStorage>> AskAsync(
        RemoteEngineClient proxy, NodeFanOut calls, ClusterState state, IEnumerable<Node> nodes, string query, CancellationToken stop)
    {
        return calls.AskAsync(
            nodes,
            async (asked, ends) =>
                Read(Name(asked), await proxy.AskAsync(state, asked.Id, HttpMethod.Get, $"/system/df?{query}", body: null, ends)),
            (asked, problem) => Name(asked) with { Problem = problem }, stop);

        static NodeStorage Name(Node asked) => new() { NodeId = asked.Id, Hostname = asked.Description?.Hostname ?? asked.Id.Value };
    }

    private static NodeStorage Read(NodeStorage node, NodeResponse response) => node with { Usage = response.Read<DiskUsageReply>() };
}
