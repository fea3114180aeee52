using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Checks the settings of volumes that a deployer's change adds, alters or removes. They belong to the volume, not to a service.
/// </summary>
internal static class VolumeSettingPolicy
{
    /// <summary>The <see cref="Problem.Member"/> of its problems.</summary>
    internal const string Member = "VolumeOptions.Labels";

    /// <param name="old">Null for a new service.</param>
    /// <param name="service">It may be removed.</param>
    internal static IEnumerable<Problem> Check(DeployerScope scope, ClusterState after, Service? old, Service service) =>
        from mount in VolumeMounts.All(service.Spec.TaskTemplate).Concat(VolumeMounts.All(old?.Spec.TaskTemplate ?? new()))
            .DistinctBy(mount => $"{mount.Source} {string.Join(' ', VolumeMounts.Settings(mount))}", StringComparer.Ordinal)
        let former = VolumeSettings.ListWithRecord(scope.State, service, mount)
        from refusal in RefuseAdded(scope, after, service, mount, former).Append(RefuseEnded(scope, after, service, mount, former))
        where refusal is not null
        select new Problem("TaskTemplate.ContainerSpec.Mounts", refusal) { Member = Member };

    private static IEnumerable<string?> RefuseAdded(
        DeployerScope scope, ClusterState after, Service service, Mount mount, List<Mount> former)
    {
        if (former.Exists(other => VolumeMounts.Settings(other).SequenceEqual(VolumeMounts.Settings(mount))))
            return [];
        var keepsBackups = former.Exists(other => ListBackups(other).SequenceEqual(ListBackups(mount)));
        var changed = Without(mount, label => keepsBackups && IsOfBackups(label));
        return MountPolicy.Refuse(scope, after, service.Spec, changed)
            .Except(MountPolicy.Refuse(scope, after, service.Spec, Without(mount, VolumeLabels.IsPolicy)), StringComparer.Ordinal);
    }

    private static string? RefuseEnded(DeployerScope scope, ClusterState after, Service service, Mount mount, List<Mount> former) =>
        former.Exists(other => ListBackups(other).Any())
        && !VolumeSettings.ListMounts(after, service, mount).Exists(other => ListBackups(other).Any())
            ? UserGrants.Refuse(
                scope.User, $"the change ends the backups of volume {mount.Source}: deploy all of the stack's files. Ending them",
                UserGrants.Backups)
            : null;

    private static bool IsOfBackups(string label) => label.StartsWith(VolumeLabels.BackupPrefix, StringComparison.Ordinal);

    private static IEnumerable<KeyValuePair<string, string>> ListBackups(Mount mount) =>
        VolumeMounts.Settings(mount).Where(label => IsOfBackups(label.Key));

    private static Mount Without(Mount mount, Func<string, bool> isOmitted) => mount with
    {
        VolumeOptions = (mount.VolumeOptions ?? new()) with
        {
            Labels = VolumeMounts.Labels(mount).Where(label => !isOmitted(label.Key)).ToDictionary(StringComparer.Ordinal),
        },
    };
}
