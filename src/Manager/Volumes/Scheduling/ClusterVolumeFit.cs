using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Scheduling;

/// <summary>
/// Chooses the cluster volumes for a task's mounts on a node. Used for one plan, whose placements it counts. A task may be placed while
/// the task that it replaces still has its volume: the volume's own plan makes it wait for that one's end.
/// </summary>
internal sealed class ClusterVolumeFit(ClusterState state)
{
    private const int MaxReasons = 3;

    /// <summary>The tasks that this plan has placed, with their nodes and volumes.</summary>
    private readonly List<ServiceTask> placed = [];

    private (ServiceTask Task, List<MountChoices> Mounts)? last;

    internal IEnumerable<NodeTest> Tests(ServiceTask task) =>
        ClusterMounts.AreIn(task.Spec) ? [(node, _) => Choose(task, node.Node, reasons: null) is not null] : [];

    /// <summary>The reasons why these nodes cannot give the task its volumes.</summary>
    internal string Explain(ServiceTask task, IReadOnlyList<Node> nodes)
    {
        var reasons = new List<string>();
        foreach (var node in nodes)
            Choose(task, node, reasons);
        var distinct = reasons.Distinct(StringComparer.Ordinal).ToList();
        return string.Join(", ", distinct.Take(MaxReasons)) + (distinct.Count > MaxReasons ? ", and others" : "");
    }

    /// <summary>The node on which one of the task's own volumes is still published.</summary>
    internal NodeId? PreferredNode(ServiceTask task) => !ClusterMounts.AreIn(task.Spec) ? null : MountsOf(task)
        .Select(mount => mount.Choices is [{ Volume: { IsForOneNode: true, Publications: [var only] } }] ? only.NodeId : (NodeId?)null)
        .FirstOrDefault(node => node is not null);

    /// <summary>Gives the task its volumes on a node that has passed the filters; null if it has no cluster mounts.</summary>
    internal IReadOnlyList<string>? Attach(ServiceTask task, Node node)
    {
        if (!ClusterMounts.AreIn(task.Spec))
            return null;
        List<string> ids = [.. Choose(task, node, reasons: null)!.Select(volume => volume.Id)];
        placed.Add(task with { NodeId = node.Id, Volumes = [.. ids.Select(id => new VolumeAttachment { Id = id })] });
        last = null;
        return ids;
    }

    /// <summary>One volume for each mount; null if a mount has none. Two mounts of a group get two volumes.</summary>
    private List<StoredClusterVolume>? Choose(ServiceTask task, Node node, List<string>? reasons)
    {
        var chosen = new List<StoredClusterVolume>();
        foreach (var (mount, choices) in MountsOf(task))
        {
            var group = ClusterMounts.GroupOf(mount.Source);
            var open = choices.Where(choice => group is null || !chosen.Exists(other => other.Id == choice.Volume.Id));
            if (open.FirstOrDefault(choice => choice.Refusal is null && Refuse(choice, node, chosen) is null) is { } found)
            {
                chosen.Add(found.Volume);
                continue;
            }

            reasons?.AddRange(open.Select(choice => choice.Refusal ?? $"{Refuse(choice, node, chosen)} {choice.Volume.Name}")
                .DefaultIfEmpty(group is null ? $"there is no cluster volume {mount.Source}" : $"group '{group}' has too few volumes"));
            return null;
        }

        return chosen;
    }

    /// <summary>The reason why this node cannot have the volume, up to the volume's name; null if it can.</summary>
    private string? Refuse(Choice choice, Node node, List<StoredClusterVolume> chosen)
    {
        var volume = choice.Volume;
        if (choice.KeptOn.Exists(other => other != node.Id))
            return "tasks on another node use";
        if (ClusterVolumeRules.PluginOn(node, volume) is not { } plugin)
            return "missing CSI plugin for";
        if (volume.Info!.AccessibleTopology is [_, ..] topologies && !topologies.Any(topology =>
            topology.Segments.All(segment => plugin.AccessibleTopology?.Segments.GetValueOrDefault(segment.Key) == segment.Value)))
            return "outside of the topology of";
        if (plugin.MaxVolumesPerNode <= 0)
            return null;
        var others = ClusterVolumeRules.OnNode(state, node.Id).Concat(chosen)
            .Concat(placed.Where(task => task.NodeId == node.Id).SelectMany(task => task.Volumes!).Select(v => state.ClusterVolumes[v.Id]))
            .Where(other => ClusterMounts.IsSamePlugin(other.Request.Driver, volume.Request.Driver)).Select(other => other.Id)
            .ToHashSet(StringComparer.Ordinal);
        return others.Contains(volume.Id) || others.Count < plugin.MaxVolumesPerNode ? null : "the node's limit of volumes excludes";
    }

    private List<MountChoices> MountsOf(ServiceTask task)
    {
        if (last is { } known && ReferenceEquals(known.Task, task))
            return known.Mounts;
        var mounts = ClusterMounts.In(task.Spec).Select(mount => new MountChoices(
            mount, [.. Candidates(task, mount).Select(volume => new Choice(volume, Refuse(task, mount, volume), KeptOn(task, volume)))]));
        var listed = mounts.ToList();
        last = (task, listed);
        return listed;
    }

    /// <summary>
    /// A slot keeps its volume of a group, and waits for it, because its data is there. It takes another one only when that volume is
    /// drained or removed, or has gone to another slot while this one did not exist.
    /// </summary>
    private IEnumerable<StoredClusterVolume> Candidates(ServiceTask task, Mount mount)
    {
        var all = ClusterVolumeRules.NamedBy(state, mount).OrderBy(volume => volume.Name, StringComparer.Ordinal).ToList();
        if (ClusterMounts.GroupOf(mount.Source) is null)
            return all;
        var earlier = state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).SelectMany(t => t.Volumes ?? [])
            .LastOrDefault(attached => attached.Source == mount.Source && attached.Target == mount.Target);
        var own = all.FindAll(volume => volume is { PendingDelete: false, Spec.Availability: not VolumeAvailability.Drain }
            && (volume.Holder is { } holder && volume.NeedsHolder(!mount.ReadOnly) ? holder.HasSlotOf(task) : volume.Id == earlier?.Id));
        if (own.Find(volume => volume.Id == earlier?.Id) is { } same)
            return [same];

        // Without the slot's history, the volumes that it held last are its own.
        return own.Count >= ClusterMounts.In(task.Spec).Count(other => other.Source == mount.Source)
            ? own
            : all.OrderBy(volume => volume.Holder is not null).ThenBy(volume => UsersOf(volume).Count());
    }

    /// <summary>The reason why no node can give the volume to the task; null if one may.</summary>
    private string? Refuse(ServiceTask task, Mount mount, StoredClusterVolume volume)
    {
        var mustHold = volume.NeedsHolder(!mount.ReadOnly);
        var reason = volume switch
        {
            { PendingDelete: true } => "is being removed",
            { Info: null, Error: { } error } => $"cannot be created: {error}",
            { Info: null } => "has not been created yet",
            { Spec.Availability: VolumeAvailability.Pause } => "is paused",
            { Spec.Availability: VolumeAvailability.Drain } => "is drained",
            { Access.Sharing: VolumeSharing.ReadOnly } when !mount.ReadOnly => "can only be mounted read-only",
            _ when mustHold && Rival(task, mount, volume) is { } rival =>
                $"is in use by task {ClusterVolumeRules.NameOf(rival)}",
            _ => null,
        };
        if (reason is not null)
            return $"cluster volume {volume.Name} {reason}";
        var lost = volume.Publications.FirstOrDefault(p => ClusterVolumeRules.IsOnDownNode(state, p)
            && (volume.IsForOneNode || (mustHold && p.NodeId == volume.Holder?.NodeId)));
        return lost is null ? null : ClusterVolumeRules.DescribeProblem(state, volume, lost);
    }

    /// <summary>The task of another slot that holds the volume or is going to. In a group, also the last holder's successor.</summary>
    private ServiceTask? Rival(ServiceTask task, Mount mount, StoredClusterVolume volume) =>
        UsersOf(volume).FirstOrDefault(user => ClusterVolumeRules.StaysBeside(user, task) && ClusterVolumeRules.MustHold(volume, user))
        ?? (ClusterMounts.GroupOf(mount.Source) is not null && volume.Holder is { } holder && !holder.HasSlotOf(task)
            ? state.Tasks.InSlot(holder.ServiceId, holder.SlotId).FirstOrDefault(next => next is { IsLive: true, Volumes: null }
                && ClusterMounts.In(next.Spec).Any(wanted => wanted.Source == mount.Source))
            : null);

    private List<NodeId> KeptOn(ServiceTask task, StoredClusterVolume volume) => !volume.IsForOneNode
        ? []
        : [.. UsersOf(volume).Where(user => ClusterVolumeRules.KeepsOnItsNode(state, user, task)).Select(user => user.NodeId).Distinct()];

    private IEnumerable<ServiceTask> UsersOf(StoredClusterVolume volume) =>
        state.Tasks.UsersOf(volume.Id).Concat(placed.Where(task => task.Volumes!.Any(attached => attached.Id == volume.Id)));

    /// <param name="KeptOn">The nodes on which other tasks keep a volume that is for one node.</param>
    private sealed record Choice(StoredClusterVolume Volume, string? Refusal, List<NodeId> KeptOn);

    private sealed record MountChoices(Mount Mount, List<Choice> Choices);
}
