using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>
/// The caches of <c>--cache-from</c>. A layer of an exported cache is fetched when a step needs it. A cache that is missing or damaged
/// gives a warning, and the steps run.
/// </summary>
internal sealed class CacheImports
{
    private readonly CacheTransfers transfers;
    private readonly ImportedCache images;
    private readonly ImmutableArray<Exported> exported;

    private CacheImports(CacheTransfers transfers, ImportedCache images, ImmutableArray<Exported> exported) =>
        (this.transfers, this.images, this.exported) = (transfers, images, exported);

    /// <param name="pull">Pulls an ordinary image.</param>
    internal static async Task<CacheImports> OpenAsync(
        ImmutableArray<CachePlace> places, CacheTransfers transfers, Func<string, Task<StoredImage?>> pull, CancellationToken stop)
    {
        var (images, exported) = (new List<StoredImage?>(), new List<Exported>());
        foreach (var place in places)
        {
            await transfers.TryAsync($"importing cache manifest from {place.Name}", async () =>
            {
                if (place.Kind != CacheKind.Folder)
                    images.Add(transfers.Content.Catalog.State.ImageOf(place.Name));
                if (place.Kind == CacheKind.Image)
                    return;
                if (await StepsAsync(place, transfers, stop) is { } steps)
                    exported.Add(new(place, steps));
                else if (place.Kind == CacheKind.Registry)
                    images.Insert(images.Count - 1, await pull(place.Name));
                else
                    throw ImageException.Bad("another builder has written this cache");
            });
        }

        return new(transfers, new([.. images.SelectMany(i => i?.Images ?? [])]), [.. exported]);
    }

    /// <summary>The step's result, with its layer stored and unpacked; null: the step has to run.</summary>
    internal async Task<CachedStep?> FindAsync(string key, StageState before, PreparedStep prepared, CancellationToken stop)
    {
        foreach (var (place, steps) in exported)
        {
            if (steps.GetValueOrDefault(key) is { } step && (step.Layer is not { } layer || await TryFetchAsync(place, layer, stop)))
                return step;
        }

        if (prepared.Make is null || images.Find(before, prepared) is not var (image, found))
            return null;
        await transfers.Content.UnpackAsync(image, transfers.Scope, stop);
        if (found.Blob is { } blob)
            transfers.Scope.Add(blob);
        return found;
    }

    private static async Task<Dictionary<string, CachedStep>?> StepsAsync(CachePlace place, CacheTransfers transfers, CancellationToken stop)
    {
        var manifest = RegistryAnswers.Parse(
            await transfers.ManifestAsync(place, stop), "the cache's manifest", OciContentJson.Default.OciManifest);
        if (manifest.Config is not { MediaType: MediaTypes.Config, Size: <= RegistryAnswers.LongestDocument })
            return null;
        await transfers.FetchAsync(place, manifest.Config, stop);
        var config = await File.ReadAllBytesAsync(transfers.Content.Blobs.PathOf(manifest.Config.Digest), stop);
        return CacheDocument.Steps(RegistryAnswers.Parse(config, "the cache's config", ImageJson.Default.ImageDocument), manifest.Layers);
    }

    private Task<bool> TryFetchAsync(CachePlace place, BuiltLayer layer, CancellationToken stop) =>
        transfers.TryAsync($"importing layer {ImageIds.Short(layer.DiffId)} from {place.Name}", async () =>
        {
            transfers.Scope.Add(layer.DiffId);
            await transfers.FetchAsync(place, layer.Blob, stop);
            await transfers.Content.Layers.EnsureAsync(layer.DiffId, () => transfers.Content.Blobs.Open(layer.Blob.Digest), stop);
        });

    private sealed record Exported(CachePlace Place, Dictionary<string, CachedStep> Steps);
}
