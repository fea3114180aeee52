using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Content;

/// <summary>
/// The image catalog, which owns index.json: every change of names and images is on disk before it becomes visible. The time at which an
/// image got a name that it already had is written with the next such change.
/// </summary>
internal sealed class ImageCatalog(BlobStore blobs, CorruptRecordStore unreadable)
{
    private readonly Lock gate = new();
    private readonly string index = Path.Combine(blobs.Root, "index.json");
    private volatile CatalogState state = CatalogState.Empty;

    internal CatalogState State => state;

    /// <summary>Reads index.json. Returns an error message for each image that is left out because its content is damaged.</summary>
    internal ImmutableArray<string> Load()
    {
        if (!File.Exists(index))
            return [];
        var problems = ImmutableArray.CreateBuilder<string>();
        var read = ReadIndex(problems);
        var (names, images) = (CatalogState.Empty.Names.ToBuilder(), CatalogState.Empty.Images.ToBuilder());
        foreach (var descriptor in read.Manifests)
        {
            var name = descriptor.Annotations?.GetValueOrDefault(Annotations.RefName);
            try
            {
                var image = Read(descriptor with { Annotations = null }) with
                {
                    Tagged = TimeOf(descriptor.Annotations?.GetValueOrDefault(Annotations.Tagged)),
                    NotBuiltHere = descriptor.Annotations?.ContainsKey(Annotations.NotBuiltHere) == true,
                };
                images.TryAdd(image.Id, image);
                if (name is not null)
                    names[name] = image.Id;
            }
            catch (Exception e) when (!LoopWork.EndsProcess(e))
            {
                problems.Add($"image {name ?? descriptor.Digest} is not usable: {e.Message}");
            }
        }
        state = new(names.ToImmutable(), images.ToImmutable());
        return problems.ToImmutable();
    }

    private static DateTimeOffset? TimeOf(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind, out var time) ? time : null;

    private OciIndex ReadIndex(ImmutableArray<string>.Builder problems)
    {
        try
        {
            return OciContentJson.OciIndex.Read(File.ReadAllBytes(this.index)) is { Manifests.IsDefault: false } index
                ? index : throw new JsonException("it lists no images");
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            unreadable.Move(index, "the images' names", damage.Message);
            var found = blobs.Small().Where(IsManifest).ToImmutableArray();
            problems.Add(
                $"{index} was damaged; {found.Length} images were found by their content and have no names: tag or pull them again");
            return new() { Manifests = found };
        }
    }

    private bool IsManifest(Descriptor blob)
    {
        try
        {
            Read(blob);
            return true;
        }
        catch (Exception other) when (!LoopWork.EndsProcess(other))
        {
            return false; // a config, a layer, or an image that is not complete
        }
    }

    /// <summary>Reads an image whose blobs are in the store, or an index with all its images.</summary>
    internal StoredImage Read(Descriptor descriptor)
    {
        if (descriptor.IsIndex)
            return StoredImage.OfIndex(descriptor, [.. Json(descriptor.Digest, OciContentJson.OciIndex).Manifests.Select(Read)]);
        var manifest = Json(descriptor.Digest, OciContentJson.OciManifest);
        var document = Json(manifest.Config.Digest, ImageJson.ImageDocument);
        if (manifest.Layers.Length != document.Rootfs.DiffIds.Length && descriptor.Platform is not { Os: "unknown" })
            throw ImageException.Bad(
                $"manifest {descriptor.Digest} has {manifest.Layers.Length} layers, but its config has {document.Rootfs.DiffIds.Length}");
        foreach (var missing in manifest.Layers.Where(l => !blobs.Has(l.Digest)))
            throw ImageException.Bad($"layer {missing.Digest} is missing");
        return new(manifest.Config.Digest, descriptor, manifest.Layers, document);
    }

    /// <summary>Changes the state and returns the states before and after. To refuse, <paramref name="change"/> throws.</summary>
    internal (CatalogState Before, CatalogState After) Update(Func<CatalogState, CatalogState> change)
    {
        lock (gate)
        {
            var before = state;
            var after = change(before);
            if (after != before)
            {
                if (!after.HasSameImages(before))
                    DurableFile.Write(index, OciContentJson.OciIndex.Write(after.ToIndex()));
                state = after;
            }
            return (before, after);
        }
    }

    private T Json<T>(string digest, JsonType<T> type)
    {
        using var blob = blobs.Open(digest);
        try
        {
            var json = new byte[blob.Length];
            blob.ReadExactly(json);
            return type.Read(json) ?? throw ImageException.Bad($"content {digest} is empty");
        }
        catch (JsonException e)
        {
            throw ImageException.Bad($"content {digest} is not valid JSON for its kind: {e.Message}", e);
        }
    }
}
