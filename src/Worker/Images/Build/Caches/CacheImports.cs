using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>
/// The caches of <c>--cache-from</c>. A layer is fetched when a step needs it. A cache that is missing or damaged gives a warning, and the
/// steps run.
/// </summary>
internal sealed class CacheImports(CacheTransfers transfers, List<(CacheLocation Location, Dictionary<string, CachedStep> Steps)> caches)
{
    internal static async Task<CacheImports> OpenAsync(
        ImmutableArray<CacheLocation> locations, CacheTransfers transfers, CancellationToken stop)
    {
        var caches = new List<(CacheLocation Location, Dictionary<string, CachedStep> Steps)>();
        foreach (var location in locations)
        {
            await transfers.TryAsync($"importing cache manifest from {location.Name}", async () =>
            {
                var here = location.Kind == CacheKind.Folder ? null : transfers.Content.Catalog.State.ImageOf(location.Name);
                if (location.Kind == CacheKind.Image && here is null)
                    return;
                caches.AddRange((here?.Images ?? []).Select(image => (location, CacheDocument.Steps(image.Document, image.Layers))));
                foreach (var manifest in location.Kind == CacheKind.Image ? [] : await transfers.ManifestsAsync(location, stop))
                    caches.Add((location, await StepsAsync(location, manifest, transfers, stop)));
                if (!caches.Exists(cache => cache.Location == location && cache.Steps.Count > 0))
                    throw ImageException.Bad("it names no steps of orch's builder");
            });
        }

        return new(transfers, caches);
    }

    /// <summary>The step's result, with its layer stored and unpacked; null: the step has to run.</summary>
    internal async Task<CachedStep?> FindAsync(string key, CancellationToken stop)
    {
        foreach (var (location, steps) in caches)
        {
            if (steps.GetValueOrDefault(key) is { } step && (step.Layer is not { } layer || await TryFetchAsync(location, layer, stop)))
                return step;
        }

        return null;
    }

    private static async Task<Dictionary<string, CachedStep>> StepsAsync(
        CacheLocation location, byte[] bytes, CacheTransfers transfers, CancellationToken stop)
    {
        var manifest = RegistryResponseReader.Parse(bytes, "the cache's manifest", OciContentJson.OciManifest);
        var config = manifest.Config.Digest.Length > 0 ? await transfers.DocumentAsync(location, manifest.Config, stop) : "{}"u8.ToArray();
        return CacheDocument.Steps(
            RegistryResponseReader.Parse(config, "the cache's config", ImageJson.ImageDocument), manifest.Layers);
    }

    private Task<bool> TryFetchAsync(CacheLocation location, BuiltLayer layer, CancellationToken stop) =>
        transfers.TryAsync($"importing layer {ImageIds.Short(layer.DiffId)} from {location.Name}", async () =>
        {
            transfers.Scope.Add(layer.DiffId);
            await transfers.FetchAsync(location, layer.Blob, stop);
            await transfers.Content.UnpackLayerAsync(layer.DiffId, layer.Blob.Digest, stop);
        });
}
