using System.Collections.Immutable;
using System.IO.Compression;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.PeerDownloads;
using Orchestrator.Worker.Images.Trust;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Content;

/// <summary>The on-disk storage of images: blobs, unpacked layers, the catalog and the build cache.</summary>
internal sealed class ImageStorage(
    string dataRoot, IContentReferences references, CorruptRecordStore unreadable, TimeProvider time,
    Action<ImageEvent> onEvent) : IDisposable
{
    internal SpaceRequests Space { get; } = new(dataRoot);
    internal Pins Pins { get; } = new();
    internal BlobStore Blobs => field ??= new(Path.Combine(dataRoot, "content"), Pins, Space, Layers);

    /// <summary>
    /// The content that this host keeps for the cluster's registry. It is apart from the images' content, so that no removal of images
    /// deletes it. A blob that both have is one file with two names.
    /// </summary>
    internal BlobStore RegistryBlobs => field ??= new(Path.Combine(dataRoot, "registry"), RegistryPins, Space);
    internal Pins RegistryPins { get; } = new();
    internal LayerStore Layers => field ??= new(Path.Combine(dataRoot, "layers"), Pins, Space);
    internal ImageCatalog Catalog => field ??= new(Blobs, unreadable);
    internal LayerLeaseStore Holders => field ??= new(Path.Combine(dataRoot, "layers", "holders.log"));
    internal ImageUse Use => LazyInitializer.EnsureInitialized(ref field, () => new(Blobs, time));
    internal SignedDigests Signed => field ??= new(Path.Combine(dataRoot, "content", "signed"));
    internal DeployedImages Deployed => field ??= new(Path.Combine(dataRoot, "content", "deployed"));
    internal LayerShares Shares => field ??= new(Blobs, time);
    internal DateTimeOffset Now => time.GetUtcNow();

    public void Dispose() => Holders.Dispose();

    /// <summary>
    /// Reads what is on disk and removes what a crash left. Returns an error message for each damaged image. Those images are left out.
    /// </summary>
    internal ImmutableArray<string> Load()
    {
        Blobs.Prepare();
        Layers.Prepare();
        Holders.Load();
        references.Load();
        var problems = Catalog.Load();
        // It is unknown which content a damaged image uses, so nothing is deleted if there is one.
        if (problems.IsEmpty)
            Collect();
        foreach (var blob in Blobs.All())
            Blobs.DeleteIfUnpacked(blob.Digest);
        return problems;
    }

    /// <summary>
    /// Writes config and manifest of an image whose layer blobs are in the store. The image has no name yet, and the scope protects its
    /// content.
    /// </summary>
    internal StoredImage Write(ReadOnlySpan<byte> config, ImageDocument document, ImmutableArray<Descriptor> layers, Pins.Scope scope)
    {
        var configBlob = Blobs.Put(config, scope);
        var manifest = new OciManifest
        {
            MediaType = MediaTypes.Manifest,
            Config = new() { MediaType = MediaTypes.Config, Digest = configBlob.Digest, Size = configBlob.Size },
            Layers = layers,
        };
        var blob = Blobs.Put(OciContentJson.OciManifest.Write(manifest), scope);
        return new(configBlob.Digest, new() { MediaType = MediaTypes.Manifest, Digest = blob.Digest, Size = blob.Size }, layers, document);
    }

    /// <summary>
    /// Compresses a layer for registries. Layers that were built on this host are stored uncompressed, and without a user the compressed
    /// copy is deleted after the operation.
    /// </summary>
    internal Task<Blob> CompressAsync(Descriptor stored, string diffId, Pins.Scope scope, CancellationToken stop) => Task.Run(
        () =>
        {
            using var writer = Blobs.Writer(scope);
            using (var plain = Blobs.Open(stored.Digest))
            using (var gzip = new GZipStream(writer, CompressionLevel.Optimal, leaveOpen: true))
                plain.CopyTo(gzip);
            var blob = writer.Commit();
            Layers.RecordCompressed(diffId, blob);
            return blob;
        },
        stop);

    /// <summary>Writes an index of images and statements whose content is in the store. Their descriptors have their platforms.</summary>
    internal StoredImage WriteIndex(ImmutableArray<StoredImage> members, Pins.Scope scope)
    {
        var index = new OciIndex { MediaType = MediaTypes.Index, Manifests = [.. members.Select(m => m.Manifest)] };
        var blob = Blobs.Put(OciContentJson.OciIndex.Write(index), scope);
        return StoredImage.OfIndex(new() { MediaType = MediaTypes.Index, Digest = blob.Digest, Size = blob.Size }, members);
    }

    /// <summary>
    /// Unpacks the image's layers that are not unpacked yet. They do not depend on each other, so this happens in parallel.
    /// </summary>
    internal Task UnpackAsync(StoredImage image, Pins.Scope scope, CancellationToken stop)
    {
        foreach (var diffId in image.Document.Rootfs.DiffIds)
            scope.Add(diffId);
        var missing = Enumerable.Range(0, image.Layers.Length).Where(i => !Layers.Has(image.Document.Rootfs.DiffIds[i])).ToList();
        var options = new ParallelOptions { MaxDegreeOfParallelism = Math.Min(4, Environment.ProcessorCount), CancellationToken = stop };
        return missing.Count == 0
            ? Task.CompletedTask
            : Parallel.ForEachAsync(missing, options, async (i, cancel) =>
                await UnpackLayerAsync(image.Document.Rootfs.DiffIds[i], image.Layers[i].Digest, cancel));
    }

    /// <summary>Unpacks a layer unless it exists. An uncompressed blob then takes no space of its own. Pin both digests before.</summary>
    /// <exception cref="ImageException">The blob's uncompressed content does not match the diff ID, or cannot be unpacked.</exception>
    internal async Task UnpackLayerAsync(string diffId, string blob, CancellationToken stop)
    {
        await Layers.EnsureAsync(diffId, () => Blobs.Open(blob), stop);
        Blobs.DeleteIfUnpacked(blob);
    }

    /// <summary>Adds images and names to the catalog in one step. A name that another image has moves to the new one.</summary>
    /// <param name="tagged">The time, if this host gives the names; null if they come with the images.</param>
    internal (CatalogState Before, CatalogState After) Publish(
        IEnumerable<(StoredImage Image, ImmutableArray<ImageReference> Names)> images, DateTimeOffset? tagged = null)
    {
        var published = images.ToList();
        foreach (var (image, _) in published)
            Use.Mark(image.Id);
        return Catalog.Update(state =>
        {
            var (names, all) = (state.Names, state.Images);
            foreach (var (image, references) in published)
            {
                var known = all.GetValueOrDefault(image.Id);
                if (known is null || (tagged is not null && !references.IsEmpty))
                    all = all.SetItem(
                        image.Id, (known ?? image) with { Tagged = references.IsEmpty ? null : tagged, NotBuiltHere = image.NotBuiltHere });
                names = names.SetItems(references.Select(r => KeyValuePair.Create(r.Canonical, image.Id)));
            }
            return names == state.Names && all == state.Images ? state : new(names, all);
        });
    }

    internal void PublishEvent(string action, string id, string name, string? reason = null) => onEvent(new(action, id, name, Now)
    {
        // A client that selects by label expects one event for each name that a build gives.
        Labels = action is "create" or "build" ? null : Catalog.State.Images.GetValueOrDefault(id)?.Here.Document.Config?.Labels,
        Reason = reason,
    });

    /// <summary>Every image, newest first.</summary>
    internal ImmutableArray<ImageRecord> List()
    {
        var state = Catalog.State;
        return
        [
            .. state.Images.Values
                .OrderByDescending(i => i.Document.Created ?? DateTimeOffset.MinValue)
                .ThenBy(i => i.Id, StringComparer.Ordinal)
                .Select(i => ToRecord(state, i)),
        ];
    }

    /// <summary>The image that a service or a filter names. A text that is no name or that several images fit finds none.</summary>
    internal StoredImage? Find(string reference)
    {
        try
        {
            return Catalog.State.ContentOf(reference);
        }
        catch (ImageException e) when (e.Fault == ImageFault.Invalid)
        {
            return null;
        }
    }

    /// <inheritdoc cref="IImageLayers.MarkUsed"/>
    internal void MarkUsed(string reference)
    {
        if (Find(reference) is { } image)
            Use.Mark(image.Id);
    }

    /// <summary>The holders (container ids) that use an image.</summary>
    internal ImmutableArray<string> HoldersOf(string imageId) =>
        [.. Holders.All.Where(h => h.ImageId == imageId).Select(h => h.HolderId.Split('+')[0]).Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal)];

    /// <summary>Deletes the layers and blobs that nothing uses. Returns the size of both.</summary>
    internal long Collect()
    {
        var unpacked = Layers.Collect(() => Catalog.State.Images.Values.SelectMany(i => i.Document.Rootfs.DiffIds)
            .Concat(Holders.All.SelectMany(h => h.DiffIds))
            .Concat(references.DiffIds)
            .Concat(NeededBlobs()) // a layer may be the only copy of its blob
            .ToHashSet(StringComparer.Ordinal));
        return unpacked + Blobs.Collect(() => NeededBlobs().ToHashSet(StringComparer.Ordinal));

        IEnumerable<string> NeededBlobs() => Catalog.State.Images.Values.SelectMany(i => i.Blobs)
            .Concat(Catalog.State.Names.Keys.Select(name => name[(name.LastIndexOf('@') + 1)..])) // the indexes that were pulled
            .Concat(references.Blobs);
    }

    /// <summary>If the operation fails, deletes the content that it has added.</summary>
    internal async Task<T> CollectOnFailureAsync<T>(Func<Task<T>> operation)
    {
        try
        {
            return await operation();
        }
        catch
        {
            await Task.Run(Collect, CancellationToken.None);
            throw;
        }
    }

    /// <summary>Describes the image for the users of the store.</summary>
    internal ImageRecord ToRecord(CatalogState state, StoredImage image)
    {
        var names = state.NamesOf(image.Id).Select(ImageReference.Parse).ToImmutableArray();
        var document = image.Document;
        return new()
        {
            Id = image.Id,
            RepoTags = [.. names.Where(n => n.Tag is not null).Select(n => n.Familiar)],
            RepoDigests = [.. names.Where(n => n.Tag is null).Select(n => n.Familiar)],
            ManifestDigest = image.Manifest.Digest,
            Config = document.Config ?? new(),
            Architecture = document.Architecture,
            Variant = document.Variant,
            Os = document.Os,
            Author = document.Author ?? "",
            Comment = document.Comment ?? "",
            Created = document.Created,
            Tagged = image.Tagged,
            NotBuiltHere = image.NotBuiltHere,
            Size = document.Rootfs.DiffIds.Sum(Layers.SizeOf),
            DiffIds = document.Rootfs.DiffIds,
            History = document.History ?? [],
        };
    }
}
