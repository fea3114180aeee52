using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Compose;

/// <summary>The source of some bind mounts, or an anonymous volume, with the settings that the Engine API's mount lacks.</summary>
/// <param name="At">Its first mount.</param>
internal sealed record ComposePath(SourceLocation At)
{
    /// <summary>Such as <c>./data</c>; null for an absolute path outside of the project.</summary>
    public string? Place { get; init; }

    /// <summary>Compose would create it if it is missing.</summary>
    public bool MayCreate { get; init; }

    /// <summary>The values of its <c>x-orch</c>, as <see cref="ComposeVolume.Settings"/>.</summary>
    public IReadOnlyDictionary<string, ComposeSetting> Settings { get; init; } = new Dictionary<string, ComposeSetting>();

    internal bool IsLocal => Settings.GetValueOrDefault(VolumeLabels.Data)?.Text == "local";

    /// <summary>It has a setting that only a volume can have.</summary>
    internal bool AsksForVolume => Settings.Count > 0 && !IsLocal;

    /// <summary>The key of an anonymous volume in <see cref="ComposeFile.Paths"/>. That of a bind mount is its source.</summary>
    internal static string KeyOf(string service, string target) => $"services.{service}:{target}";
}
