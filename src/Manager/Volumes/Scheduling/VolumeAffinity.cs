using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Scheduling;

/// <summary>A task's pin to the node that has its local volume.</summary>
/// <param name="Reason">Says why no other node is tried.</param>
/// <param name="Until">When the node, which is down, counts as lost; null: it is up, or the task waits for it.</param>
/// <param name="IsBlocked">The task gets no node at present.</param>
internal sealed record VolumePin(NodeId Node, WaitReason Reason, DateTimeOffset? Until = null, bool IsBlocked = false);

/// <summary>
/// Keeps a slot on the node that has its local volumes: on another node its next task would find empty ones. If a volume follows its task,
/// that is the only node, until the volume's plan moves it. Else the task waits while that node is full, paused or briefly down, and goes
/// elsewhere when the node is drained, lost or removed, or when the service's own placement rules exclude the node. A path of the node
/// that the slot writes counts as such a volume.
/// </summary>
internal static class VolumeAffinity
{
    /// <summary>The pin of a task that has no node yet; null: any node may take it.</summary>
    internal static VolumePin? Find(ClusterState state, ServiceTask task, DateTimeOffset now) =>
        task.Slot > 0 && LocalVolumes.MayPin(task.Spec) ? FindByVolumes(state, task, now) ?? FindByPaths(state, task, now) : null;

    private static VolumePin? FindByPaths(ClusterState state, ServiceTask task, DateTimeOffset now)
    {
        var slot = state.Tasks.InSlot(task.ServiceId, new(task.Slot));
        var paths = NodePaths.Written(task.Spec);

        // A path with "data: local" does not keep a task on a node that has lacked the memory for it.
        var seeksMemory = task.Penalties is not null && slot.Any(RestartRule.LackedNodeMemory);
        if (seeksMemory && state.Services.TryGetValue(task.ServiceId, out var service))
            paths = paths.Except(NodePaths.ListLocal(service.Spec.Labels), StringComparer.Ordinal);
        return LocalVolumes.FindWrittenPath(paths, slot) is { } written
            ? Prefer(state, task, slot, (written.Node, $"path {written.Path}"), now)
            : null;
    }

    private static VolumePin? FindByVolumes(ClusterState state, ServiceTask task, DateTimeOffset now)
    {
        if (!LocalVolumes.Names(task.Spec).Any() || !state.Services.TryGetValue(task.ServiceId, out var service))
            return null;
        var seeds = TaskVolumes.Unrecorded(state, task).Select(m => SeededVolumes.Find(state, task, m)).OfType<VolumeSeed>().ToList();
        if (seeds.Find(seed => seed.Refusal is not null) is { } refused)
            return new(refused.Node, new(refused.Refusal!), IsBlocked: true);
        var owned = SlotVolumes.For(task)
            .Where(mounted => VolumeClaims.Decide(state, task, mounted) is VolumeClaim.Used or VolumeClaim.Join)
            .Select(mounted => state.Volumes[mounted.Name]).ToList();
        if (owned.FindAll(volume => volume.PinsTasks(state)) is [_, ..] carried)
            return Require(state, task, carried);
        var slot = state.Tasks.InSlot(task.ServiceId, new(task.Slot));
        if (owned is [var first, ..])
        {
            // If the users have to leave the primary, they follow the first one that has left.
            return first.Tasks(state).Where(t => t.IsLive && t.OccupiesNode && !slot.Contains(t)).Select(t => t.NodeId)
                .Prepend(first.Primary)
                .Select(node => Prefer(state, task, slot, (node, $"volume {first.Name}"), now)).FirstOrDefault(pin => pin is not null);
        }

        foreach (var (location, _) in LocalVolumes.Locations(service, task.Slot, slot))
        {
            if (LocalVolumes.Names(task.Spec).Intersect(location.Volumes, StringComparer.Ordinal).FirstOrDefault() is { } volume)
                return Prefer(state, task, slot, (location.NodeId, Describe(task, volume)), now);
        }

        if (seeds is [var found, ..])
            return new(found.Node, new($"{Describe(task, found.Volume)} is on node {VolumeReasons.Hostname(state, found.Node)}"));

        // A slot that only reads makes no record.
        return SlotVolumes.For(task)
            .Where(m => (SlotVolumes.IsSingle(service) || VolumeMounts.IsPerSlot(m.Mount)) && !state.Volumes.ContainsKey(m.Name))
            .Select(m => SeededVolumes.Find(state, task, m)).OfType<VolumeSeed>()
            .Select(seed => Prefer(state, task, slot, (seed.Node, Describe(task, seed.Volume)), now))
            .FirstOrDefault(pin => pin is not null);
    }

    /// <summary>The words for a volume that may have no record yet.</summary>
    private static string Describe(ServiceTask task, string name) => PlacementGroup.Find(task.Spec, name) switch
    {
        null => $"volume {name}",
        { Path: { } path } => $"path {path}",
        _ => "group of services",
    };

    private static VolumePin Require(ClusterState state, ServiceTask task, List<OwnedVolume> volumes)
    {
        var first = volumes[0];
        var away = volumes.Where(v => v.Reset is not null || (v.PrimaryIfUp(state) is null && v.TargetNode == v.Primary));

        // A volume without data waits for those with data, so they have the reason.
        if (away.MinBy(volume => UnwrittenVolumeRules.BeginsAgain(state, volume)) is { } absent)
            return new(absent.TargetNode, VolumeReasons.Explain(state, absent)!, IsBlocked: true);
        if (volumes.Find(volume => volume.TargetNode != first.TargetNode) is { } other)
        {
            var both = $"{VolumeReasons.ExplainStay(state, first)}; {VolumeReasons.ExplainStay(state, other)}";
            return new(first.TargetNode, new($"the task's volumes have to be on one node: {both}"), IsBlocked: true);
        }

        // A task from before the record was made would start as soon as it has a node.
        var moving = volumes.Find(volume => volume.TargetNode != volume.Primary);
        return new(
            first.TargetNode,
            moving is null ? new(VolumeReasons.ExplainStay(state, first)) : VolumeReasons.Explain(state, moving)!,
            IsBlocked: task.DesiredState == TaskState.Running
                && !volumes.TrueForAll(volume => volume.IsMountableOn(first.TargetNode)));
    }

    private static VolumePin? Prefer(
        ClusterState state, ServiceTask task, ImmutableArray<ServiceTask> slot, (NodeId Node, string Name) data, DateTimeOffset now)
    {
        if (!state.Nodes.TryGetValue(data.Node, out var node) || !MayKeep(state, task, slot, node))
            return null;
        WaitReason explanation =
            new($"the task stays with its {data.Name} on node {node.Description?.Hostname}, unless that is drained");
        return node.Status.State != NodeState.Down ? new(node.Id, explanation)
            : NodeLoss.ReplacedAt(state, node) is { } lost && lost > now ? new(node.Id, explanation, lost)
            : null;
    }

    private static bool MayKeep(ClusterState state, ServiceTask task, ImmutableArray<ServiceTask> slot, Node node)
    {
        // A slot counts once during its handover.
        var index = state.Tasks.IndexFor(task.ServiceId);
        var ofOtherSlots = index.LiveByNode.GetValueOrDefault(node.Id) - index.LeavingByNode.GetValueOrDefault(node.Id)
            - (task.AwaitsHandover ? 0 : slot.Count(t => t.IsLive && t.OccupiesNode && t.NodeId == node.Id));
        return node.Spec.Availability != NodeAvailability.Drain && NodeFit.Allows(node, task.Spec)
            && !AffinityRules.IsLeftBehind(state, task, node.Id)
            && (task.Spec.Placement?.MaxReplicas is not ({ } max and > 0) || (ulong)Math.Max(0, ofOtherSlots) < max);
    }
}
