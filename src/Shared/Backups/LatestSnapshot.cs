using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Backups;

/// <summary>Finds the last snapshot of a volume's own history. If another history may be meant as well, it chooses none.</summary>
internal static class LatestSnapshot
{
    /// <summary>
    /// A stack that is deployed before its data is restored backs up a new, empty database. Until the snapshots of such a history span this
    /// time, the one before it may be meant.
    /// </summary>
    private static readonly TimeSpan ProvisionalPeriod = TimeSpan.FromDays(7);

    /// <param name="complete">The oldest first.</param>
    internal static SnapshotChoice Find(List<BackupSnapshot> complete, BackupLineage? own)
    {
        if (complete.Count == 0)
            return new(null, "the repository has no complete snapshot of it");
        var histories = complete.GroupBy(one => one.History, StringComparer.Ordinal).Select(all => new History(all.First(), all.Last()))
            .OrderByDescending(history => history.Last.Order).ToList();
        var newestOwn = own?.FindNewest(complete);
        var chosen = histories.Find(history => history.Last == newestOwn)
            ?? histories.Find(history => history.Last.Source == own?.Source) ?? histories[0];
        var others = histories.FindAll(history => history != chosen);
        if (chosen.IsProvisional && others.Find(other => HasEarlierData(other, chosen)) is { } earlier)
            return Refuse("its data has begun empty less than 7 days before its last backup", chosen, earlier);
        var isCertain = own is { IsLive: true } && own.History == chosen.Last.History;
        if (!isCertain && others.Find(other => IsRival(chosen, other, own?.Source)) is { } rival)
            return Refuse("two clusters have made snapshots with this name, as in a rehearsal of a recovery", chosen, rival);
        return new(chosen.Last, histories[0] == chosen
            ? null
            : $"the newer snapshot {SnapshotChoice.Describe(histories[0].Last)} was passed over, because another cluster has made it: "
                + "name it to restore it");
    }

    /// <summary>
    /// Of one source, a newer history may continue the chosen one, and an older one that went on after its start was not replaced by it.
    /// Another source counts only if neither is the cluster's own, and both have written side by side.
    /// </summary>
    private static bool IsRival(History chosen, History other, string? source) => other.Last.Source == chosen.Last.Source
        ? other.Last.Order > chosen.Last.Order || (other.Start < chosen.Start && other.Last.Time > chosen.Start)
        : chosen.Last.Source != source && other.Last.Order > chosen.First.Order;

    private static bool HasEarlierData(History other, History chosen) => other.First.Order < chosen.First.Order && !other.Last.IsEmpty;

    private static SnapshotChoice Refuse(string reason, History first, History second) =>
        new(null, $"{reason}, so name one of these snapshots: {first.Describe()}, or {second.Describe()}");

    private sealed record History(BackupSnapshot First, BackupSnapshot Last)
    {
        internal DateTimeOffset Start => BackupHistory.FindStart(First.History) ?? First.Time;

        internal bool IsProvisional => First.BeganEmpty && Last.Time - First.Time < ProvisionalPeriod;

        internal string Describe() => $"{SnapshotChoice.Describe(Last)} from {Last.Node}";
    }
}
