using System.Collections.Immutable;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Decides what a push sends to a registry.</summary>
internal static class PushPlan
{
    /// <summary>
    /// The manifest for the layers as they were sent; null if the image's own manifest describes them, so that a pulled image keeps its
    /// digest in every registry.
    /// </summary>
    internal static OciManifest? Manifest(StoredImage image, long configSize, ImmutableArray<Descriptor> sent)
    {
        if (sent.Select(l => l.Digest).SequenceEqual(image.Layers.Select(l => l.Digest))
            && (image.Manifest.MediaType == MediaTypes.DockerManifest || !sent.Any(IsDockers)))
            return null;
        return new()
        {
            MediaType = MediaTypes.Manifest,
            Config = new() { MediaType = MediaTypes.Config, Digest = image.Id, Size = configSize },
            Layers = [.. sent.Select(l => l with { MediaType = IsDockers(l) ? MediaTypes.LayerGzip : l.MediaType })],
        };
    }

    /// <summary>
    /// Repositories of the same registry that have the layer, according to this host's names. The registry can mount the layer from them.
    /// </summary>
    internal static ImmutableArray<string> MountSources(CatalogState state, ImageReference name, string diffId) =>
    [
        .. state.Names
            .Where(n => state.Images[n.Value].Document.Rootfs.DiffIds.Contains(diffId))
            .Select(n => ImageReference.Parse(n.Key))
            .Where(n => n.Digest is not null && n.Domain == name.Domain && n.Path != name.Path)
            .Select(n => n.Path)
            .Distinct(StringComparer.Ordinal)
            .Take(MaxMountSources),
    ];

    private const int MaxMountSources = 3;

    private static bool IsDockers(Descriptor layer) => layer.MediaType == MediaTypes.DockerLayerGzip;
}
