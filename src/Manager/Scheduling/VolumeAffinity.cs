using System.Collections.Immutable;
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
/// placement rules exclude the node.
/// </summary>
internal static class VolumeAffinity
{
    /// <summary>The pin of a task that has no node yet; null: any node may take it.</summary>
    internal static VolumePin? Find(ClusterState state, ServiceTask task, DateTimeOffset now)
    {
        if (task.Slot == 0 || task.Spec.ContainerSpec is not { Mounts.Count: > 0 } || !LocalVolumes.Names(task.Spec).Any()
            || !state.Services.TryGetValue(task.ServiceId, out var service))
            return null;
        var slot = state.Tasks.InSlot(task.ServiceId, new(task.Slot));
        foreach (var (location, _) in LocalVolumes.Locations(service, task.Slot, slot))
        {
            if (LocalVolumes.Names(task.Spec).Intersect(location.Volumes, StringComparer.Ordinal).FirstOrDefault() is not { } volume)
                continue;
            if (!state.Nodes.TryGetValue(location.NodeId, out var node) || !MayKeep(state, task, slot, node))
                return null;
            return node.Status.State != NodeState.Down ? new(node, volume, null)
                : NodeLoss.ReplacedAt(state, node) is { } lost && lost > now ? new(node, volume, lost)
                : null;
        }

        return null;
    }

    private static bool MayKeep(ClusterState state, ServiceTask task, ImmutableArray<ServiceTask> slot, Node node)
    {
        // A slot counts once during its handover.
        var index = state.Tasks.IndexFor(task.ServiceId);
        var ofOtherSlots = index.LiveByNode.GetValueOrDefault(node.Id) - index.LeavingByNode.GetValueOrDefault(node.Id)
            - (task.AwaitsHandover ? 0 : slot.Count(t => t.IsLive && t.OccupiesNode && t.NodeId == node.Id));
        return node.Spec.Availability != NodeAvailability.Drain && PlacementConstraint.AllHold(task.Spec.Placement, node)
            && Filter.HasPlatform(task.Spec.Placement?.Platforms ?? [], node)
            && (task.Spec.Placement?.MaxReplicas is not ({ } max and > 0) || (ulong)Math.Max(0, ofOtherSlots) < max);
    }
}
