using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>The options that select which of the images behind a name a pull fetches.</summary>
internal sealed record PullOptions
{
    /// <summary>The image for this host.</summary>
    internal static PullOptions Default { get; } = new();

    public OciPlatform Platform { get; init; } = Platforms.Host;

    /// <summary>Bring the images for all platforms, and the statements about them, in the index that the registry has.</summary>
    public bool AllPlatforms { get; init; }

    /// <summary>
    /// Leave the tag of this host as it is, and name the image by its digest only. A build for another platform must not change what the
    /// tag means for containers.
    /// </summary>
    public bool LeavesTag { get; init; }
}
