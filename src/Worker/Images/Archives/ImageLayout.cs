using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>
/// Writes images to a folder as an OCI image layout, and reads them back. Unlike an archive it keeps every digest, so services that are
/// pinned to one find their image again.
/// </summary>
public static class ImageLayout
{
    /// <summary>Blobs with a file become hard links, if the file system allows it. Returns the references that this host lacks.</summary>
    public static IReadOnlyList<string> Write(ImageStore store, IReadOnlyList<string> references, string folder)
    {
        var (content, state) = (store.Content, store.Content.Catalog.State);
        var images = references.Select(content.Find).OfType<StoredImage>().Select(image => image.Id).ToHashSet(StringComparer.Ordinal);
        var part = new CatalogState(
            state.Names.RemoveRange(state.Names.Where(name => !images.Contains(name.Value)).Select(name => name.Key)),
            state.Images.RemoveRange(state.Images.Keys.Where(id => !images.Contains(id))));
        using var scope = content.Pins.Open();
        var target = new BlobStore(folder, new(), content.Space);
        target.Prepare();

        // A name may have the digest of an index, of which the image is one platform.
        var indexes = part.Names.Keys.Select(name => ImageReference.Parse(name).Digest).OfType<string>().Where(content.Blobs.Has);
        foreach (var digest in part.Images.Values.SelectMany(image => image.Blobs).Union(indexes, StringComparer.Ordinal))
        {
            scope.Add(digest);
            if (!content.Blobs.TryExport(digest, target))
                throw new IOException("an image was removed during the backup");
        }

        File.WriteAllBytes(
            Path.Combine(folder, "index.json"), OciContentJson.OciIndex.Write(part.ToIndex()));
        return [.. references.Where(reference => content.Find(reference) is not { } image || !part.Images.ContainsKey(image.Id))];
    }

    /// <summary>
    /// Adds the images of such a folder with their names, and returns their number. Each blob is compared with its digest.
    /// </summary>
    public static Task<int> LoadAsync(ImageStore store, string folder, CancellationToken stop) =>
        store.Content.CollectOnFailureAsync(async () =>
    {
        var content = store.Content;
        using var scope = content.Pins.Open();
        await Task.Run(() => content.Blobs.Import(new(folder, new()), scope, stop), stop);
        var index = OciContentJson.OciIndex.Read(await File.ReadAllBytesAsync(Path.Combine(folder, "index.json"), stop))!;
        foreach (var listed in index.Manifests)
        {
            var image = content.Catalog.Read(listed with { Annotations = null });
            if (!FileImages.HoldsFiles(image.Document))
                await content.UnpackAsync(image, scope, stop);
            var name = listed.Annotations?.GetValueOrDefault(Annotations.RefName);
            var tagged = listed.Annotations?.ContainsKey(Annotations.Tagged) == true ? content.Now : (DateTimeOffset?)null;
            content.Publish([(image, name is null ? [] : [ImageReference.Parse(name)])], tagged);
            content.PublishEvent("load", image.Id, name is null ? image.Id : ImageReference.Parse(name).Familiar);
        }

        return index.Manifests.DistinctBy(listed => listed.Digest, StringComparer.Ordinal).Count();
    });
}
