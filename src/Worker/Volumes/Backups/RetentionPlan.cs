using System.Globalization;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>One run of <c>restic forget</c>. It sees only the snapshots with its tags, so all others neither count nor go.</summary>
/// <param name="Keep">restic's options.</param>
public sealed record RetentionPlan(string Tags, IReadOnlyList<string> Keep)
{
    /// <summary>
    /// The scheduled and the requested snapshots of one history are counted apart. Each run locks the repository, so none is idle.
    /// </summary>
    /// <param name="now">restic takes later snapshots for the newest, so each gets a place of its own and displaces no other.</param>
    internal static IReadOnlyList<RetentionPlan> Make(
        IReadOnlyList<BackupSnapshot> all, string history, IReadOnlyDictionary<string, string> keep, DateTimeOffset now)
    {
        var plans = new List<RetentionPlan>();
        var periods = keep.Keys.Where(period => period != VolumeBackupPolicy.Requested)
            .Select(period => Option(period, Limit(period, 0), isRequested: false)).ToList();
        if (periods.Count > 0 && Count(isRequested: false) > Limit("last", 1))
            plans.Add(new(ResticOutput.HistoryTag(history, isRequested: false), periods));
        if (Limit(VolumeBackupPolicy.Requested, int.MaxValue) is var limit && Count(isRequested: true) > limit)
            plans.Add(new(ResticOutput.HistoryTag(history, isRequested: true), [Option("last", limit, isRequested: true)]));
        return plans;

        string Option(string period, int count, bool isRequested)
        {
            var later = all.Count(snapshot => snapshot.History == history && snapshot.IsRequested == isRequested && snapshot.Time > now);
            return string.Create(CultureInfo.InvariantCulture, $"--keep-{period}={count + later}");
        }

        int Count(bool isRequested) => all.Count(snapshot => snapshot.History == history && snapshot.IsRequested == isRequested);

        int Limit(string key, int otherwise) =>
            keep.TryGetValue(key, out var count) ? int.Parse(count, CultureInfo.InvariantCulture) : otherwise;
    }
}
