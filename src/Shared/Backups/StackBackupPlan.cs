using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Backups;

/// <summary>A volume of a stack, with the snapshots that a restore may use.</summary>
/// <param name="Group">The same for all volumes that tasks connect.</param>
/// <param name="Snapshots">At least one; the oldest first.</param>
public sealed record SavedVolume(string Name, string Group, string? Schedule, IReadOnlyList<BackupSnapshot> Snapshots);

/// <summary>One snapshot for each volume of a stack.</summary>
/// <param name="Anchor">The snapshot with which the others were matched. A restore that names it gets the same ones.</param>
/// <param name="Missing">The volumes that the backup has missed. They have their nearest snapshots of other backups.</param>
public sealed record StackBackup(
    BackupSnapshot Anchor, IReadOnlyDictionary<string, BackupSnapshot> Snapshots, IReadOnlyList<string> Missing);

/// <summary>
/// Chooses the snapshots of one backup of a stack. Those with the same <see cref="BackupSnapshot.Set"/> belong together. Snapshots without
/// one, and those of volumes with different schedules, are matched by their times.
/// </summary>
public static class StackBackupPlan
{
    /// <summary>
    /// The newest backup that has missed no volume, if that is the last one or the one before it. Otherwise the last one, so that a volume
    /// without recent snapshots never takes the others back with it.
    /// </summary>
    /// <param name="volumes">At least one.</param>
    public static StackBackup FindLatest(IReadOnlyList<SavedVolume> volumes)
    {
        if (FindComplete(volumes) is { } complete && volumes.All(volume => CountLater(volume, complete) <= 1))
            return complete;
        var newest = volumes.MaxBy(volume => volume.Snapshots[^1].Order)!;
        return Find(volumes, newest.Name, newest.Snapshots[^1]);
    }

    /// <summary>The newest complete backup, of any age. Null if every backup lacks a volume.</summary>
    public static StackBackup? FindComplete(IReadOnlyList<SavedVolume> volumes)
    {
        // A backup after the last snapshot of any volume is under way, or has failed for that volume.
        var end = volumes.Min(volume => volume.Snapshots[^1].Order);
        var backups = from volume in volumes
                      from snapshot in volume.Snapshots
                      where snapshot.Order <= end
                      orderby snapshot.Order descending
                      select Find(volumes, volume.Name, snapshot);
        return backups.FirstOrDefault(backup => backup.Missing.Count == 0);
    }

    /// <summary>The backup to which a snapshot of the volume <paramref name="name"/> belongs.</summary>
    public static StackBackup Find(IReadOnlyList<SavedVolume> volumes, string name, BackupSnapshot anchor)
    {
        var parts = volumes.Select(volume => new Part(volume, volume.Name == name ? anchor : Match(volume, anchor)))
            .OrderBy(part => part.Volume.Name != name).ThenBy(part => Distance(part.Snapshot, anchor)).ToList();
        var (fitting, missing) = (new List<Part>(), new List<string>());
        foreach (var part in parts)
        {
            if (fitting.Exists(other => AreOfTwoBackups(part, other)))
                missing.Add(part.Volume.Name);
            else
                fitting.Add(part);
        }

        return new(anchor, parts.ToDictionary(part => part.Volume.Name, part => part.Snapshot, StringComparer.Ordinal), missing);
    }

    /// <summary>
    /// The complete snapshots up to a volume's latest one. Earlier histories count, because a failover begins a history for one volume
    /// only. One that went on beside the latest is another cluster's.
    /// </summary>
    public static List<BackupSnapshot> ListUpTo(BackupSnapshot latest, IReadOnlyList<BackupSnapshot> all)
    {
        var start = all.First(one => one.History == latest.History).Order;
        return
        [
            .. all.Where(one => !one.IsIncomplete && (one.History == latest.History || (one.Source == latest.Source && one.Order < start))),
        ];
    }

    /// <summary>A sentence about the time between the snapshots; null if they are of one set, or of one instant.</summary>
    public static string? DescribeSpread(StackBackup backup)
    {
        var all = backup.Snapshots.Values.ToList();
        var spread = all.Max(one => one.Time) - all.Min(one => one.Time);
        return spread == TimeSpan.Zero || all.TrueForAll(one => AreOfOneSet(one, backup.Anchor))
            ? null
            : $"the snapshots are the nearest in time, and up to {GoDuration.Format(RoundUp(spread))} apart";

        static TimeSpan RoundUp(TimeSpan span) => TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds));
    }

    /// <summary>A sentence about the volumes that have newer snapshots than the latest backup; null if none has.</summary>
    public static string? DescribeNewer(StackBackup latest, IReadOnlyList<SavedVolume> volumes)
    {
        var newer = volumes.Where(volume => volume.Snapshots[^1] != latest.Snapshots[volume.Name])
            .Select(volume => $"{volume.Name} ({SnapshotChoice.Describe(volume.Snapshots[^1])})").ToList();
        return newer.Count > 0
            ? $"newer snapshots of {string.Join(", ", newer)} were passed over, because not all volumes were saved with them"
            : null;
    }

    /// <summary>The volume's later backups. A request for that volume alone is no backup of the stack.</summary>
    private static int CountLater(SavedVolume volume, StackBackup backup) => volume.Snapshots
        .Where(one => one is not { IsRequested: true, Set: null }).Count(one => one.Order > backup.Snapshots[volume.Name].Order);

    private static BackupSnapshot Match(SavedVolume volume, BackupSnapshot anchor) =>
        volume.Snapshots.LastOrDefault(one => AreOfOneSet(one, anchor)) ?? volume.Snapshots.MinBy(one => Distance(one, anchor))!;

    private static TimeSpan Distance(BackupSnapshot first, BackupSnapshot second) => (first.Time - second.Time).Duration();

    private static bool AreOfOneSet(BackupSnapshot first, BackupSnapshot second) => first.Set is not null && first.Set == second.Set;

    /// <summary>Without sets, only the volumes of a group are known to be saved at one instant. A dump has an instant of its own.</summary>
    private static bool AreOfTwoBackups(Part first, Part second)
    {
        if (first.Volume.Schedule != second.Volume.Schedule || first.BeginsAfter(second) || second.BeginsAfter(first))
            return false;
        var (one, other) = (first.Snapshot, second.Snapshot);
        return one.Set is not null && other.Set is not null
            ? one.Set != other.Set
            : first.Volume.Group == second.Volume.Group && one.Time != other.Time && !one.IsDump && !other.IsDump;
    }

    private sealed record Part(SavedVolume Volume, BackupSnapshot Snapshot)
    {
        /// <summary>A volume that was empty, or did not exist yet, has no snapshot in a backup that is complete all the same.</summary>
        internal bool BeginsAfter(Part other) => Volume.Snapshots[0].Time > other.Snapshot.Time;
    }
}
