using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Finds the settings that a state gives to a volume. They belong to the volume, whichever of its services has them.</summary>
internal static class VolumeSettings
{
    /// <summary>The mounts of the same volume in the specs of all services.</summary>
    /// <param name="service">It has the mount, in this state or in another one.</param>
    internal static List<Mount> ListMounts(ClusterState state, Service service, Mount mount)
    {
        var key = VolumeMounts.Key(service.Id.Value, mount);

        // The index lacks global services, and the volumes whose data orch does not store.
        var neighbours = VolumeMounts.IsOwnable(mount) ? [] : state.ServiceIndex.InStack(StackNames.FromLabels(service.Spec.Labels) ?? "");
        return
        [
            .. from id in state.ServiceIndex.References.Mounting(key).Select(use => use.Service).Append(service.Id)
                   .Union(state.ServiceIndex.Global.Keys).Union(neighbours.Select(other => other.Id))
               let user = state.Services.GetValueOrDefault(id)
               where user is { PendingDelete: false }
               from other in VolumeMounts.All(user.Spec.TaskTemplate)
               where VolumeMounts.Key(id.Value, other) == key
               select other,
        ];
    }

    /// <summary>As <see cref="ListMounts"/>. For a volume that no spec mounts, the record stands for its last mount.</summary>
    internal static List<Mount> ListWithRecord(ClusterState state, Service service, Mount mount)
    {
        var mounts = ListMounts(state, service, mount);
        if (mounts.Count == 0 && state.Volumes.GetValueOrDefault(mount.Source ?? "") is { } volume
            && !HasOtherOwner(state, volume.Name, service))
            mounts.Add(mount with { VolumeOptions = volume.Options });
        return mounts;
    }

    internal static VolumePolicy PolicyOf(IEnumerable<Mount> mounts) =>
        mounts.Where(mount => VolumeMounts.Settings(mount).Any())
            .OrderByDescending(mount => VolumeMounts.Labels(mount).Any(VolumeLabels.IsOwnSetting)).Select(VolumeMounts.Policy)
            .FirstOrDefault() ?? new();

    /// <summary>A deployer's service that mounts such a volume without settings leaves the volume's settings alone.</summary>
    internal static bool HasOtherOwner(ClusterState state, string volume, Service service) =>
        StackNames.FromLabels(service.Spec.Labels) is { } stack && StackNames.HasDeployer(state, stack)
        && Ownership.Find(state, Ownership.Volume, volume).Exists(owner => owner.Stack != stack);
}
