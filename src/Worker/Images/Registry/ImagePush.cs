using System.Collections.Immutable;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// Pushes one image to a registry: the layers in parallel, then the config, then the manifest, which makes them an image.
/// </summary>
internal sealed class ImagePush(
    ImageStorage content, RegistrySession session, RegistryClientSettings host, Pins.Scope scope, IProgress<ProgressMessage> progress)
{
    internal async Task RunAsync(ImageReference name, StoredImage image, CancellationToken stop)
    {
        if (!image.Members.IsEmpty)
        {
            await IndexAsync(name, image, stop);
            return;
        }

        foreach (var digest in image.Blobs.Concat(image.Document.Rootfs.DiffIds))
            scope.Add(digest);
        var upload = new BlobUpload(session, name.Path, host, content.Blobs);
        var state = content.Catalog.State;
        var diffIds = image.Document.Rootfs.DiffIds;
        session.AddScopes(diffIds.SelectMany(d => PushPlan.MountSources(state, name, d)).Distinct(StringComparer.Ordinal)
            .Select(n => $"repository:{n}:pull"));
        var sent = new Descriptor[diffIds.Length];
        // A layer that the image contains twice is sent once.
        await Parallel.ForEachAsync(
            Enumerable.Range(0, diffIds.Length).GroupBy(i => diffIds[i], StringComparer.Ordinal),
            new ParallelOptions { MaxDegreeOfParallelism = host.Options.MaxUploads, CancellationToken = stop },
            async (positions, cancel) =>
            {
                var layer = await LayerAsync(
                    upload, image.Layers[positions.First()], positions.Key, PushPlan.MountSources(state, name, positions.Key), cancel);
                foreach (var i in positions)
                    sent[i] = layer;
            });
        var config = new Blob(image.Id, content.Blobs.SizeOf(image.Id));
        if (!await upload.HasAsync(image.Id, stop))
            await upload.RunAsync(config, $"the config of {name.Familiar}", _ => { }, stop);
        await ManifestAsync(name, image, config.Size, [.. sent], stop);
    }

    /// <summary>
    /// Pushes an index as it is, because its statements name the manifests by their digests: first what the manifests name, then these,
    /// then the index.
    /// </summary>
    private async Task IndexAsync(ImageReference name, StoredImage index, CancellationToken stop)
    {
        foreach (var digest in index.Blobs)
            scope.Add(digest);
        var upload = new BlobUpload(session, name.Path, host, content.Blobs);
        var blobs = index.Members.SelectMany(m => m.Layers.Where(l => l.Urls is null or { Count: 0 }).Select(l => l.Digest).Append(m.Id));
        await Parallel.ForEachAsync(
            blobs.Distinct(StringComparer.Ordinal),
            new ParallelOptions { MaxDegreeOfParallelism = host.Options.MaxUploads, CancellationToken = stop },
            async (digest, cancel) =>
            {
                var transfer = new TransferProgress(progress, ImageIds.Short(digest), host.Time);
                transfer.ReportStatus("Preparing");
                if (await IsThereAsync(upload, digest, [], transfer, cancel))
                    return;
                var blob = new Blob(digest, content.Blobs.SizeOf(digest));
                await upload.RunAsync(
                    blob, $"content {ImageIds.Short(digest)}", current => transfer.ReportBytes("Pushing", current, blob.Size), cancel);
                transfer.ReportStatus("Pushed");
            });
        var manifests = new Manifests(session, name);
        async Task PutAsync(string reference, Descriptor manifest) => await manifests.PutAsync(
            reference, manifest.MediaType, await File.ReadAllBytesAsync(content.Blobs.PathOf(manifest.Digest), stop), stop);
        foreach (var member in index.Members)
            await PutAsync(member.Manifest.Digest, member.Manifest);
        await PutAsync(name.Tag!, index.Manifest);
        await Task.Run(() => content.Publish([(index, [name.WithDigest(index.Manifest.Digest)])]), stop);
        progress.Report(ProgressMessage.State($"{name.Tag}: digest: {index.Manifest.Digest} size: {index.Manifest.Size}"));
    }

    private async Task<Descriptor> LayerAsync(
        BlobUpload upload, Descriptor stored, string diffId, ImmutableArray<string> neighbours, CancellationToken stop)
    {
        var transfer = new TransferProgress(progress, ImageIds.Short(diffId), host.Time);
        if (stored.Urls is { Count: > 0 })
        {
            transfer.ReportStatus("Skipped foreign layer"); // its licence forbids to distribute it, and it has a URL of its own
            return stored;
        }

        transfer.ReportStatus("Preparing");
        var isPlain = stored.MediaType is MediaTypes.Layer or MediaTypes.DockerLayer;
        var blob = (isPlain ? content.Layers.CompressedAs(diffId) : new Blob(stored.Digest, stored.Size))
            ?? await content.CompressAsync(stored, diffId, scope, stop);
        scope.Add(blob.Digest); // another push may have created it, and may end before this one
        if (!await IsThereAsync(upload, blob.Digest, neighbours, transfer, stop))
        {
            if (!content.Blobs.Has(blob.Digest))
                blob = await content.CompressAsync(stored, diffId, scope, stop);
            await upload.RunAsync(blob, $"layer {ImageIds.Short(diffId)}", current => transfer.ReportBytes("Pushing", current, blob.Size), stop);
            transfer.ReportStatus("Pushed");
        }
        return new() { MediaType = isPlain ? MediaTypes.LayerGzip : stored.MediaType, Digest = blob.Digest, Size = blob.Size };
    }

    private static async Task<bool> IsThereAsync(
        BlobUpload upload, string digest, ImmutableArray<string> neighbours, TransferProgress transfer, CancellationToken stop)
    {
        if (await upload.HasAsync(digest, stop))
        {
            transfer.ReportStatus("Layer already exists");
            return true;
        }
        foreach (var neighbour in neighbours)
        {
            if (!await upload.MountAsync(digest, neighbour, stop))
                continue;
            transfer.ReportStatus($"Mounted from {neighbour}");
            return true;
        }
        return false;
    }

    private async Task ManifestAsync(
        ImageReference name, StoredImage image, long configSize, ImmutableArray<Descriptor> sent, CancellationToken stop)
    {
        var written = PushPlan.Manifest(image, configSize, sent);
        var bytes = written is null
            ? await File.ReadAllBytesAsync(content.Blobs.PathOf(image.Manifest.Digest), stop)
            : OciContentJson.OciManifest.Write(written);
        var digest = Digests.Compute(SHA256.HashData(bytes));
        using var response = await session.SendAsync(
            HttpMethod.Put,
            $"v2/{name.Path}/manifests/{name.Tag}",
            r =>
            {
                r.Content = new ByteArrayContent(bytes);
                r.Content.Headers.ContentType = new MediaTypeHeaderValue(written?.MediaType ?? image.Manifest.MediaType);
            },
            stop);
        await session.CheckAsync(response, $"manifest for {name.Familiar}", stop);
        if (content.Catalog.State.Images.ContainsKey(image.Id)) // else it is a build cache, or part of an index
            await Task.Run(() => content.Publish([(image, [name.WithDigest(digest)])]), stop);
        progress.Report(ProgressMessage.State($"{name.Tag}: digest: {digest} size: {bytes.Length}"));
        progress.Report(new() { Aux = new(null) { Tag = name.Tag, Digest = digest, Size = bytes.Length } });
        content.PublishEvent("push", image.Id, name.Familiar);
    }
}
