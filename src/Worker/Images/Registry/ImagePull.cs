using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.PeerDownloads;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Images.Trust;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// Pulls one image from a registry: the manifest, the config, and the layers in parallel, each of which is unpacked when it has arrived.
/// </summary>
internal sealed class ImagePull(
    ImageStorage content, BlobDownloads downloads, RegistrySession session, RegistryClientSettings host, Pins.Scope scope)
{
    internal required IProgress<ProgressMessage> Progress { get; init; }

    /// <summary>Other members of the cluster that may have the layers; null: the image comes from a registry.</summary>
    internal LayerNodes? Members { get; init; }

    internal PullOptions Choice { get; init; } = PullOptions.Default;

    /// <inheritdoc cref="ImageLookups.ListFetched"/>
    internal IReadOnlyList<RemoteManifest> Fetched { get; init; } = [];

    /// <summary>Returns the image's ID.</summary>
    internal async Task<string> RunAsync(ImageReference name, CancellationToken stop)
    {
        var manifests = new Manifests(session, name);
        var signatures = new SignatureCheck(session, host.Options.TrustRoot, content.Signed);
        if (await UnchangedAsync(manifests, name, stop) is var (digest, known))
        {
            await signatures.DemandAsync(name, digest, stop);
            Progress.Report(ProgressMessage.State($"Pulling from {name.Path}", name.Digest ?? name.Tag));
            return await NameAsync(known, name, digest, stop);
        }

        // HEAD shows that the registry still gives the image to this caller, and is not counted as a pull.
        if (Fetched.Count > 0 && session.Endpoint.Member is null && await manifests.DigestAsync(stop) == name.Digest)
            manifests = new(session, name) { Fetched = Fetched };
        var head = await manifests.HeadAsync(stop);
        await signatures.DemandAsync(name, head.Descriptor.Digest, stop);
        Progress.Report(ProgressMessage.State($"Pulling from {name.Path}", name.Digest ?? name.Tag));
        if (Choice.AllPlatforms && head.IsIndex)
            return await NameAsync(await FetchAllAsync(manifests, head, name, stop), name, head.Descriptor.Digest, stop);
        if (head.IsIndex) // with it, this host can prove to another node that its image belongs to the digest
            await Task.Run(() => content.Blobs.Put(head.Bytes, scope), stop);
        var manifest = await manifests.ForAsync(Choice.Platform, head, stop);
        var image = Known(Read(manifest, name).Config.Digest) ?? await FetchAsync(manifest, name, stop);
        return await NameAsync(image, name, (Choice.LeavesTag ? manifest : head).Descriptor.Digest, stop);
    }

    /// <summary>The image, if this host has pulled it by this name before and the name still leads to it in the registry.</summary>
    private async Task<(string Digest, StoredImage Image)?> UnchangedAsync(Manifests manifests, ImageReference name, CancellationToken stop)
    {
        var state = content.Catalog.State;
        if (session.Endpoint.Member is not null || Choice.LeavesTag || !state.Names.ContainsKey(name.Canonical)
            || await manifests.DigestAsync(stop) is not { } digest)
            return null;
        return state.Names.TryGetValue(name.WithDigest(digest).Canonical, out var id) && Known(id) is { } image && Has(image)
            ? (digest, image)
            : null;

        // What the name leads to may be an image for any platform, which is then meant. An index has to have the right one.
        bool Has(StoredImage image) => (image.Manifest.Digest == digest && (Choice.AllPlatforms || image.Members.IsEmpty))
            || (!Choice.AllPlatforms && image.For(Choice.Platform) is not null);
    }

    private async Task<string> NameAsync(StoredImage image, ImageReference name, string digest, CancellationToken stop)
    {
        var names = NamesOf(name, digest);
        var (before, _) = await Task.Run(() => content.Publish([(image, names)]), stop);
        Progress.Report(ProgressMessage.State($"Digest: {digest}"));
        Progress.Report(ProgressMessage.State(names is [var first, ..] && before.Names.GetValueOrDefault(first.Canonical) == image.Id
            ? $"Status: Image is up to date for {name.Familiar}"
            : $"Status: Downloaded newer image for {name.Familiar}"));
        content.PublishEvent("pull", image.Id, name.Familiar);
        return image.Id;
    }

    /// <summary>The image also gets a name with its digest if a registry sent it. An image from a manager may be in no registry.</summary>
    private ImmutableArray<ImageReference> NamesOf(ImageReference name, string digest) =>
        Choice.LeavesTag ? [name.WithDigest(digest)]
        : name.Digest is not null ? [name.WithDigest(name.Digest)]
        : session.Endpoint.Peer is not null && name.FamiliarRepository == "sha256" ? [] // the name is the image's ID
        : session.Endpoint.Member is not null ? [name]
        : [name, name.WithDigest(digest)];

    /// <summary>Returns the image if this host has it under any name. Its content is kept until the pull ends.</summary>
    private StoredImage? Known(string id)
    {
        if (content.Catalog.State.Images.GetValueOrDefault(id) is not { } image)
            return null;
        foreach (var digest in image.Blobs.Concat(image.Document.Rootfs.DiffIds))
            scope.Add(digest);
        // It may have been removed before it was pinned.
        return content.Catalog.State.Images.ContainsKey(id) ? image : null;
    }

    private async Task<StoredImage> FetchAsync(RemoteManifest remote, ImageReference name, CancellationToken stop)
    {
        var manifest = Read(remote, name);
        var document = await ConfigAsync(manifest, name, stop);
        if (session.Endpoint.Member is not null && !Choice.AllPlatforms && document.Architecture != HostPlatform.Architecture)
            throw new ImageException(ImageFault.NotFound, $"{session.Endpoint.Name} has {name.Familiar} for {document.Architecture}, but this host needs {HostPlatform.Architecture}");
        var staysPacked = FileImages.HoldsFiles(document);
        await InParallelAsync(
            manifest.Layers.Zip(document.Rootfs.DiffIds),
            (layer, cancel) => LayerAsync(layer.First, staysPacked ? null : layer.Second, name, cancel), stop);
        var blob = await Task.Run(() => content.Blobs.Put(remote.Bytes, scope), stop);
        return new(manifest.Config.Digest, new() { MediaType = remote.Descriptor.MediaType, Digest = blob.Digest, Size = blob.Size },
            manifest.Layers, document);
    }

    /// <summary>Brings everything that an index names. Only the layers that this host runs are unpacked.</summary>
    private async Task<StoredImage> FetchAllAsync(Manifests manifests, RemoteManifest index, ImageReference name, CancellationToken stop)
    {
        foreach (var listed in index.Index(name.Familiar).Manifests)
        {
            if (listed.IsIndex)
                throw ImageException.Invalid(
                    $"the index of {name.Familiar} contains another index, {listed.Digest}, which is not supported");
            var remote = await manifests.GetAsync(listed, stop);
            var manifest = Read(remote, name);
            await FetchAsync(manifest.Config, name, $"the config of {name.Familiar} for {listed.Platform}", _ => { }, stop);
            await InParallelAsync(manifest.Layers, (layer, cancel) => LayerAsync(layer, null, name, cancel), stop);
            await Task.Run(() => content.Blobs.Put(remote.Bytes, scope), stop);
        }

        await Task.Run(() => content.Blobs.Put(index.Bytes, scope), stop);
        var image = await Task.Run(() => content.Catalog.Read(index.Descriptor), stop);
        await content.UnpackAsync(image, scope, stop);
        return image;
    }

    private static OciManifest Read(RemoteManifest manifest, ImageReference name)
    {
        var read = RegistryResponseReader.Parse(manifest.Bytes, $"the manifest of {name.Familiar}", OciContentJson.OciManifest);
        foreach (var blob in read.Layers.Add(read.Config).Where(b => !Digests.IsValid(b.Digest) || b.Size < 0))
            throw ImageException.Bad(
                $"the manifest of {name.Familiar} contains an invalid sha256 digest or size: \"{blob.Digest}\" with {blob.Size} bytes");
        return read;
    }

    private async Task<ImageDocument> ConfigAsync(OciManifest manifest, ImageReference name, CancellationToken stop)
    {
        var what = $"the config of {name.Familiar}";
        if (manifest.Config.Size > RegistryResponseReader.MaxDocumentBytes)
            throw ImageException.Bad($"{what} is too large: {manifest.Config.Size} bytes");
        await FetchAsync(manifest.Config, name, what, _ => { }, stop);
        await using var config = content.Blobs.Open(manifest.Config.Digest);
        var bytes = new byte[config.Length];
        await config.ReadExactlyAsync(bytes, stop);
        var document = RegistryResponseReader.Parse(bytes, what, ImageJson.ImageDocument);
        return manifest.Layers.Length == document.Rootfs.DiffIds.Length && document.Os.Length > 0
            && document.Rootfs.DiffIds.All(Digests.IsValid)
            ? document
            : throw ImageException.Bad(
                $"{name.Familiar} is not an image: its config ({manifest.Config.MediaType}) does not describe its layers");
    }

    private static async Task InParallelAsync<T>(IEnumerable<T> all, Func<T, CancellationToken, Task> bring, CancellationToken stop)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var layers = all.Select(one => bring(one, linked.Token)).ToList();
        // The first failure cancels the other layers. The pull returns only after all of them have ended.
        while (layers.Count > 0)
        {
            var ended = await Task.WhenAny(layers);
            layers.Remove(ended);
            if (ended.IsCompletedSuccessfully)
                continue;
            await linked.CancelAsync();
            await Task.WhenAll(layers)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await ended;
        }
    }

    /// <param name="diffId">Null: the layer is not unpacked.</param>
    private async Task LayerAsync(Descriptor layer, string? diffId, ImageReference name, CancellationToken stop)
    {
        var transfer = new TransferProgress(Progress, ImageIds.Short(layer.Digest), host.Time);
        scope.Add(layer.Digest);
        if (diffId is not null)
            scope.Add(diffId);
        if (content.Blobs.Has(layer.Digest) && (diffId is null || content.Layers.Has(diffId)))
        {
            transfer.ReportStatus("Already exists");
            return;
        }
        transfer.ReportStatus("Pulling fs layer");
        await FetchAsync(layer, name, $"layer {ImageIds.Short(layer.Digest)} of {name.Familiar}",
            current => transfer.ReportBytes("Downloading", current, layer.Size), stop);
        transfer.ReportStatus("Download complete");
        if (diffId is not null)
        {
            transfer.ReportBytes("Extracting", layer.Size, layer.Size);
            await content.UnpackLayerAsync(diffId, layer.Digest, stop);
        }

        transfer.ReportStatus("Pull complete");
    }

    private Task FetchAsync(Descriptor blob, ImageReference name, string what, Action<long> onProgress, CancellationToken stop)
    {
        scope.Add(blob.Digest);
        return downloads.EnsureAsync(
            blob.Digest,
            () => content.Blobs.TryTake(blob.Digest, content.RegistryBlobs),
            async () =>
            {
                content.Blobs.EnsureFreeSpace(blob.Size, what);
                if (Members is null || new ChunkGrid(blob.Size).Count <= 1
                    || !await LayerFetch.TryAsync(Members, host, content, new(blob, scope, onProgress), stop))
                    await new BlobDownload(session, name.Path, host, content.Blobs, scope).RunAsync(blob, what, onProgress, stop);
            },
            stop);
    }
}
