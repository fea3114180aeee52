namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>A part of the build cache, as clients see it.</summary>
/// <param name="Type">BuildKit's word for this kind.</param>
/// <param name="Description">Empty: the type says enough.</param>
internal sealed record CacheEntry(string Id, string Type, string Description, long Size)
{
    public required DateTimeOffset Created { get; init; }
    public required DateTimeOffset Used { get; init; }

    /// <summary>Its files and folders.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    /// <summary>A build uses it now.</summary>
    public bool InUse { get; init; }

    /// <summary>An image has the same layer, so this entry needs no space of its own.</summary>
    public bool IsShared { get; init; }
}
