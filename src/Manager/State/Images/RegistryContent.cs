using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Images;

/// <summary>The content that the registry's manifests need, the manifests themselves included.</summary>
internal static class RegistryContent
{
    internal static IEnumerable<RegistryBlob> Blobs(RegistryManifest manifest) =>
        manifest.Blobs.Prepend(new() { Digest = manifest.Digest, Size = manifest.Size });

    /// <summary>As <see cref="Blobs(RegistryManifest)"/>, with the manifests that an index names. Each blob is listed once.</summary>
    internal static IEnumerable<RegistryBlob> AllBlobs(Repository repository, RegistryManifest manifest)
    {
        var all = new Dictionary<string, RegistryManifest>(StringComparer.Ordinal);
        var next = new Stack<RegistryManifest>([manifest]);
        while (next.TryPop(out var one))
        {
            if (!all.TryAdd(one.Digest, one))
                continue;
            foreach (var named in one.Manifests.Select(repository.Manifests.GetValueOrDefault).OfType<RegistryManifest>())
                next.Push(named);
        }

        return all.Values.SelectMany(Blobs).DistinctBy(b => b.Digest, StringComparer.Ordinal);
    }

    /// <summary>Each blob is listed once.</summary>
    internal static IReadOnlyList<RegistryBlob> Blobs(ClusterState state) =>
        [.. state.Repositories.Values.SelectMany(r => r.Manifests.Values).SelectMany(Blobs)
            .DistinctBy(b => b.Digest, StringComparer.Ordinal)];
}
