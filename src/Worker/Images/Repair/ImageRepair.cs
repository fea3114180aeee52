using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Repair;

/// <summary>
/// Checks the layers of an image, and repairs a damaged one. Nothing is replaced before its sound content is on the disk, so a repair
/// that fails leaves the image as usable as it was.
/// </summary>
/// <param name="managers">The other managers.</param>
/// <param name="locate">Returns the other nodes that have an image.</param>
internal sealed class ImageRepair(
    ImageStore store, Func<ImmutableArray<RegistryEndpoint>> managers, Func<string, CancellationToken, Task<ImageLocations>> locate)
{
    private readonly ImageStorage content = store.Content;

    /// <summary>The ID of this host's image with that name; null: it has none.</summary>
    internal string? FindId(string image) => content.Find(image)?.Id;

    /// <summary>Returns when all layers are sound, or this host has no such image. The result says whether a layer was repaired.</summary>
    /// <exception cref="ImageException">A layer is damaged, and no source has sent it.</exception>
    /// <exception cref="IOException">A layer is damaged, and the disk does not take the repair.</exception>
    internal async Task<bool> RunAsync(string image, RegistryAuth credentials, CancellationToken stop)
    {
        using var scope = content.Pins.Open();
        if (content.Find(image) is not { } stored)
            return false;
        foreach (var digest in stored.Blobs.Concat(stored.Document.Rootfs.DiffIds))
            scope.Add(digest);
        if (FindId(image) != stored.Id)
            return false; // it was removed before it was pinned

        // An archive that is known to be damaged comes first, so an attempt that finds no source again reads no other layer.
        var layers = stored.Layers.Zip(stored.Document.Rootfs.DiffIds).OrderBy(layer => content.Blobs.Has(layer.First.Digest));
        var hasRepaired = false;
        foreach (var (blob, diffId) in layers)
        {
            var check = new LayerCheck(content, diffId, blob.Digest);
            if (await Task.Run(() => check.FindDamage(stop), stop) is not { } damage)
            {
                content.Blobs.MarkSound(blob.Digest); // a read may fail only for a while
                continue;
            }

            if (await Task.Run(() => check.FindDamageInArchive(stop), stop) is not null)
            {
                content.Blobs.MarkDamaged(blob.Digest);
                await DownloadAsync(image, blob, credentials, scope, stop);
            }

            await Task.Run(() => RestoreFiles(diffId, blob.Digest), stop);
            store.Registries.Host.Log.LayerRepaired(diffId, image, damage);
            hasRepaired = true;
        }

        return hasRepaired;
    }

    /// <summary>Asks the managers, the other nodes and the registry. The digest proves the content, so no signature is needed.</summary>
    private async Task DownloadAsync(string image, Descriptor blob, RegistryAuth credentials, Pins.Scope scope, CancellationToken stop)
    {
        var name = ImageReference.Parse(image);
        var what = $"layer {ImageIds.Short(blob.Digest)}";
        content.Blobs.EnsureFreeSpace(blob.Size, what);
        var call = store.Registries.ForPull(name, credentials);
        var peers = call.Host.Members is { } connect ? PeerImagePaths.Endpoints(image, await locate(image, stop), connect) : [];
        call = call with { Endpoints = [.. managers(), .. peers, .. call.Endpoints] };
        await call.RunAsync(async session =>
        {
            await new BlobDownload(session, name.Path, call.Host, content.Blobs, scope).RunAsync(blob, what, _ => { }, stop);
            return true;
        }, stop);
    }

    private void RestoreFiles(string diffId, string blob)
    {
        content.Layers.UnpackAgain(diffId, () => content.Blobs.Open(blob), LayerFiles.Restore);
        content.Blobs.MarkSound(blob);
        content.Blobs.DeleteIfUnpacked(blob);
    }
}
