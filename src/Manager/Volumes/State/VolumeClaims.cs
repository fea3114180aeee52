using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The relation of a live task to a volume that it mounts, or the next step towards one.</summary>
internal enum VolumeClaim
{
    /// <summary>No slot writes the volume alone. Each node has one of that name, as in Swarm.</summary>
    Unowned,

    /// <summary>The volume is owned, but this slot has one of the same name on another node.</summary>
    Separate,

    Used,

    /// <summary>The volume gets its record as soon as its node is known.</summary>
    Create,

    /// <summary>The slot becomes a user.</summary>
    Join,

    /// <summary>The task is on another node, and no other task needs the primary. The record moves, and the data stays behind.</summary>
    Adopt,

    /// <summary>The task has started on another node while other users stay on the primary. The slot is no longer a user.</summary>
    Leave,
}

/// <summary>Decides which slots use a volume. The scheduler, the slots' plans and the volumes' plans have to agree on that.</summary>
internal static class VolumeClaims
{
    internal static bool IsClaimed(ClusterState state, string key) => state.ServiceIndex.References.Mounting(key).Any(use => use.IsClaim);

    /// <summary>
    /// Whether the service's spec mounts it as a plain volume, and some service claims it. A single reader makes no record, but goes to
    /// the data of one that exists.
    /// </summary>
    internal static bool IsClaimed(ClusterState state, Service service, SlotVolume mounted) => !service.PendingDelete
        && VolumeMounts.All(service.Spec.TaskTemplate).Any(mount => mount.Source == mounted.Mount.Source && !mount.IsSharedFolder)
        && (IsClaimed(state, VolumeMounts.Key(service.Id.Value, mounted.Mount))
            || (SlotVolumes.IsSingle(service) && state.Volumes.ContainsKey(mounted.Mount.Source!)));

    internal static VolumeClaim Decide(ClusterState state, ServiceTask task, SlotVolume mounted)
    {
        var volume = state.Volumes.GetValueOrDefault(mounted.Name);
        if (volume is not null && state.VolumeIndex.IsUsedBy(volume.Name, task.ServiceId, task.Slot))
            return DecideForUser(state, task, volume);
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || !IsClaimed(state, service, mounted))
            return VolumeClaim.Unowned;
        if (volume is null)
            return VolumeClaim.Create;
        var isFree = volume is { Users.Count: 0, Share: null };
        if (FindStarted(state, task, mounted).FirstOrDefault(other => other.NodeId != volume.Primary) is { } elsewhere)
        {
            return elsewhere.Id == task.Id && isFree && !volume.IsChanging && IsUp(state, task)
                ? VolumeClaim.Adopt
                : VolumeClaim.Separate;
        }

        return isFree || task.NodeId == volume.Primary || !HasOtherNode(state, task, mounted, volume)
            ? VolumeClaim.Join
            : VolumeClaim.Separate;
    }

    /// <summary>The node on which the slot has used the volume, by its tasks and by what the service remembers.</summary>
    internal static NodeId? FindFormerNode(ClusterState state, ServiceTask task, SlotVolume mounted) =>
        FindStarted(state, task, mounted).FirstOrDefault()?.NodeId
        ?? (LocalVolumes.Locations(state.Services[task.ServiceId], task.Slot, state.Tasks.InSlot(task.ServiceId, new(task.Slot)))
            .Select(known => known.Location).FirstOrDefault(location => location.Volumes.Contains(mounted.Mount.Source))
            is { } former && state.Nodes.ContainsKey(former.NodeId) ? former.NodeId : null);

    private static VolumeClaim DecideForUser(ClusterState state, ServiceTask task, OwnedVolume volume)
    {
        if (task.NodeId == volume.Primary || !task.OccupiesNode || volume.PinsTasks(state) || !IsUp(state, task))
            return VolumeClaim.Used;
        var staying = volume.PrimaryIfUp(state) is null
            ? []
            : volume.Tasks(state).Where(other => other.NodeId == volume.Primary && other.OccupiesNode).ToList();
        return staying.Count == 0 ? VolumeClaim.Adopt
            : task.MayRun && staying.Exists(other => other.IsLive)
                && staying.TrueForAll(other => (other.ServiceId, other.Slot) != (task.ServiceId, task.Slot)) ? VolumeClaim.Leave
            : VolumeClaim.Used;
    }

    /// <summary>The slot has data of its own on another node, or its constraints keep it from the volume's other users.</summary>
    private static bool HasOtherNode(ClusterState state, ServiceTask task, SlotVolume mounted, OwnedVolume volume)
    {
        var mayHaveOwnData = !volume.IsMovableGroup && !volume.SharedWith.Contains(task.ServiceId);
        if (mayHaveOwnData && FindFormerNode(state, task, mounted) is { } former)
            return former != volume.Primary;
        if (!state.Nodes.TryGetValue(volume.Primary, out var primary) || NodeFit.Allows(primary, task.Spec))
            return false;
        if (!volume.Follows(state))
            return true;

        // A pass over the nodes, only for a task that the primary cannot take.
        var others = volume.Tasks(state).Where(other => other.IsLive).Select(other => other.Spec).ToList();
        var allowed = state.Nodes.Values.Where(node => NodeFit.Allows(node, task.Spec)).ToList();
        return allowed.Count > 0 && !allowed.Exists(node => others.TrueForAll(spec => NodeFit.Allows(node, spec)));
    }

    private static IEnumerable<ServiceTask> FindStarted(ClusterState state, ServiceTask task, SlotVolume mounted) =>
        state.Tasks.InSlot(task.ServiceId, new(task.Slot)).Where(t => t.IsLive && t.MayRun && SlotVolumes.Mounts(t, mounted.Name));

    private static bool IsUp(ClusterState state, ServiceTask task) =>
        state.Nodes.GetValueOrDefault(task.NodeId) is { Status.State: not NodeState.Down };
}
