using System.Collections.Concurrent;
using System.Threading.Channels;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

/// <summary>
/// Fetches images from mirrored registries. What a client asks for is sent on while it arrives, and the whole image becomes part of the
/// cluster's registry, as if somebody had pushed it.
/// </summary>
internal sealed class MirrorFetcher(Registries registries, CopyStore content, BlobReplicator copies, RegistryDependencies parts)
{
    /// <summary>The maximum number of blobs that are fetched at the same time.</summary>
    private const int MaxConcurrent = 4;

    /// <summary>The time for which a manifest is remembered if its content does not all arrive.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, IncomingBlob> incoming = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Fetched> manifests = new(StringComparer.Ordinal);
    private readonly Channel<IncomingBlob> wanted = Channel.CreateUnbounded<IncomingBlob>();

    internal Task RunAsync(CancellationToken stop) => Parallel.ForEachAsync(
        wanted.Reader.ReadAllAsync(stop), new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrent, CancellationToken = stop },
        async (next, end) =>
        {
            try
            {
                await FetchAsync(next, end);
                await KeepAsync(next.From, end);
            }
            catch (Exception failure) when (!end.IsCancellationRequested && !LoopWork.EndsProcess(failure))
            {
                parts.Log.MirrorFailed(next.From.Local, next.Blob.Digest, failure.Message);
                next.Fail(failure);
            }
            finally
            {
                incoming.TryRemove(KeyValuePair.Create(next.Blob.Digest, next));
            }
        });

    /// <summary>Gets a manifest from the other registry, and begins to fetch what it names.</summary>
    /// <param name="tag">The tag that leads to it; null: it was asked for by its digest.</param>
    internal async Task<RemoteManifest> ManifestAsync(MirroredRepository from, string digest, string? tag, CancellationToken stop)
    {
        if (!manifests.TryGetValue(digest, out var known))
        {
            var name = from.Name(digest);
            var manifest = await registries.ForMirror(name, from.Mirror.Address)
                .RunAsync(session => new Manifests(session, name).HeadAsync(stop), stop);
            foreach (var old in manifests.Where(m => parts.Time.GetElapsedTime(m.Value.At) > Retention))
                manifests.TryRemove(old);
            known = manifests.GetOrAdd(
                digest, new Fetched(
                    from, manifest, ManifestPlan.Read(manifest.Bytes, digest, manifest.Descriptor.MediaType), parts.Time.GetTimestamp()));
            foreach (var blob in known.Record.Blobs)
                Bring(from, blob);
        }

        if (tag is not null)
            known.Tags.TryAdd(tag, true);
        return known.Manifest;
    }

    /// <summary>Content that is being fetched, or is fetched from now on.</summary>
    internal async Task<IncomingBlob> BlobAsync(MirroredRepository from, string digest, CancellationToken stop)
    {
        if (incoming.TryGetValue(digest, out var coming))
            return coming;
        var known = manifests.Values.SelectMany(m => m.Record.Blobs).FirstOrDefault(b => b.Digest == digest);
        return Bring(from, known ?? new() { Digest = digest, Size = await SizeAsync(from, digest, stop) });
    }

    private IncomingBlob Bring(MirroredRepository from, RegistryBlob blob)
    {
        var mine = new IncomingBlob(from, blob);
        var shared = incoming.GetOrAdd(blob.Digest, mine);
        if (shared == mine)
            wanted.Writer.TryWrite(mine);
        return shared;
    }

    private async Task<long> SizeAsync(MirroredRepository from, string digest, CancellationToken stop)
    {
        var name = from.Name(digest);
        return await registries.ForMirror(name, from.Mirror.Address).RunAsync(async session =>
        {
            using var response = await session.SendAsync(HttpMethod.Head, $"v2/{name.Path}/blobs/{digest}", null, stop);
            await session.CheckAsync(response, $"content {digest} of {name.FamiliarRepository}", stop);
            return response.Content.Headers.ContentLength ?? throw ImageException.Bad(
                $"{session.Endpoint.Name} does not say how long {digest} is");
        }, stop);
    }

    /// <summary>Takes the content from a node that has it, and otherwise from the other registry.</summary>
    private async Task FetchAsync(IncomingBlob next, CancellationToken stop)
    {
        var blob = next.Blob;
        try
        {
            await copies.FetchAsync(blob, null, stop);
        }
        catch (RegistryFault)
        {
            content.EnsureFreeSpace(blob.Size);
            using var scope = content.Protect();
            using var writer = content.Blobs.Writer(scope);
            var name = next.From.Name(blob.Digest);
            await registries.ForMirror(name, next.From.Mirror.Address).RunAsync(async session =>
            {
                await new BlobDownload(session, name.Path, registries.Host, content.Blobs, scope).FillAsync(
                    writer, new() { Digest = blob.Digest, Size = blob.Size }, $"content {blob.Digest} of {name.FamiliarRepository}",
                    length =>
                    {
                        writer.Flush();
                        next.Grow(writer.TemporaryPath, Math.Min(length, blob.Size - 1)); // the last byte follows when the digest is right
                    },
                    stop);
                return true;
            }, stop);
            await Task.Run(() => writer.Commit(blob.Digest), stop);
            content.Find(blob.Digest); // counts as its last use
        }

        next.Grow(content.Blobs.PathOf(blob.Digest), blob.Size);
    }

    /// <summary>Adds the repository's manifests to the registry whose content has arrived, and then the indexes that name them.</summary>
    private async Task KeepAsync(MirroredRepository from, CancellationToken stop)
    {
        var here = manifests.Values.Where(m => m.From.Local == from.Local).ToList();
        foreach (var image in here.Where(m => !m.Manifest.IsIndex && m.Record.Blobs.All(b => content.Find(b.Digest) is not null)))
        {
            if (image.IsKept)
                continue;
            await PutAsync(image, image.Record, stop);
            image.IsKept = true;
            foreach (var index in here.Where(m => m.Manifest.IsIndex && m.Record.Manifests.Contains(image.Record.Digest)))
                await PutAsync(index, index.Record with { Manifests = [image.Record.Digest] }, stop); // the other platforms are not here
        }
    }

    private async Task PutAsync(Fetched fetched, RegistryManifest record, CancellationToken stop)
    {
        using var scope = content.Protect();
        await Task.Run(() => content.Blobs.Put(new MemoryStream(fetched.Manifest.Bytes), record.Digest, scope), stop);
        await copies.SpreadAsync([new() { Digest = record.Digest, Size = record.Size }, .. record.Blobs], stop);
        var change = await parts.Catalog.PutAsync(
            new ManifestPut
            {
                Repository = fetched.From.Local, Manifest = record, Tags = [.. fetched.Tags.Keys.Order(StringComparer.Ordinal)],
            }, stop);
        if (change.Refusal is { } refusal)
            parts.Log.MirrorFailed(fetched.From.Local, record.Digest, refusal);
        else
            parts.Log.Mirrored(fetched.From.Local, record.Digest);
    }

    private sealed record Fetched(MirroredRepository From, RemoteManifest Manifest, RegistryManifest Record, long At)
    {
        internal ConcurrentDictionary<string, bool> Tags { get; } = new(StringComparer.Ordinal);

        /// <summary>The registry has it with all that it names.</summary>
        internal bool IsKept { get; set; }
    }
}
