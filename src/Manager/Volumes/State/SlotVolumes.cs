using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>A mount of a volume that can belong to slots.</summary>
/// <param name="Name">With its template filled in.</param>
internal sealed record SlotVolume(string Name, Mount Mount)
{
    /// <summary>Only <c>data: local</c> or <c>shared</c> on the volume itself lets an update run two writers.</summary>
    internal bool NeedsOneWriter =>
        !Mount.ReadOnly && VolumeMounts.Labels(Mount).GetValueOrDefault(VolumeLabels.Data) is not ("local" or SharedFolderMounts.Mode);
}

/// <summary>
/// Finds the volumes of a template that can belong to slots: orch stores their data, and each task of a slot gets the same.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
internal static class SlotVolumes
{
    internal static bool AreMountedBy(ServiceTask task) =>
        task is { Slot: > 0, Spec.ContainerSpec.Mounts: { Count: > 0 } mounts } && mounts.Any(IsForSlots);

    internal static IEnumerable<SlotVolume> For(ServiceTask task) =>
        AreMountedBy(task) ? For(task.Spec, task.ServiceId, task.ServiceName, task.Slot) : [];

    internal static IEnumerable<SlotVolume> For(Service service, TaskSpec template, int slot) =>
        slot > 0 ? For(template, service.Id, service.Spec.Name, slot) : [];

    internal static bool Mounts(ServiceTask task, string volume) => For(task).Any(mounted => mounted.Name == volume);

    internal static bool Writes(ServiceTask task, string volume) =>
        For(task).Any(mounted => mounted.Name == volume && !mounted.Mount.ReadOnly);

    /// <summary>
    /// The keys of the service's volumes. It claims one that its slots own and write, to which it gives copies or backups, or which it
    /// mounts as a shared folder. The slots of all services that mount a claimed volume as a plain one run on its node.
    /// </summary>
    internal static IEnumerable<(string Key, bool IsClaim)> Keys(Service? service) =>
        service is not { PendingDelete: false, Spec.TaskTemplate.ContainerSpec.Mounts: { Count: > 0 } mounts }
            ? []
            : mounts.Where(mount => service.Spec.Mode.IsGlobal ? mount.IsSharedFolder : VolumeMounts.IsOwnable(mount))
                .GroupBy(mount => VolumeMounts.Key(service.Id.Value, mount), StringComparer.Ordinal)
                .Select(same => (same.Key, same.Any(mount =>
                    mount.IsSharedFolder || (MayOwn(service, mount) && (!mount.ReadOnly || VolumeMounts.NeedsOwner(mount))))));

    /// <summary>Each slot has the volume alone, or all slots share it.</summary>
    internal static bool MayOwn(Service service, Mount mount) => IsSingle(service) || VolumeMounts.IsPerSlot(mount)
        || ((service.SharesVolumes || VolumeMounts.NeedsOwner(mount)) && ReplicaSharing.FindSpreadSetting(service.Spec, mount) is null);

    /// <summary>The service's slots have written volumes of one name on several nodes. No rule can make those one.</summary>
    internal static bool IsSpread(ClusterState state, Service service) =>
        !service.SharesVolumes && ServiceIndex.SlotsOf(service) != 1 && ReplicaSharing.Shareable(service.Spec).Any()
        && state.Tasks.IndexFor(service.Id).LiveByNode.Keys.Union(service.VolumeLocations.Select(known => known.NodeId)).Skip(1).Any();

    /// <summary>An autoscaled service is judged by its maximum, so that its load does not change the owner of a volume.</summary>
    internal static bool IsSingle(Service service) =>
        service.AutoscaleStatus is null ? ServiceIndex.SlotsOf(service) <= 1 : AutoscaleOptions.Effective(service.Spec)?.Max <= 1;

    /// <summary>The options with which any node creates the volume: those of the mount, with their templates filled in.</summary>
    internal static VolumeOptions? Options(Service service, int slot, Mount mount) => mount.VolumeOptions is not { } options ? null : new()
    {
        Labels = Fill(options.Labels, service, slot),
        DriverConfig = options.DriverConfig is { } driver ? driver with { Options = Fill(driver.Options, service, slot) } : null,
    };

    private static bool IsForSlots(Mount mount) => VolumeMounts.IsOwnable(mount) && !mount.IsSharedFolder;

    private static SortedDictionary<string, string> Fill(IReadOnlyDictionary<string, string> values, Service service, int slot) => new(
        values.ToDictionary(
            v => v.Key, v => VolumeMounts.Render(v.Value, service.Id, service.Spec.Name, slot) ?? v.Value, StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static IEnumerable<SlotVolume> For(TaskSpec template, ServiceId service, string serviceName, int slot) =>
        from mount in template.ContainerSpec?.Mounts ?? []
        where IsForSlots(mount)
        let name = VolumeMounts.Render(mount.Source!, service, serviceName, slot)
        where name is { Length: > 0 }
        select new SlotVolume(name, mount);
}
