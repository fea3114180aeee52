using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose;

/// <summary>The source of some bind mounts, or the mount of a volume, with the settings that the Engine API's mount lacks.</summary>
/// <param name="At">Its first mount.</param>
internal sealed record ComposePath(SourceLocation At)
{
    /// <summary>Such as <c>./data</c>; null for an absolute path outside of the project.</summary>
    public string? Place { get; init; }

    /// <summary>Compose would create it if it is missing.</summary>
    public bool MayCreate { get; init; }

    /// <summary>The values of its <c>x-orch</c>, as <see cref="ComposeVolume.Settings"/>.</summary>
    public IReadOnlyDictionary<string, ComposeSetting> Settings { get; init; } = new Dictionary<string, ComposeSetting>();

    /// <summary>The paths below it that a deploy sends although Git does not track them. Null: the file lacks the key.</summary>
    public IReadOnlyList<string>? Sync { get; init; }

    /// <inheritdoc cref="StatedSource.MovedFrom"/>
    public string? MovedFrom { get; init; }

    public bool IsShared { get; init; }

    internal bool IsLocal => Settings.GetValueOrDefault(VolumeLabels.Data)?.Text == "local";

    /// <summary>It has a setting that only a volume can have.</summary>
    internal bool AsksForVolume => Settings.Count > 0 && !IsLocal;
}
