using Orchestrator.Manager.State;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Finds the repositories that the cluster reads, and those that it has written.</summary>
internal static class BackupSources
{
    /// <summary>
    /// The repository with the snapshots for a volume: the given one, else that of the source, else its own. So a renamed stack finds its
    /// former volumes. Null if none of them is set.
    /// </summary>
    /// <param name="source">The volume of which the snapshots were made; null: the same one.</param>
    internal static VolumeBackupPolicy? Find(ClusterState state, string volume, string? source, VolumeBackupPolicy? given) =>
        given ?? (source is null ? null : PolicyOf(state, source)) ?? PolicyOf(state, volume);

    /// <summary>Whether backups that are in force have saved snapshots there. A folder may be another one on each node.</summary>
    /// <remarks>It passes over the volumes, once for each repository that is about to be created.</remarks>
    internal static bool WasUsed(ClusterState state, string repository, NodeId node)
    {
        var (digest, isFolder) = (BackupRepository.Digest(repository), BackupRepository.IsFolder(repository));
        return (!isFolder && state.Swarm?.Spec.Backup?.To == repository && state.Swarm.BackupRepository == digest)
            || state.Volumes.Values.Any(volume => volume is { IsUsed: true, Status.Backup: { } status }
                && volume.Policy.Backup?.To == repository && (status.Repository ?? digest) == digest
                && (status.Snapshot ?? status.MissingSnapshot) is not null && (!isFolder || volume.Primary == node));
    }

    /// <summary>While a restore runs, the record's policy may be that of the restore. The labels have the volume's own.</summary>
    private static VolumeBackupPolicy? PolicyOf(ClusterState state, string name) => state.Volumes.GetValueOrDefault(name) is { } volume
        ? (volume.Options is { } options ? VolumeLabels.Parse(options.Labels).Backup : null) ?? volume.Policy.Backup
        : null;
}
