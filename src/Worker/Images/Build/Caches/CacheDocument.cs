using System.Collections.Immutable;
using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>
/// The form of an exported cache. It is an ordinary image, because some registries refuse any other config. Its layers are the results of
/// steps, and a label maps the key of each step to its time and diff ID.
/// </summary>
internal static class CacheDocument
{
    private const string Label = "orch.build.cache.v1";

    internal static (ImageDocument Document, ImmutableArray<Descriptor> Layers) Build(IEnumerable<KeyValuePair<string, CachedStep>> results)
    {
        var steps = results.OrderBy(s => s.Key, StringComparer.Ordinal).ToList();
        var layers = steps.Select(s => s.Value.Layer).OfType<BuiltLayer>().DistinctBy(l => l.DiffId, StringComparer.Ordinal).ToList();
        // A push compresses the layers, so only the manifest names their blobs.
        var listed = steps.ToDictionary(
            s => s.Key, s => new CachedStep { Created = s.Value.Created, DiffId = s.Value.DiffId }, StringComparer.Ordinal);
        var text = BuildJson.DictionaryStringCachedStep.WriteText(listed);
        var document = new ImageDocument
        {
            Os = HostPlatform.Os,
            Architecture = HostPlatform.Architecture,
            Config = new() { Labels = ImmutableSortedDictionary<string, string>.Empty.Add(Label, text) },
            Rootfs = new() { DiffIds = [.. layers.Select(l => l.DiffId)] },
        };
        return (document, [.. layers.Select(l => l.Blob)]);
    }

    /// <summary>The results by the keys of their steps. An image that orch built names those of its last stage in its history.</summary>
    /// <exception cref="ImageException">The cache is damaged.</exception>
    internal static Dictionary<string, CachedStep> Steps(ImageDocument document, ImmutableArray<Descriptor> layers)
    {
        var listed = document.Config?.Labels?.GetValueOrDefault(Label) is { } text
            ? RegistryResponseReader.Parse(
                Encoding.UTF8.GetBytes(text), "the cache's list of steps", BuildJson.DictionaryStringCachedStep)
            : InHistory(document);
        return listed.ToDictionary(s => s.Key, s => WithBlob(s.Value), StringComparer.Ordinal);

        CachedStep WithBlob(CachedStep? step)
        {
            if (step is { DiffId: null })
                return new() { Created = step.Created };
            return step is not null && Digests.IsValid(step.DiffId)
                && layers.ElementAtOrDefault(document.Rootfs.DiffIds.IndexOf(step.DiffId, StringComparer.Ordinal)) is { } blob
                ? step with { Blob = blob.Digest, Size = blob.Size, MediaType = blob.MediaType }
                : throw ImageException.Bad("the cache is damaged: a step names a layer that the manifest does not have");
        }
    }

    /// <summary>Counts layers from the top, because a base image may have layers without history.</summary>
    private static Dictionary<string, CachedStep> InHistory(ImageDocument document)
    {
        var steps = new Dictionary<string, CachedStep>(StringComparer.Ordinal);
        var layers = new Stack<string>(document.Rootfs.DiffIds);
        foreach (var entry in (document.History ?? []).Reverse())
        {
            string? diffId = null;
            if (entry?.Step is not { } key || (entry.EmptyLayer != true && !layers.TryPop(out diffId)))
                break;
            steps[key] = new() { Created = entry.Created ?? DateTimeOffset.UnixEpoch, DiffId = diffId };
        }

        return steps;
    }
}
