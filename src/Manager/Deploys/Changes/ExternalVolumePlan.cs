using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Refuses the mount of a volume that has a device or a plugin on some nodes, if a task may run on a node that would create an empty folder
/// of that name. The options are not copied: a device or a path may mean something else on another node, and they may hold a password.
/// </summary>
internal sealed class ExternalVolumePlan(ClusterState before, ClusterState after, Command command)
{
    /// <summary>The mounts without options, of volumes that no stack makes, in the services that get other tasks.</summary>
    private readonly List<(Service Service, Mount Mount, Service? Old)> uses =
    [
        .. from change in after.Nodes.Count > 1 ? after.Services.ChangesSince(before.Services) : []
           where change.After is { PendingDelete: false }
           where !ReferenceEquals(change.Before?.Spec.TaskTemplate, change.After!.Spec.TaskTemplate)
           from mount in VolumeMounts.All(change.After!.Spec.TaskTemplate).DistinctBy(mount => mount.Source)
           where VolumeMounts.IsExternal(mount)
           select (change.After, mount, change.Before),
    ];

    /// <summary>The question for all nodes; null if they need not be asked.</summary>
    internal PathQuery? BuildQuery() =>
        uses.Count == 0 ? null : new() { DriverVolumes = [.. uses.Select(use => use.Mount.Source!).Distinct(StringComparer.Ordinal)] };

    internal IEnumerable<MountFinding> List(IReadOnlyList<PathReport> reports) =>
        uses.Select(use => Find(use.Service, use.Mount, use.Old, reports)).OfType<MountFinding>();

    private MountFinding? Find(Service service, Mount mount, Service? old, IReadOnlyList<PathReport> reports)
    {
        var holders = reports.Where(node => node.DriverVolumes?.Contains(mount.Source) == true).ToList();
        var others = reports.Except(holders).Where(node => MayRunOn(service, mount, new(node.NodeId))).ToList();
        if (holders.Count == 0 || others.Count == 0)
            return null;
        var lacking = others.FindAll(node => node.Problem is null);
        var effect = lacking.Count > 0
            ? $"but not on {Names(lacking)}, where {service.Spec.Name} gets a local volume without its files"
            : $"and {service.Spec.Name} gets a local volume without its files on {Names(others)} unless it has them there too";
        var text = $"volume {mount.Source} has driver options on {Names(holders)}, {effect}. State the driver and its options in place of "
            + "\"external\" (driver_opts, or volume-opt in --mount), create the volume on each node, or constrain the service to its nodes";

        // A service that has the mount already must still get its updates and its rollbacks.
        var isNew = command is DeployStack or CreateService or UpdateService { Rollback: false }
            && !VolumeMounts.All(old?.Spec.TaskTemplate ?? new()).Any(one => one.Source == mount.Source && VolumeMounts.IsOwnable(one));
        return isNew && lacking.Count > 0 && VolumeMounts.Policy(mount).Data != VolumeDataMode.Local
            ? MountFinding.Refusal(text)
            : MountFinding.Warning(text);
    }

    /// <summary>The users of a volume with a record run on its primary, and a volume with a device does not move.</summary>
    private bool MayRunOn(Service service, Mount mount, NodeId id)
    {
        var isUser = !service.Spec.Mode.IsGlobal && VolumeClaims.IsClaimed(after, service, new(mount.Source!, mount));
        if (isUser && after.Volumes.GetValueOrDefault(mount.Source!) is { } volume && volume.Follows(after))
            return volume.Primary == id;
        return after.Nodes.GetValueOrDefault(id) is { Spec.Availability: not NodeAvailability.Drain } node
            && NodeFit.Allows(node, service.Spec.TaskTemplate);
    }

    private static string Names(List<PathReport> nodes) =>
        OnlyCopyText.Join([.. nodes.Select(node => node.Hostname).Order(StringComparer.Ordinal)]);
}
