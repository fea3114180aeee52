using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories.Model;

/// <summary>The variable <c>RELEASE</c>, the files and the read-only mounts that a service's container sees.</summary>
internal sealed record Observation(string Service, int Release, IReadOnlyDictionary<string, string> Files, IReadOnlyList<string> ReadOnly)
{
    /// <summary>The step that stored the value of its variable <c>SECRET</c>; 0 without one.</summary>
    internal int Secret { get; init; }

    /// <summary>The step that pushed its image, from 0; null for the image that is in no registry.</summary>
    internal int? Image { get; init; }

    /// <summary>The site's folder; null if the container does not mount it.</summary>
    internal FolderListing? Site { get; init; }
}

/// <summary>A broken invariant.</summary>
/// <param name="Symptom">The invariant's letter and its subject, such as <c>A:uploads</c>. Shrinking keeps it.</param>
internal sealed record Violation(string Symptom, string Detail);
