using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>
/// Reads archives as <c>docker save</c>, <c>skopeo</c>, <c>podman</c> and <c>umoci</c> write them. Loads all images of an archive or none.
/// </summary>
/// <param name="platform">Of each image only the one for this platform is loaded; null: all that the archive has.</param>
internal sealed class ArchiveLoader(ImageStorage content, IProgress<ProgressMessage> progress, OciPlatform? platform = null)
{
    private readonly Pins.Scope scope = content.Pins.Open();

    internal async Task<ImmutableArray<string>> LoadAsync(Stream archive, CancellationToken stop)
    {
        using var ended = scope;
        using var spool = await Spool.ReceiveAsync(archive, content.Blobs, "the archive", stop);
        var images = await Task.Run(() => Read(new ArchiveIndex(spool)), stop);
        if (platform is not null)
            images = [.. images.Select(i => (i.Image.Demand(platform, i.Names.FirstOrDefault()?.Familiar ?? i.Image.Id), i.Names))];
        foreach (var (image, _) in images)
            await content.UnpackAsync(image, ended, stop);
        var (before, _) = await Task.Run(() => content.Publish(images), stop);
        foreach (var (image, names) in images)
            Report(image, names, before);
        return [.. images.Select(i => i.Image.Id)];
    }

    private void Report(StoredImage image, ImmutableArray<ImageReference> names, CatalogState before)
    {
        content.PublishEvent("load", image.Id, names.IsEmpty ? image.Id : names[0].Familiar);
        if (names.IsEmpty)
            progress.Report(ProgressMessage.Text($"Loaded image ID: {image.Id}\n"));
        foreach (var name in names)
        {
            if (before.Names.TryGetValue(name.Canonical, out var old) && old != image.Id)
                progress.Report(
                    ProgressMessage.Text(
                        $"The image {name.Familiar} already exists, renaming the old one with ID {old} to empty string\n"));
            progress.Report(ProgressMessage.Text($"Loaded image: {name.Familiar}\n"));
        }
    }

    private ImmutableArray<(StoredImage Image, ImmutableArray<ImageReference> Names)> Read(ArchiveIndex archive)
    {
        // Current docker-archives also contain an OCI layout. Only that one can have an index.
        if (archive.Has("manifest.json") && !(archive.Has("index.json") && Listed(archive).Any(d => HasAllPlatforms(archive, d))))
            return [.. archive.Json("manifest.json", OciContentJson.ImmutableArrayDockerArchiveImage)
                .Select(i => ReadDocker(archive, i))];
        if (archive.Has("index.json"))
            return ReadOci(archive);
        throw ImageException.Bad(archive.Has("repositories")
            ? "the archive has Docker's format from before version 1.10, which is not supported"
            : "this is not an image archive: it contains neither manifest.json nor index.json (use 'image import' for a root file system)");
    }

    private (StoredImage, ImmutableArray<ImageReference>) ReadDocker(ArchiveIndex archive, DockerArchiveImage listed)
    {
        var names = (listed.RepoTags ?? []).Select(ImageReference.Parse).ToImmutableArray();
        var config = archive.Bytes(listed.Config);
        var id = Digests.Compute(SHA256.HashData(config));
        var promised = Digests.Sha256 + Path.GetFileNameWithoutExtension(listed.Config);
        if (Digests.IsValid(promised) && promised != id)
            throw ImageException.Bad($"the archive's config {listed.Config} does not match its name: its digest is {id}");
        var document = ArchiveIndex.Parse(config, listed.Config, ImageJson.ImageDocument);
        if (document.Rootfs.DiffIds.Length != listed.Layers.Count)
            throw ImageException.Bad(
                $"the archive lists {listed.Layers.Count} layers for {listed.Config}, which has {document.Rootfs.DiffIds.Length}");
        var layers = listed.Layers.Select((file, i) => TakeLayer(archive, file, document.Rootfs.DiffIds[i]));
        return (content.Write(config, document, [.. layers], scope), names);
    }

    private Descriptor TakeLayer(ArchiveIndex archive, string file, string diffId)
    {
        using var layer = archive.Open(file);
        var compression = Compression.KindOf(layer);
        scope.Add(diffId);
        // Uncompressed content has the diff id as its digest; existing content was checked when it was stored.
        if (compression == CompressionKind.None && content.Blobs.Has(diffId))
        {
            progress.Report(ProgressMessage.State("Layer already exists", ImageIds.Short(diffId)));
            return new() { MediaType = MediaTypes.Layer, Digest = diffId, Size = layer.Length };
        }
        progress.Report(ProgressMessage.State("Loading layer", ImageIds.Short(diffId)) with { ProgressDetail = new(0, layer.Length) });
        // Registries and other nodes take layers plain, or compressed with gzip or zstd.
        var isKept = compression is CompressionKind.Gzip or CompressionKind.Zstd;
        using var stored = isKept ? null : Compression.Open(layer, $"layer {file}");
        var blob = content.Blobs.Put(stored ?? layer, isKept ? null : diffId, scope);
        progress.Report(ProgressMessage.State("Loading layer", ImageIds.Short(diffId)) with { ProgressDetail = new(blob.Size, blob.Size) });
        return new() { MediaType = LayerType(compression), Digest = blob.Digest, Size = blob.Size };
    }

    private static string LayerType(CompressionKind compression) => compression switch
    {
        CompressionKind.Gzip => MediaTypes.LayerGzip,
        CompressionKind.Zstd => MediaTypes.LayerZstd,
        _ => MediaTypes.Layer,
    };

    private ImmutableArray<(StoredImage, ImmutableArray<ImageReference>)> ReadOci(ArchiveIndex archive)
    {
        var chosen = Listed(archive)
            .SelectMany(d => HasAllPlatforms(archive, d) ? [(d, d.Annotations)] : Manifests(archive, d, d.Annotations))
            .ToList();
        if (chosen.Count == 0)
            throw ImageException.Bad($"the archive contains no image for {HostPlatform.Os}/{HostPlatform.Architecture}");
        // An image with several names has several descriptors with the same digest.
        return [.. chosen.GroupBy(c => c.Descriptor.Digest, StringComparer.Ordinal)
            .Select(
                g => (ReadListed(archive, g.First().Descriptor), g.SelectMany(c => Names(c.Annotations)).Distinct().ToImmutableArray()))];
    }

    private static ImmutableArray<Descriptor> Listed(ArchiveIndex archive) =>
        archive.Json("index.json", OciContentJson.OciIndex).Manifests;

    /// <summary>
    /// Whether the archive has an index with the images for all its platforms. Others, which Docker writes of an image that it pulled for
    /// one platform, give only that image.
    /// </summary>
    private static bool HasAllPlatforms(ArchiveIndex archive, Descriptor listed) => listed.IsIndex && Members(archive, listed).All(member =>
    {
        if (member.IsIndex || !archive.Has(BlobName(member.Digest)))
            return false;
        var manifest = ArchiveIndex.Parse(Checked(archive, member), member.Digest, OciContentJson.OciManifest);
        return manifest.Layers.Append(manifest.Config).All(b => archive.Has(BlobName(b.Digest)));
    });

    private static ImmutableArray<Descriptor> Members(ArchiveIndex archive, Descriptor index) =>
        ArchiveIndex.Parse(Checked(archive, index), index.Digest, OciContentJson.OciIndex).Manifests;

    private StoredImage ReadListed(ArchiveIndex archive, Descriptor listed)
    {
        if (!listed.IsIndex)
            return ReadManifest(archive, listed);
        foreach (var member in Members(archive, listed))
        {
            var bytes = Checked(archive, member);
            var manifest = ArchiveIndex.Parse(bytes, member.Digest, OciContentJson.OciManifest);
            foreach (var layer in manifest.Layers)
                TakeBlob(archive, layer, layer.Digest);
            content.Blobs.Put(Checked(archive, manifest.Config), scope);
            content.Blobs.Put(bytes, scope);
        }
        content.Blobs.Put(Checked(archive, listed), scope);
        return content.Catalog.Read(new() { MediaType = listed.MediaType, Digest = listed.Digest, Size = listed.Size });
    }

    private static IEnumerable<(Descriptor Descriptor, ImmutableSortedDictionary<string, string>? Annotations)> Manifests(
        ArchiveIndex archive, Descriptor descriptor, ImmutableSortedDictionary<string, string>? annotations)
    {
        if (descriptor.Platform is { } p && (p.Os != HostPlatform.Os || p.Architecture != HostPlatform.Architecture))
            return [];
        return descriptor.IsIndex
            ? Members(archive, descriptor).Where(m => !m.IsIndex).SelectMany(m => Manifests(archive, m, annotations)).Take(1)
            : [(descriptor, annotations)];
    }

    private StoredImage ReadManifest(ArchiveIndex archive, Descriptor descriptor)
    {
        if (descriptor.MediaType is not (MediaTypes.Manifest or MediaTypes.DockerManifest))
            throw ImageException.Bad($"the archive contains {descriptor.MediaType}, which is not an image manifest");
        var bytes = Checked(archive, descriptor);
        var manifest = ArchiveIndex.Parse(bytes, descriptor.Digest, OciContentJson.OciManifest);
        var config = Checked(archive, manifest.Config);
        var document = ArchiveIndex.Parse(config, manifest.Config.Digest, ImageJson.ImageDocument);
        if (manifest.Layers.Length != document.Rootfs.DiffIds.Length || document.Os.Length == 0)
            throw ImageException.Bad($"{descriptor.Digest} in the archive is not an image: its config ({manifest.Config.MediaType}) does not describe its layers");
        for (var i = 0; i < manifest.Layers.Length; i++)
            TakeBlob(archive, manifest.Layers[i], document.Rootfs.DiffIds[i]);
        content.Blobs.Put(config, scope);
        var blob = content.Blobs.Put(bytes, scope);
        var stored = new Descriptor { MediaType = descriptor.MediaType, Digest = blob.Digest, Size = blob.Size };
        return new(manifest.Config.Digest, stored, manifest.Layers, document);
    }

    private void TakeBlob(ArchiveIndex archive, Descriptor layer, string diffId)
    {
        scope.Add(layer.Digest);
        scope.Add(diffId);
        if (content.Blobs.Has(layer.Digest))
        {
            progress.Report(ProgressMessage.State("Layer already exists", ImageIds.Short(diffId)));
            return;
        }
        using var source = archive.Open(BlobName(layer.Digest));
        progress.Report(
            ProgressMessage.State("Loading layer", ImageIds.Short(diffId)) with { ProgressDetail = new(source.Length, source.Length) });
        content.Blobs.Put(source, layer.Digest, scope);
    }

    private static byte[] Checked(ArchiveIndex archive, Descriptor descriptor)
    {
        var bytes = archive.Bytes(BlobName(descriptor.Digest));
        var actual = Digests.Compute(SHA256.HashData(bytes));
        return actual == descriptor.Digest
            ? bytes
            : throw ImageException.Bad(
                $"content does not match its digest: expected {descriptor.Digest}, but the {bytes.Length} bytes have {actual}");
    }

    private static string BlobName(string digest) => $"blobs/sha256/{Digests.Hex(digest)}";

    // ref.name may be a bare tag (umoci, OCI layouts). Then the repository is unknown, and the image gets no name.
    private static IEnumerable<ImageReference> Names(ImmutableSortedDictionary<string, string>? annotations)
    {
        var name = annotations?.GetValueOrDefault(Annotations.ContainerdName) ?? annotations?.GetValueOrDefault(Annotations.RefName);
        if (name is not null && name.AsSpan().IndexOfAny(':', '/') >= 0 && ImageReference.TryParse(name, out var reference, out _))
            yield return reference!;
    }
}
