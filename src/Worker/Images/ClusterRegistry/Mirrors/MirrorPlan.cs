using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.ClusterRegistry.Mirrors;

/// <summary>A repository of another registry that the cluster's registry mirrors.</summary>
/// <param name="Path">The repository there.</param>
internal sealed record MirroredRepository(RegistryMirror Mirror, string Path)
{
    /// <summary>The repository here, in which what was fetched is kept.</summary>
    internal string Local { get; } = $"{Mirror.Folder}/{Path}";

    /// <summary>The image's name for people and for the other registry.</summary>
    internal ImageReference Name(string reference) =>
        ImageReference.Parse($"{Mirror.Registry}/{Path}{(reference.Contains(':') ? '@' : ':')}{reference}");
}

/// <summary>Finds the other registry that a call is about.</summary>
internal static class MirrorPlan
{
    /// <param name="repository">In the call's path: <c>quay.io/team/app</c>, or <c>team/app</c>.</param>
    /// <param name="registry">The registry that the caller would ask without the mirror; null: it did not say.</param>
    /// <returns>Null: the repository is the cluster's own, or no mirror fits.</returns>
    internal static MirroredRepository? Find(string repository, string? registry, IReadOnlyList<RegistryMirror> mirrors)
    {
        if (mirrors.FirstOrDefault(m => m.Registry == registry) is { } named)
            return new(named, PathOf(named, repository));
        return mirrors.FirstOrDefault(m => repository.StartsWith($"{m.Folder}/", StringComparison.Ordinal)) is { } mirror
            ? new(mirror, PathOf(mirror, repository[(mirror.Folder.Length + 1)..]))
            : null;
    }

    /// <summary>Docker's daemon does not say which registry it means, because it knows mirrors of Docker Hub only.</summary>
    internal static MirroredRepository? OfHub(string repository, IReadOnlyList<RegistryMirror> mirrors) =>
        Find(repository, RegistryNames.Hub, mirrors);

    private static string PathOf(RegistryMirror mirror, string repository) =>
        mirror.Registry == RegistryNames.Hub && !repository.Contains('/') ? RegistryNames.Official + repository : repository;
}
