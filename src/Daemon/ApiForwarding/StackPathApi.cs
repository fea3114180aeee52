using Orchestrator.Manager.Api;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// The routes by which a deploy learns what the paths of a stack are, and sends their files. None of them changes a service.
/// </summary>
internal sealed class StackPathApi(ISwarmNode node, Func<RemoteEngineClient?> engines, FileImages images, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A node reads every file that a deploy would replace.</summary>
    private static readonly TimeSpan CompareTimeout = TimeSpan.FromMinutes(10);

    private StackPathAccess Cluster => field ??= new(node, AskNodesAsync, time);

    /// <summary>The route at which each node responds for itself.</summary>
    internal static void MapNode(ApiRouter router, PathInspector inspector) =>
        router.MapCancellable("POST", PathQuery.NodeRoute, Permission.Admin, async request =>
        {
            var query = await ReadQueryAsync(request);
            await request.ReplyAsync(await Task.Run(() => inspector.InspectAsync(query, request.Stop), request.Stop));
        });

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/orch/stacks/{name}/mounts", Permission.Deploy, ListMountsAsync);
        router.MapCancellable("POST", "/orch/stacks/{name}/paths", Permission.Deploy, PassOnAsync);
        router.Map("GET", "/orch/stacks/{name}/files", Permission.Deploy, SendManifestAsync);
        router.MapCancellable("POST", "/orch/stacks/{name}/files", Permission.Deploy, ReceiveAsync);
    }

    /// <inheritdoc cref="AskNodes"/>
    internal async Task<IReadOnlyList<PathReport>> AskNodesAsync(IReadOnlyList<Node> nodes, PathQuery query, CancellationToken stop)
    {
        if (node.Manager is not { Cluster.Current: var state } || engines() is not { } proxy)
            throw new ApiException(503, node.NoManagerReason);
        var body = ModelJson.Write(query);
        var compares = query.DeviceCopy is not null || query.Volumes.Any(volume => volume.Changes.Count > 0);
        var fanOut = new NodeFanOut(compares ? CompareTimeout : Timeout, time);
        return await fanOut.AskAsync(nodes, AskAsync, (_, problem) => new() { Problem = problem }, stop);

        async Task<PathReport> AskAsync(Node asked, CancellationToken ends) =>
            (await proxy.AskAsync(state, asked.Id, HttpMethod.Post, PathQuery.NodeRoute, body, ends)).Read<PathReport>();
    }

    private static Task<PathQuery> ReadQueryAsync(ApiRequest request)
    {
        request.BodyLimit = FileManifest.MaxJsonBytes;
        return request.BodyAsync<PathQuery>();
    }

    private async Task ListMountsAsync(ApiRequest request) => await request.ReplyAsync(await Cluster.ListMountsAsync(request));

    private async Task PassOnAsync(ApiRequest request)
    {
        Cluster.Admit(request);
        await request.ReplyAsync(await Cluster.AskAsync(request, await ReadQueryAsync(request)));
    }

    /// <summary>The <see cref="FileManifest"/> is sent as it is stored, because it can have megabytes.</summary>
    private async Task SendManifestAsync(ApiRequest request)
    {
        using var files = await images.OpenPackedAsync(request.Query("image") ?? "", Cluster.Admit(request), request.Stop);
        var (json, response) = (files.ReadManifestJson(), request.Http.Response);
        (response.ContentType, response.ContentLength) = ("application/json", json.Length);
        await response.Body.WriteAsync(json, request.Stop);
    }

    private async Task ReceiveAsync(ApiRequest request)
    {
        var stack = Cluster.Admit(request);
        await using var archive = new BatchedReadStream(request.Http.Request.Body);
        await request.ReplyAsync(new FileUploadReply(await images.WriteAsync(archive, stack, request.Stop)));
    }
}
