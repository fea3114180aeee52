using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>Moves the exported caches of one build between this host and a registry or a folder of the client.</summary>
/// <param name="write">Writes text for clients that do not show <paramref name="events"/>.</param>
internal sealed class CacheTransfers(Registries registries, IBuildClient client, IProgress<BuildEvent>? events, Action<string> write)
{
    internal required ImageStorage Content { get; init; }
    internal required Pins.Scope Scope { get; init; }

    /// <summary>Shows a transfer as a step. Its failure is only a warning.</summary>
    internal async Task<bool> TryAsync(string title, Func<Task> transfer)
    {
        try
        {
            await events.RunAsync(title, title, transfer);
            return true;
        }
        catch (Exception e) when (e is ImageException or IOException)
        {
            write($"[Warning] {title} failed: {e.Message}\n");
            return false;
        }
    }

    /// <summary>One manifest, or one for each platform.</summary>
    internal async Task<List<byte[]>> ManifestsAsync(CacheLocation location, CancellationToken stop)
    {
        if (location.Kind == CacheKind.Folder)
            return [await DocumentAsync(location, new() { Digest = location.Digest }, stop)];
        await client.AllowAsync($"docker-image://{ImageReference.Parse(location.Name).Canonical}", stop);
        return await (await RepositoryAsync(location, stop)).ManifestsAsync(stop);
    }

    internal async Task<byte[]> DocumentAsync(CacheLocation location, Descriptor blob, CancellationToken stop)
    {
        await FetchAsync(location, blob, stop);
        await using var file = Content.Blobs.Open(blob.Digest);
        if (file.Length > RegistryResponseReader.MaxDocumentBytes)
            throw ImageException.Bad($"the cache's document {blob.Digest} is too large: {file.Length} bytes");
        var document = new byte[file.Length];
        await file.ReadExactlyAsync(document, stop);
        return document;
    }

    /// <summary>Stores a blob of the cache on this host until the build ends, and checks its digest.</summary>
    internal async Task FetchAsync(CacheLocation location, Descriptor blob, CancellationToken stop)
    {
        if (!Digests.IsValid(blob.Digest))
            throw ImageException.Bad($"the cache names an invalid digest: \"{blob.Digest}\"");
        Scope.Add(blob.Digest);
        if (Content.Blobs.Has(blob.Digest))
            return;
        if (location.Kind == CacheKind.Registry)
        {
            await (await RepositoryAsync(location, stop)).FetchAsync(blob, stop);
            return;
        }

        using var writer = Content.Blobs.Writer(Scope);
        await client.Caches.ReadAsync(location.Name, blob.Digest, writer, stop);
        await Task.Run(() => writer.Commit(blob.Digest), stop);
    }

    /// <summary>Writes the cache of <c>--cache-to</c>.</summary>
    /// <param name="results">Of all steps of the build, by their keys.</param>
    internal Task ExportAsync(
        CacheLocation location, IEnumerable<KeyValuePair<string, CachedStep>> results, StoredImage built, CancellationToken stop)
    {
        var inResult = built.Images.SelectMany(i => i.Document.Rootfs.DiffIds).ToHashSet(StringComparer.Ordinal);
        var (document, layers) = CacheDocument.Build(
            results.Where(s => location.HasAllStages || s.Value.DiffId is not { } diffId || inResult.Contains(diffId)));
        var title = $"exporting cache to {(location.Kind == CacheKind.Registry ? location.Name : "client directory")}";
        return location.IsOptional ? TryAsync(title, SendAsync) : events.RunAsync(title, title, SendAsync);

        async Task SendAsync()
        {
            var config = ImageJson.ImageDocument.Write(document);
            var cache = await Task.Run(() => Content.Write(config, document, layers, Scope), stop);
            if (location.Kind == CacheKind.Registry)
                await (await RepositoryAsync(location, stop)).PushAsync(cache, stop);
            else
                await client.Caches.WriteAsync(location.Name, cache, Content, stop);
        }
    }

    private async Task<CacheRepository> RepositoryAsync(CacheLocation location, CancellationToken stop)
    {
        var name = ImageReference.Parse(location.Name);
        return registries.CacheIn(name, await client.CredentialsAsync(name.Domain, stop), Scope);
    }
}
