using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Files;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Files of containers: archive, changes, export, commit.</summary>
internal sealed class FileApi(EngineDependencies parts)
{
    internal const string StatHeader = "X-Docker-Container-Path-Stat";

    internal void Map(ApiRouter router)
    {
        router.MapFault(failure => failure switch
        {
            ContainerPathException => new ApiException(404, failure.Message, inner: failure),
            ContainerReadOnlyException => new ApiException(403, failure.Message, inner: failure),
            _ => null,
        });
        router.Map("HEAD", "/containers/{id}/archive", Permission.Exec, StatAsync);
        router.Map("GET", "/containers/{id}/archive", Permission.Exec, ReadAsync);
        router.Map("PUT", "/containers/{id}/archive", Permission.Exec, ExtractAsync);
        router.Map("GET", "/orch/containers/{id}/files", Permission.Exec, ListAsync);
        router.Map("GET", "/containers/{id}/changes", Permission.Exec, ChangesAsync);
        router.Map("GET", "/containers/{id}/export", Permission.Exec, ExportAsync);
        router.Map("POST", "/commit", Permission.Admin, CommitAsync);
    }

    private async Task StatAsync(ApiRequest request) =>
        request.Http.Response.Headers[StatHeader] = Header(
            await parts.Containers.Content.StatPathAsync(request.Argument("id"), PathOf(request), request.Stop));

    /// <summary>
    /// A program could list them only if the image has one for it, and an archive of the directory would hold all files below it.
    /// </summary>
    private async Task ListAsync(ApiRequest request)
    {
        var files = await parts.Containers.Content.ListAsync(request.Argument("id"), PathOf(request), request.Stop);
        request.Http.Response.ContentType = "application/json";
        await request.Http.Response.Body.WriteAsync(
            PathStatJson.IReadOnlyListPathStat.Write(files), request.Stop);
    }

    private Task ReadAsync(ApiRequest request)
    {
        var response = request.Http.Response;
        AllowBlocking(request);
        return parts.Containers.Content.ReadArchiveAsync(request.Argument("id"), PathOf(request), stat =>
        {
            response.ContentType = "application/x-tar";
            response.Headers[StatHeader] = Header(stat);
            return response.Body;
        }, request.Stop);
    }

    private async Task ExtractAsync(ApiRequest request)
    {
        AllowBlocking(request);
        await using var archive = new BufferedStream(request.Http.Request.Body, 64 * 1024);
        using var plain = Compression.OpenForward(archive, "the archive");
        await parts.Containers.Content.ExtractAsync(
            request.Argument("id"), PathOf(request),
            new() { KeepKinds = request.Flag("noOverwriteDirNonDir"), OwnByUser = request.Flag("copyUIDGID") }, plain, request.Stop);
        await request.ReplyAsync(200);
    }

    private async Task ChangesAsync(ApiRequest request) =>
        await request.ReplyAsync(await parts.Containers.Content.ChangesAsync(request.Argument("id"), request.Stop));

    private Task ExportAsync(ApiRequest request)
    {
        var id = parts.Containers.Inspect(request.Argument("id")).Id;
        AllowBlocking(request);
        request.Http.Response.ContentType = "application/x-tar";
        return parts.Containers.Content.ExportAsync(id, request.Http.Response.Body, request.Stop, imageOnly: request.Flag("image"));
    }

    private async Task CommitAsync(ApiRequest request)
    {
        var reference = request.Query("container") is { Length: > 0 } given
            ? given
            : throw new ApiException(400, "query parameter 'container' is required");
        var name = request.Query("repo") is not { Length: > 0 } repository ? null
            : request.Query("tag") is { Length: > 0 } tag ? $"{repository}:{tag}"
            : repository;
        // By default the container is paused, so that its files do not change during the commit.
        var paused = request.Flag("pause", otherwise: true) && await PauseAsync(reference, request.Stop);
        try
        {
            await CommitAsync(request, reference, name);
        }
        finally
        {
            if (paused)
                await parts.Containers.UnpauseAsync(reference, CancellationToken.None);
        }
    }

    private async Task CommitAsync(ApiRequest request, string reference, string? name)
    {
        var layer = await parts.Containers.Content.LayerOfAsync(reference, request.Stop);
        // The body is the container's config with the client's changes. Without a body, or with null, nothing is changed.
        var changed = await request.BodyOrNullAsync<ContainerCreateRequest>();
        var changes = request.Queries("changes").SelectMany(c => c.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        var id = await parts.Images.CommitAsync(
            new Images.CommitRequest
            {
                ImageId = layer.Container.ImageId,
                Upper = layer.Upper,
                Skip = layer.IsMountPoint,
                Adapt = layer.MapOwners,
                Config = CommitConfig.Build(layer.Container.Config, changed),
                ContainerId = layer.Container.Id,
                Reference = name,
                Comment = request.Query("comment") ?? "",
                Author = request.Query("author") ?? "",
                ChangeConfig = config => ConfigChanges.Parse([.. changes], config),
            },
            request.Stop);
        parts.Events.Publish(
            "container", "commit", layer.Container.Id, new Dictionary<string, string>(layer.Container.Config.Labels, StringComparer.Ordinal)
        {
            ["image"] = layer.Container.Config.Image, ["name"] = layer.Container.Name, ["imageID"] = id, ["imageRef"] = name ?? "",
        });
        await request.ReplyAsync(new IdReply { Id = id }, 201);
    }

    private async Task<bool> PauseAsync(string reference, CancellationToken stop)
    {
        if (parts.Containers.Inspect(reference).State is not { Running: true, Paused: false, Restarting: false })
            return false;
        try
        {
            await parts.Containers.PauseAsync(reference, stop);
            return true;
        }
        catch (ContainerConflictException)
        {
            return false; // it has just ended, or another client has paused it
        }
    }

    internal static string PathOf(ApiRequest request) =>
        request.Query("path") is { Length: > 0 } path ? path : throw new ApiException(400, "query parameter 'path' is required");

    internal static string Header(PathStat stat) =>
        Convert.ToBase64String(PathStatJson.PathStat.Write(stat));

    /// <summary>Archives are read and written by blocking calls, on a pool thread.</summary>
    internal static void AllowBlocking(ApiRequest request) =>
        request.Http.Features.GetRequiredFeature<IHttpBodyControlFeature>().AllowSynchronousIO = true;
}
