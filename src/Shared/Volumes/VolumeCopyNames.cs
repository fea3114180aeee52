using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Volumes;

/// <summary>
/// Names the copies of an owned volume on a node. A kept copy is a local volume with a label. An internal copy, which no container can
/// mount, is listed as <c>VOLUME@KIND</c>: no volume can have such a name.
/// </summary>
public static class VolumeCopyNames
{
    /// <summary>Its value is the name of the owned volume.</summary>
    public const string KeptLabel = "orch.kept.volume";

    public const string Received = "replica";
    public const string BackupBase = "backup-base";
    public const string BackupCache = "backup-cache";
    public const string Verifying = "verifying";
    public const string Restoring = "restoring";
    public const string Staged = "staged";

    public static string Internal(string volume, string kind) => $"{volume}@{kind}";

    /// <summary>Null if the name is not that of an internal copy.</summary>
    public static (string Volume, string Kind)? ParseInternal(string name) =>
        name.Split('@') is [var volume, var kind] && (kind is Received or Restoring or Staged || IsForBackups(kind))
            ? (volume, kind)
            : null;

    /// <summary>The epoch whose data <c>NAME.diverged-EPOCH</c> has. A further number may follow. Null for any other name.</summary>
    public static ulong? ParseDivergedEpoch(string? name) =>
        name?.Split(".diverged-") is [_, .., var end] && ulong.TryParse(end.Split('.')[0], CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : null;

    /// <summary>Whether a copy of this kind exists only while the volume has a backup setting.</summary>
    public static bool IsForBackups(string? kind) => kind is BackupBase or BackupCache or Verifying;

    /// <summary>The name of the owned volume; null if this is neither a kept nor an internal copy.</summary>
    public static string? FindOriginal(Volume copy) => ParseInternal(copy.Name)?.Volume ?? copy.Labels.GetValueOrDefault(KeptLabel);

    /// <summary>Whether the cluster has made the volume, as a copy or for a stack. Its name then has a meaning on other nodes.</summary>
    public static bool IsOfCluster(Volume volume) =>
        FindOriginal(volume) is not null || volume.Labels.ContainsKey(StackSpec.NamespaceLabel);
}
