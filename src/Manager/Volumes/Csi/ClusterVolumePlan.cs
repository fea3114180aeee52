using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Manager.Volumes.Csi;

/// <summary>The methods of a plugin's controller service that the leader calls.</summary>
internal enum ControllerMethod
{
    Create,
    Publish,
    Unpublish,
    Delete,
}

/// <summary>A call that a cluster volume's record asks for.</summary>
/// <param name="Node">The node of the publication; only for <c>Publish</c> and <c>Unpublish</c>.</param>
internal readonly record struct ControllerCall(ControllerMethod Method, NodeId Node = default);

/// <summary>Plans the next steps of one cluster volume, from its record and from the tasks that have it.</summary>
internal static class ClusterVolumePlan
{
    /// <summary>The changes of the state that are due. They are written before any of the <see cref="Calls"/> is made.</summary>
    internal static IReadOnlyList<Command> Steps(ClusterState state, StoredClusterVolume volume, DateTimeOffset now)
    {
        if (volume.Info is null)
            return volume.PendingDelete ? [new DeleteClusterVolume(volume.Id) { At = now }] : [];
        List<ServiceTask> users = [.. state.Tasks.UsersOf(volume.Id).OrderBy(task => task.CreatedAt)];
        if (users.FindAll(task => task.IsLive && MustStop(state, volume, task, users)) is [_, ..] stopped)
            return [new SetDesiredStates([.. stopped.Select(task => new DesiredChange(task.Id, TaskState.Shutdown))]) { At = now }];

        // A task that is only prepared keeps its node's publication, but gets neither a new one nor the volume's hold.
        var starting = users.FindAll(task => task.DesiredState == TaskState.Running);
        var usedOn = users.Select(task => task.NodeId).ToHashSet();
        if (NextHolder(state, volume, starting, usedOn) is { } holder)
            return [new HoldClusterVolume(volume.Id, holder.Id) { At = now }];
        return [.. Unpublish(state, volume, usedOn, now), .. Publish(state, volume, starting, now)];
    }

    internal static IReadOnlyList<ControllerCall> Calls(StoredClusterVolume volume) => volume switch
    {
        { Info: null } => [new(ControllerMethod.Create)],
        { PendingDelete: true, Publications.Count: 0 } => [new(ControllerMethod.Delete)],
        _ =>
        [
            .. volume.Publications.Where(p => p.State is PublishState.PendingPublish or PublishState.PendingControllerUnpublish)
                .Select(p => new ControllerCall(
                    p.State == PublishState.PendingPublish ? ControllerMethod.Publish : ControllerMethod.Unpublish, p.NodeId)),
        ],
    };

    /// <summary>
    /// A drain of the volume stops all tasks. A task also stops if it waits for a volume that will not leave another node after all, as
    /// when that node's drain was taken back. The slot's next task is then placed beside the volume.
    /// </summary>
    private static bool MustStop(ClusterState state, StoredClusterVolume volume, ServiceTask task, List<ServiceTask> users) =>
        volume.Spec.Availability == VolumeAvailability.Drain
        || (volume is { IsForOneNode: true, Publications: [{ State: <= PublishState.Published } only] } && only.NodeId != task.NodeId
            && users.Exists(user => user.NodeId == only.NodeId && ClusterVolumeRules.KeepsOnItsNode(state, user, task)));

    /// <summary>The oldest task that waits for the hold, once the former holder has ended and its node has let the volume go.</summary>
    private static ServiceTask? NextHolder(
        ClusterState state, StoredClusterVolume volume, List<ServiceTask> starting, HashSet<NodeId> usedOn) =>
        ClusterVolumeRules.ActiveHolder(state.Tasks, volume) is not null
            ? null
            : starting.Find(task => ClusterVolumeRules.MustHold(volume, task) && volume.Publications.All(p => p.NodeId == task.NodeId
                || (!volume.IsForOneNode && (p.NodeId != volume.Holder?.NodeId || usedOn.Contains(p.NodeId)))));

    /// <summary>A node mounts nothing before the state is <c>published</c>, and a removed node confirms nothing.</summary>
    private static IEnumerable<Command> Unpublish(
        ClusterState state, StoredClusterVolume volume, HashSet<NodeId> usedOn, DateTimeOffset now)
    {
        foreach (var publication in volume.Publications.Where(p => p.State != PublishState.PendingControllerUnpublish))
        {
            var isRemoved = !state.Nodes.ContainsKey(publication.NodeId);
            if (!isRemoved && (usedOn.Contains(publication.NodeId) || publication.State == PublishState.PendingNodeUnpublish))
                continue;
            var next = isRemoved || publication.State == PublishState.PendingPublish
                ? PublishState.PendingControllerUnpublish
                : PublishState.PendingNodeUnpublish;
            yield return new AdvancePublication(volume.Id, publication.NodeId, publication.Number, publication.State, next) { At = now };
        }
    }

    private static IEnumerable<Command> Publish(
        ClusterState state, StoredClusterVolume volume, List<ServiceTask> starting, DateTimeOffset now)
    {
        if (volume.PendingDelete || volume is { IsForOneNode: true, Publications.Count: > 0 })
            return [];
        var begun =
            from node in starting.Where(task => ClusterVolumeRules.MayUse(volume, task))
                .OrderByDescending(task => task.Id == volume.Holder?.TaskId).Select(task => task.NodeId)
                .Except(volume.Publications.Select(publication => publication.NodeId))
            let plugin = ClusterVolumeRules.PluginOn(state.Nodes.GetValueOrDefault(node), volume)
            where plugin is not null
            select new BeginPublication(volume.Id, node, plugin!.NodeId) { At = now };
        return volume.IsForOneNode ? begun.Take(1) : begun;
    }
}
