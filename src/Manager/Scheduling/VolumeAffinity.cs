using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Scheduling;

/// <summary>A task's tie to the node that has its local volume.</summary>
/// <param name="Until">When the node, which is down, counts as lost; null: it is up.</param>
internal sealed record VolumePin(Node Node, string Volume, DateTimeOffset? Until);

/// <summary>
/// Keeps a slot on the node that has its local volumes: on another node its next task would find empty ones. The task waits while that
/// node is full, paused or briefly down. It goes elsewhere only when the node is drained, lost or removed, or when the service's own
/// placement rules exclude the node. Used for one plan.
/// </summary>
internal sealed class VolumeAffinity(ClusterState state, DateTimeOffset now)
{
    private ILookup<(ServiceId, int), ServiceTask> Slots => field ??= state.Tasks.Scan().ToLookup(t => (t.ServiceId, t.Slot));

    private ILookup<(ServiceId, NodeId), ServiceTask> Placed => field ??= state.Tasks.Scan()
        .Where(t => t.DesiredState <= TaskState.Running && t.Status.State is >= TaskState.Assigned and <= TaskState.Running)
        .ToLookup(t => (t.ServiceId, t.NodeId));

    /// <summary>The pin of a task that has no node yet; null: any node may take it.</summary>
    internal VolumePin? Find(ServiceTask task)
    {
        if (task.Slot == 0 || !LocalVolumes.Names(task.Spec).Any() || !state.Services.TryGetValue(task.ServiceId, out var service))
            return null;
        foreach (var (location, _) in LocalVolumes.Locations(service, task.Slot, Slots[(task.ServiceId, task.Slot)]))
        {
            if (LocalVolumes.Names(task.Spec).Intersect(location.Volumes, StringComparer.Ordinal).FirstOrDefault() is { } volume)
                return state.Nodes.TryGetValue(location.NodeId, out var node) && MayKeep(task, node) ? Pin(node, volume) : null;
        }

        return null;
    }

    private VolumePin? Pin(Node node, string volume) => node.Status.State != NodeState.Down ? new(node, volume, null)
        : NodeLoss.ReplacedAt(state, node) is { } lost && lost > now ? new(node, volume, lost)
        : null;

    private bool MayKeep(ServiceTask task, Node node) =>
        node.Spec.Availability != NodeAvailability.Drain && PlacementConstraint.AllHold(task.Spec.Placement, node)
        && Filter.HasPlatform(task, node)
        && (task.Spec.Placement?.MaxReplicas is not ({ } max and > 0)
            || (ulong)Placed[(task.ServiceId, node.Id)].Count(other => other.Slot != task.Slot) < max);
}
