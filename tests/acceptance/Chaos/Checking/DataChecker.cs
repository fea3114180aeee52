namespace Orchestrator.Tests.Acceptance.Chaos.Checking;

/// <summary>The promises about volumes, from docs/guarantees.md.</summary>
internal static class DataChecker
{
    internal static IEnumerable<Violation> Check(History history) =>
    [
        .. history.Steps[0].Volumes.SelectMany(volume => CheckVolume(history, volume.Name)),
        .. CheckRuns(history),
        .. history.Backups.SelectMany(backup => CheckBackup(history, backup)),
    ];

    private static List<Violation> CheckVolume(History history, string name)
    {
        List<Violation> found = [];
        HashSet<int> missed = [], copied = [], destroyed = [];
        foreach (var step in history.Steps)
        {
            if (step.Volumes.Find(volume => volume.Name == name) is not { } rows)
                continue;
            void Report<T>(string code, string subject, IEnumerable<T> cases) =>
                found.AddRange(Violation.ForAll(code, $"{name} after {step}: {subject}", cases));

            var missing = history.WritesAcknowledgedBy(step.Period.Until, rows.Kind).ExceptBy(rows.Live, write => write.Id).ToList();
            var lost = missing.FindAll(write => !missed.Contains(write.Id));
            if (step.Impact != Impact.Fault)
                Report("lost-without-fault", "acknowledged writes that are missing", lost);
            Report("lost-unreported", "missing writes outside of the reported spans", lost.Where(
                write => !history.ReportedLosses.Exists(loss => loss.Volume == name && loss.Period.Overlaps(write.Period))));
            Report("lost-although-copied", "missing writes that the standbys had", lost.Where(write => copied.Contains(write.Id)));
            if (step.LosesDisk)
                destroyed.UnionWith(missing.Select(write => write.Id).Except(rows.Kept));
            var gone = missing.ExceptBy(destroyed.Union(rows.Kept), write => write.Id);
            Report("lost-for-good", "acknowledged writes that no disk has", gone);
            Report("write-repeated", "rows that exist twice", rows.Live.CountBy(row => row).Where(n => n.Value > 1).Select(n => n.Key));
            missed.UnionWith(lost.Select(write => write.Id));
            copied.UnionWith(rows.Copied);
        }
        return found;
    }

    private static IEnumerable<Violation> CheckRuns(History history)
    {
        var runs = history.StoreRuns.OrderBy(run => run.Period.From).ToList();
        foreach (var run in runs.Where(run => run.LogRows - run.DataRows is not (0 or 1)))
            yield return new("two-instants", $"{run.Name} began with {run.LogRows} rows in its log and {run.DataRows} in its data");
        foreach (var (run, next) in runs.Zip(runs.Skip(1)))
        {
            var end = run.Period.Until;
            if (end > next.Period.From)
                yield return new("two-writers", $"{run.Name} ran for {end - next.Period.From:F1} s after {next.Name} had begun");
            else if (!run.HasStopped && history.StepsDuring(new(end, next.Period.From)).All(step => step.Impact != Impact.Fault))
                yield return new("killed-without-fault", $"{run.Name} ended at {Period.Format(end)} without its signal or grace period");
        }
    }

    /// <summary>A write that an earlier failover has lost cannot be in the backup.</summary>
    private static IEnumerable<Violation> CheckBackup(History history, Backup backup)
    {
        var live = history.Steps.Find(step => step.Period.Until >= backup.RequestedAt)?.Volumes.SelectMany(volume => volume.Live) ?? [];
        return Violation.ForAll(
            "backup-incomplete", $"earlier writes that the backup of {Period.Format(backup.RequestedAt)} lacks",
            history.WritesAcknowledgedBy(backup.RequestedAt).IntersectBy(live.Except(backup.Rows), write => write.Id));
    }
}
