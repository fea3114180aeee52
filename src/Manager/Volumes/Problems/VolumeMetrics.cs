using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Problems;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Problems;

/// <summary>Writes the metrics of the owned volumes. A volume has no sample for a value that it lacks, and a preview's has none.</summary>
internal static class VolumeMetrics
{
    internal static void Write(MetricList to, ProblemReport report)
    {
        var (state, now) = (report.State, report.At);
        var volumes = state.Volumes.Values.Where(volume => !StackLifetime.IsOfPreview(state, volume.Options?.Labels)).ToList();
        if (volumes.Count == 0)
            return;

        // Each diverged copy is counted by its own problem.
        var problems = report.Problems.Where(problem => problem.Kind == ProblemSubject.Volume)
            .Where(problem => problem.Type != ProblemTypes.DivergedCopiesKept).ToLookup(problem => problem.Subject);
        Add("size_bytes", "The size of a volume, as its node last reported it", v => v.Status.SizeBytes);
        Add("problems", "The problems of a volume", v => problems[v.Name].Count());
        Add("moving", "Whether a volume is being moved to another node", v => v.Move is null ? 0 : 1);
        Add("standbys", "The standby copies that a volume has", v => v.StandbyTimes().Count());
        Add("standbys_desired", "The standby copies that a volume should have", v => v.Policy.Copies);
        Add("standby_age_seconds", "The age of a volume's newest standby copy", v => (now - v.NewestStandbyTime())?.TotalSeconds);
        Add("backup_timestamp_seconds", "The instant of a volume's last backup", v => v.Status.Backup?.SnapshotTime?.ToUnixTimeSeconds());
        Add("backup_failed", "Whether the last attempt to back up a volume failed, or its snapshots have vanished",
            v => BackupFlag(v, b => (b.Error ?? b.MissingSnapshot) is not null));
        Add("backup_overdue", "Whether a scheduled backup of a volume is missing", v => BackupFlag(v, b => b.IsOverdue));
        Add("backup_verified_timestamp_seconds", "The time of a volume's last test restore that passed",
            v => v.Status.Verification?.SnapshotTime?.ToUnixTimeSeconds());

        void Add(string name, string help, Func<OwnedVolume, double?> read) => to.Gauges($"orch_volume_{name}", help, "volume",
            volumes.Select(v => (v.Name, Value: read(v))).Where(s => s.Value is not null)
                .Select(s => (s.Name, s.Value!.Value)));
    }

    private static double? BackupFlag(OwnedVolume volume, Func<BackupStatus, bool> isSet) =>
        volume.Policy.Backup is null ? null : volume.Status.Backup is { } status && isSet(status) ? 1 : 0;
}
