using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Alerts;

/// <summary>Finds the problems of one owned volume. Its backups have their own alert, so that no other problem hides them.</summary>
internal static class VolumeSymptoms
{
    internal static IEnumerable<Symptom> List(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var (key, name) = ($"{AlertKeys.OfVolume}/{volume.Name}", volume.Name);
        var backup = VolumeProblems.FindBackupProblem(state, volume);
        if (backup is not null)
            yield return new($"{key}/backup", name, $"volume {name} is not backed up", backup);
        if (VolumeProblems.List(state, volume, now).Where(problem => problem != backup).ToList() is not [_, ..] others)
            yield break;
        var isAway = VolumeProblems.FindLoss(state, volume) is not null;
        var summary = $"volume {name} {(isAway ? "is not available" : "needs attention")}";
        yield return new($"{key}/data", name, summary, string.Join("; ", others)) { IsCritical = isAway };
    }
}
