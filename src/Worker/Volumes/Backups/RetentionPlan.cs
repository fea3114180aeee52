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
    internal static IReadOnlyList<RetentionPlan> Make(
        IReadOnlyList<BackupSnapshot> all, string history, IReadOnlyDictionary<string, string> keep)
    {
        var plans = new List<RetentionPlan>();
        var periods = keep.Where(period => period.Key != VolumeBackupPolicy.Requested).Select(p => $"--keep-{p.Key}={p.Value}").ToList();
        if (periods.Count > 0 && Count(isRequested: false) > Limit("last", 1))
            plans.Add(new(ResticOutput.HistoryTag(history, isRequested: false), periods));
        if (Limit(VolumeBackupPolicy.Requested, int.MaxValue) is var limit && Count(isRequested: true) > limit)
            plans.Add(new(ResticOutput.HistoryTag(history, isRequested: true),
                [string.Create(CultureInfo.InvariantCulture, $"--keep-last={limit}")]));
        return plans;

        int Count(bool isRequested) => all.Count(snapshot => snapshot.History == history && snapshot.IsRequested == isRequested);

        int Limit(string key, int otherwise) =>
            keep.TryGetValue(key, out var count) ? int.Parse(count, CultureInfo.InvariantCulture) : otherwise;
    }
}
