using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>
/// Handles requests from the registries of other nodes: sends them blobs from this node's disk, and copies the blobs that they ask it to
/// store.
/// </summary>
internal sealed class RegistryPeerHandler(
    CopyStore content, BlobReplicator copies, MirrorHandler mirrors, Func<RegistryNodeStatus> status)
{
    /// <summary>The path of all of these calls.</summary>
    internal const string Root = "/registry/";

    internal Task CallAsync(HttpContext http, NodeId caller)
    {
        var path = http.Request.Path.Value ?? "";
        return http.Request.Method == "GET" && path.StartsWith($"{Root}blobs/", StringComparison.Ordinal)
            ? SendAsync(http, RegistryRoute.Digest(path[$"{Root}blobs/".Length..]))
            : http.Request.Method == "POST" && path == $"{Root}keep" ? KeepAsync(http, caller)
            : http.Request.Method == "GET" && path == $"{Root}status" ? http.JsonAsync(status(), ModelJson.Type<RegistryNodeStatus>())
            : path == MirrorHandler.Path ? mirrors.HandlePeerAsync(http)
            : throw RegistryFault.NotFound("UNSUPPORTED", $"there is no call {http.Request.Method} {path} between nodes");
    }

    private async Task SendAsync(HttpContext http, string digest)
    {
        if (content.Find(digest) is null)
            throw RegistryFault.NotFound("BLOB_UNKNOWN", $"this node does not have {digest}");
        await using var file = content.Blobs.Open(digest);
        var length = file.Length;
        var at = long.TryParse(http.Request.Query["from"], NumberStyles.None, CultureInfo.InvariantCulture, out var from)
            ? Math.Min(from, length)
            : 0;
        http.Response.ContentLength = length - at;
        await http.Response.SendAsync(file, at, length, http.RequestAborted);
    }

    private async Task KeepAsync(HttpContext http, NodeId caller)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        var request = ModelJson.Read<ReplicateRequest>(body.ToArray());
        foreach (var blob in request.Blobs)
            await copies.FetchAsync(blob with { Digest = RegistryRoute.Digest(blob.Digest) }, caller, http.RequestAborted);
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
