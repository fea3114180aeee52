using System.Globalization;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The snapshot that a restore uses, or the reason why no snapshot fits.</summary>
/// <param name="Notice">With a snapshot: a sentence about newer ones that were passed over, if any. Without: the reason.</param>
public sealed record SnapshotChoice(BackupSnapshot? Snapshot, string? Notice)
{
    public const string Latest = "latest";

    /// <summary>
    /// A stack that is deployed before its data is restored backs up a new, empty database. Such a history does not count as the latest
    /// until its snapshots span this time.
    /// </summary>
    public static readonly TimeSpan ProvisionalPeriod = TimeSpan.FromDays(7);

    /// <param name="all">The snapshots with the volume's name.</param>
    /// <param name="wanted">The beginning of an id; null or <see cref="Latest"/>: the newest.</param>
    /// <param name="source">The <see cref="BackupSnapshot.Source"/> of this cluster's own snapshots, if it has any.</param>
    public static SnapshotChoice Make(IReadOnlyList<BackupSnapshot> all, string? wanted, string? source)
    {
        if (wanted is null or Latest)
            return FindLatest([.. all.Where(s => !s.IsIncomplete).OrderBy(s => s.Time)], source);
        return all.Where(s => wanted.Length > 0 && s.Id.StartsWith(wanted, StringComparison.Ordinal)).ToList() switch
        {
            [var one] => new(one, one.IsIncomplete ? $"snapshot {one.ShortId} lacks files that restic could not read" : null),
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

    private static SnapshotChoice FindLatest(List<BackupSnapshot> complete, string? source)
    {
        if (complete.Count == 0)
            return new(null, "the repository has no complete snapshot of it");
        var histories = complete.GroupBy(s => s.History, StringComparer.Ordinal).Select(h => (First: h.First(), Last: h.Last())).ToList();
        var firstEnd = histories.Min(h => h.Last.Time);
        var established = histories
            .Where(h => !h.First.BeganEmpty || h.First.Time <= firstEnd || h.Last.Time - h.First.Time >= ProvisionalPeriod)
            .OrderByDescending(h => h.Last.Source == source).ThenByDescending(h => h.Last.Time).ToList();
        var (first, chosen) = established[0];
        if (chosen.Source != source
            && established.Select(h => h.Last).FirstOrDefault(s => s.Source != chosen.Source && s.Time > first.Time) is { } rival)
        {
            return new(null,
                $"two clusters have made snapshots with this name side by side, so name one: the newest are {Describe(chosen)} from {chosen.Node} and {Describe(rival)} from {rival.Node}");
        }

        var newest = complete[^1];
        return new(chosen, newest.Time <= chosen.Time ? null
            : $"the newer snapshot {Describe(newest)} was passed over, because "
                + (established.Exists(h => h.Last == newest) ? "another cluster has made it" : "its data began empty")
                + ": name it to restore it");
    }
}
