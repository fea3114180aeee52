using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// One entry of the top-level <c>volumes</c>. A node creates a volume when a task first needs it, so the conversion puts these values into
/// the services' mounts.
/// </summary>
internal sealed record ComposeVolume
{
    public required string Key { get; init; }
    public required SourceLocation At { get; init; }

    /// <summary>The name from the file, used without the stack's prefix.</summary>
    public string? Name { get; init; }

    /// <summary>Whether the volume exists outside the stack. Then the stack gives it only its settings.</summary>
    public bool External { get; init; }

    public string? Driver { get; init; }
    /// <summary>The settings with which a deploy creates it, if a mount of type <c>cluster</c> names it or its group.</summary>
    public ClusterVolumeSpec? ClusterSpec { get; init; }
    public IReadOnlyDictionary<string, string> DriverOpts { get; init; } = new Dictionary<string, string>();
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>The values of <c>x-orch</c>, by the labels that they become. Secrets are named by their keys.</summary>
    public IReadOnlyDictionary<string, ComposeSetting> Settings { get; init; } = new Dictionary<string, ComposeSetting>();
}
