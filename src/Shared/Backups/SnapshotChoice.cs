using System.Globalization;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Backups;

/// <summary>The snapshot that a restore uses, or the reason why no snapshot fits.</summary>
/// <param name="Notice">With a snapshot: a sentence about newer ones that were passed over, if any. Without: the reason.</param>
public sealed record SnapshotChoice(BackupSnapshot? Snapshot, string? Notice)
{
    public const string Latest = "latest";

    /// <param name="all">The snapshots with the volume's name.</param>
    /// <param name="wanted">The beginning of an id; null or <see cref="Latest"/>: the newest.</param>
    /// <param name="own">Null: the cluster does not know the volume.</param>
    public static SnapshotChoice Make(IReadOnlyList<BackupSnapshot> all, string? wanted, BackupLineage? own)
    {
        if (wanted is null or Latest)
            return LatestSnapshot.Find([.. all.Where(s => !s.IsIncomplete).OrderBy(s => s.Order)], own);
        return all.Where(s => wanted.Length > 0 && s.Id.StartsWith(wanted, StringComparison.Ordinal)).ToList() switch
        {
            [var one] => new(one, one.IsIncomplete ? $"snapshot {one.ShortId} is missing files that restic could not read" : null),
            [] => new(null, $"the repository has no snapshot '{wanted}' of it"),
            _ => new(null, $"several snapshots begin with '{wanted}': give more of the id"),
        };
    }

    /// <summary>Whether the text is <see cref="Latest"/> or the beginning of an id.</summary>
    public static bool IsReference(string text) => text == Latest || (text.Length is > 0 and <= 64 && text.All(char.IsAsciiHexDigitLower));

    /// <summary>A dump in the place of a database's files would keep it from starting. Null: the volume may get the snapshot.</summary>
    public static string? RefuseDump(BackupSnapshot snapshot, string volume, bool hasUsers) =>
        snapshot.IsDump && (hasUsers || snapshot.Volume == volume)
            ? $"snapshot {snapshot.ShortId} is a dump, which only its database can load: "
                + $"pass it on with \"orch volume cat {snapshot.Volume} {snapshot.ShortId} | orch exec -i TASK COMMAND\""
            : null;

    public static string Describe(BackupSnapshot snapshot) =>
        string.Create(CultureInfo.InvariantCulture, $"{snapshot.ShortId} of {snapshot.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
}
