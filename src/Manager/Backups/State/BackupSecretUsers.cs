using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>The one list of the backups and restores that need a secret. Everything that removes a secret asks it.</summary>
internal static class BackupSecretUsers
{
    /// <summary>Each user completes the words "in use by". It passes over the services and the volumes.</summary>
    internal static IEnumerable<string> List(ClusterState state, string secret) =>
        (state.Swarm?.Spec.Backup?.UsesSecret(secret) == true ? ["the swarm's backups"] : Enumerable.Empty<string>())
        .Concat(ListVolumes(state, secret));

    /// <summary>The users for which the secret goes to a volume's node.</summary>
    internal static IEnumerable<string> ListVolumes(ClusterState state, string secret) => (
        from service in state.ServiceIndex.ByName.Values
        from mount in VolumeMounts.All(service.Spec.TaskTemplate)
        where VolumeMounts.Labels(mount).Any(label => label.Value == secret && VolumeLabels.NamesSecret(label.Key))
        select $"the backups of volume {mount.Source} in service {service.Spec.Name}").Concat(
        from volume in state.Volumes.Values
        where RestoredFrom(volume)?.UsesSecret(secret) == true
        select $"the restore of volume {volume.Name}");

    /// <summary>The secrets of all backups, also of those whose volume no service mounts at present.</summary>
    internal static HashSet<string> ListNames(ClusterState state) =>
    [
        .. state.ServiceIndex.ByName.Values.SelectMany(service => VolumeMounts.All(service.Spec.TaskTemplate))
            .Where(mount => VolumeMounts.Labels(mount).ContainsKey(VolumeLabels.BackupTo))
            .Select(mount => VolumeMounts.Policy(mount).Backup)
            .Concat(state.Volumes.Values.Select(volume => volume.Policy.Backup)).Append(state.Swarm?.Spec.Backup)
            .SelectMany(backup => new[] { backup?.Password, backup?.Env }).OfType<string>(),
    ];

    private static VolumeBackupPolicy? RestoredFrom(OwnedVolume volume) => volume.Restore is { Error: null } restore ? restore.From
        : volume.Reset is { } reset ? reset.From
        : volume is { Origin.Kind: VolumeOriginKind.Restore, IsActive: false } ? volume.Policy.Backup
        : null;
}
