using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>Moves the exported caches of one build between this host and a registry or a folder of the client.</summary>
/// <param name="say">Writes text for clients that do not show <paramref name="events"/>.</param>
internal sealed class CacheTransfers(Registries registries, IBuildClient client, IProgress<BuildEvent>? events, Action<string> say)
{
    internal required ImageContent Content { get; init; }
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
            say($"[Warning] {title} failed: {e.Message}\n");
            return false;
        }
    }

    /// <summary>One manifest, or one for each platform.</summary>
    internal async Task<List<byte[]>> ManifestsAsync(CachePlace place, CancellationToken stop)
    {
        if (place.Kind == CacheKind.Folder)
            return [await DocumentAsync(place, new() { Digest = place.Digest }, stop)];
        await client.AllowAsync($"docker-image://{ImageReference.Parse(place.Name).Canonical}", stop);
        return await (await RepositoryAsync(place, stop)).ManifestsAsync(stop);
    }

    internal async Task<byte[]> DocumentAsync(CachePlace place, Descriptor blob, CancellationToken stop)
    {
        await FetchAsync(place, blob, stop);
        var file = new FileInfo(Content.Blobs.PathOf(blob.Digest));
        return file.Length <= RegistryAnswers.LongestDocument
            ? await File.ReadAllBytesAsync(file.FullName, stop)
            : throw ImageException.Bad($"the cache's document {blob.Digest} is too large: {file.Length} bytes");
    }

    /// <summary>Stores a blob of the cache on this host until the build ends, and checks its digest.</summary>
    internal async Task FetchAsync(CachePlace place, Descriptor blob, CancellationToken stop)
    {
        if (!Digests.IsValid(blob.Digest))
            throw ImageException.Bad($"the cache names an invalid digest: \"{blob.Digest}\"");
        Scope.Add(blob.Digest);
        if (Content.Blobs.Has(blob.Digest))
            return;
        if (place.Kind == CacheKind.Registry)
        {
            await (await RepositoryAsync(place, stop)).FetchAsync(blob, stop);
            return;
        }

        using var writer = Content.Blobs.Writer(Scope);
        await client.Caches.ReadAsync(place.Name, blob.Digest, writer, stop);
        await Task.Run(() => writer.Commit(blob.Digest), stop);
    }

    /// <summary>Writes the cache of <c>--cache-to</c>.</summary>
    /// <param name="results">Of all steps of the build, by their keys.</param>
    internal Task ExportAsync(
        CachePlace place, IEnumerable<KeyValuePair<string, CachedStep>> results, StoredImage built, CancellationToken stop)
    {
        var inResult = built.Images.SelectMany(i => i.Document.Rootfs.DiffIds).ToHashSet(StringComparer.Ordinal);
        var (document, layers) = CacheDocument.Of(
            results.Where(s => place.HasAllStages || s.Value.DiffId is not { } diffId || inResult.Contains(diffId)));
        var title = $"exporting cache to {(place.Kind == CacheKind.Registry ? place.Name : "client directory")}";
        return place.IsOptional ? TryAsync(title, SendAsync) : events.RunAsync(title, title, SendAsync);

        async Task SendAsync()
        {
            var config = JsonSerializer.SerializeToUtf8Bytes(document, ImageJson.Default.ImageDocument);
            var cache = await Task.Run(() => Content.Write(config, document, layers, Scope), stop);
            if (place.Kind == CacheKind.Registry)
                await (await RepositoryAsync(place, stop)).PushAsync(cache, stop);
            else
                await client.Caches.WriteAsync(place.Name, cache, Content, stop);
        }
    }

    private async Task<CacheRepository> RepositoryAsync(CachePlace place, CancellationToken stop)
    {
        var name = ImageReference.Parse(place.Name);
        return registries.CacheIn(name, await client.CredentialsAsync(name.Domain, stop), Scope);
    }
}
