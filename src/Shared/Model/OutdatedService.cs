namespace Orchestrator.Shared.Model;

/// <summary>An item of <c>GET /orch/outdated</c>: a service whose tag has moved, or for which that is unknown.</summary>
public sealed record OutdatedService
{
    public required string Stack { get; init; }
    public required string Name { get; init; }

    /// <summary>The repository and the tag.</summary>
    public required string Image { get; init; }

    /// <summary>Null if the service leaves the tag to its nodes.</summary>
    public string? RunningDigest { get; init; }

    /// <summary>The digest that the tag has in its registry.</summary>
    public string? LatestDigest { get; init; }

    /// <summary>The reason why the two digests cannot be compared. Null: the service is outdated.</summary>
    public string? Error { get; init; }
}
