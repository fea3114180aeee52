using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>The calls by which a deploy learns about a stack's paths, and sends their files.</summary>
internal sealed class StackPathClient(Invocation call, string stack)
{
    internal string MountsPath => $"{Root}/mounts";

    private string Root => $"/orch/stacks/{EngineClient.Name(stack)}";

    internal Task<StackMounts> GetMountsAsync(CancellationToken stop) => call.Client.GetAsync<StackMounts>(MountsPath, stop);

    internal Task<MountDryRun> DryRunAsync(StackSpec spec, CancellationToken stop) =>
        call.Client.SendAsync<StackSpec, MountDryRun>(HttpMethod.Post, MountsPath, spec, stop);

    internal async Task<IReadOnlyList<PathReport>> AskNodesAsync(PathQuery query, CancellationToken stop) =>
        query.Paths.Count + query.Volumes.Count == 0
            ? []
            : await call.Client.SendAsync<PathQuery, IReadOnlyList<PathReport>>(HttpMethod.Post, $"{Root}/paths", query, stop);

    /// <summary>Null if no node can provide the image.</summary>
    internal async Task<FileManifest?> GetManifestAsync(string? image, CancellationToken stop)
    {
        try
        {
            var path = EngineClient.Query($"{Root}/files", ("image", image));
            return image is null ? null : await call.Client.GetAsync<FileManifest>(path, stop);
        }
        catch (EngineException missing) when (missing.Status == 404)
        {
            return null;
        }
    }

    internal async Task<string> UploadAsync(FolderArchive archive, CancellationToken stop)
    {
        using var response = await call.Client.OpenAsync(HttpMethod.Post, $"{Root}/files", archive, stop);
        return ModelJson.Read<FileUploadReply>(await response.Content.ReadAsByteArrayAsync(stop)).Image;
    }

    /// <summary>The paths that an image declares as volumes; null if it cannot be read, of which resolving it has warned.</summary>
    /// <param name="asksRegistry">Whether an image that the daemon lacks is looked up in its registry.</param>
    internal async Task<IReadOnlyList<string>?> ListVolumesAsync(string image, bool asksRegistry, CancellationToken stop)
    {
        try
        {
            if (!asksRegistry)
                return await call.FindLocalAsync(image, stop) is { } here ? [.. here.Config.Volumes.Keys] : null;
            var request = await VolumesRequestAsync(image, stop);
            return await call.Client.GetAsync<IReadOnlyList<string>>(request.Path, stop, request.Credentials);
        }
        catch (EngineException)
        {
            return null;
        }
    }

    /// <summary>Prepares <see cref="ListVolumesAsync"/> for images that may be looked up in their registries.</summary>
    internal async Task PrefetchVolumesAsync(IEnumerable<string> images, CancellationToken stop)
    {
        List<GetRequest> requests = [];
        foreach (var image in call.Client.CanPrefetch ? images : [])
            requests.Add(await VolumesRequestAsync(image, stop));
        await call.Client.PrefetchAsync(requests, stop);
    }

    private async Task<GetRequest> VolumesRequestAsync(string image, CancellationToken stop) =>
        new($"/orch/images/{EngineClient.Name(image)}/volumes", RegistryHeader.From(await call.CredentialsAsync(image, stop)));
}
