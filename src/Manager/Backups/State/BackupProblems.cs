using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Manager.Volumes.State.VolumeReasons;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Finds what is wrong with the backups of a volume that is in use.</summary>
internal static class BackupProblems
{
    internal static IEnumerable<ClusterProblem> List(ClusterState state, OwnedVolume volume)
    {
        if (!volume.IsUsed || volume.Policy.Backup is not { } policy)
            yield break;
        var (subject, status) = (Subject(volume), volume.Status.Backup ?? new());
        if (FindFailure(state, volume, policy, status) is { } failure)
            yield return failure;
        if (status.RetentionError is { } reason)
            yield return BackupRetentionFailed.On(subject, ("error", reason)) with { IsConfidential = true };
        if (volume.Status.Verification is { Error: { } error } test && status.MissingSnapshot is null)
            yield return BackupVerifyFailed.On(subject, ("last", test.SnapshotTime), ("error", error)) with { IsConfidential = true };
    }

    /// <summary>The first reason why the volume gets no backup, or may have none.</summary>
    private static ClusterProblem? FindFailure(ClusterState state, OwnedVolume volume, VolumeBackupPolicy policy, BackupStatus status)
    {
        var (subject, node) = (Subject(volume), ("node", (object?)Hostname(state, volume.Primary)));
        if (FindMissingSecret(state, policy) is { } missing)
            return BackupSecretMissing.On(subject, ("reason", missing));
        return status switch
        {
            { MissingSnapshot: { } snapshot } => BackupRepositoryMissing.On(subject, node, ("snapshot", snapshot), ("from", status.Node)),
            { Error: { } error } =>
                BackupFailed.On(subject, ("last", status.SnapshotTime), ("error", error)) with { IsConfidential = true },
            { IsOverdue: true } => BackupOverdue.On(subject, ("last", status.SnapshotTime)),
            { RepositoryError: { } error } => BackupRepositoryUnreadable.On(subject, ("error", error)) with { IsConfidential = true },
            _ => null,
        };
    }
}
