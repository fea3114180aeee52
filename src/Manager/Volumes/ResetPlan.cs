using Orchestrator.Manager.Standbys;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>Begins the epoch of an abandoned, restored or promoted volume, once its tasks have ended or their node is down.</summary>
internal static class ResetPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => group.Volumes
        .Where(volume => volume.Reset is { Origin.IsRequested: false })
        .Aggregate(Promote(group, now), (earlier, volume) => earlier.OrElse(() => Plan(group, volume, now)));

    /// <summary>Copies of one instant take over in one entry.</summary>
    private static VolumeDecision Promote(VolumeGroup group, DateTimeOffset now)
    {
        var steps = group.Volumes.Where(v => v.Reset is { Origin.IsRequested: true }).Select(volume => Plan(group, volume, now)).ToList();
        return steps.Find(step => step.Edits.Count == 0) ?? VolumeDecision.Edit(steps.SelectMany(step => step.Edits));
    }

    private static VolumeDecision Plan(VolumeGroup group, OwnedVolume volume, DateTimeOffset now)
    {
        var (state, reset) = (group.State, volume.Reset!);
        if (reset is { Origin.IsRequested: true, Node: { } holder } && !state.Nodes.ContainsKey(holder))
            return new([volume with { Reset = null }]);

        // The slots stop their tasks first, so the former primary gets the order to stop no later than the next epoch.
        if (volume.Tasks(state).Any(task => task.IsLive && task.OccupiesNode) || FailoverPlan.FencedAt(state, volume) is not { } fenced)
            return VolumeDecision.Nothing;
        if (fenced > now)
            return VolumeDecision.WaitFor(VolumeWaits.None, fenced);
        if (Choose(group, volume) is not { } node)
            return VolumeDecision.WaitFor(VolumeWaits.Capacity);
        var next = VolumeEdits.BeginEpoch(state, volume, node, reset.Origin with { FencedAt = reset.Origin.IsRequested ? now : null });
        return new([reset.From is { } from ? next with { Policy = next.Policy with { Backup = from } } : next]);
    }

    /// <summary>The group's other volumes have data, so this one goes to them, or to the standby that can take them over.</summary>
    private static NodeId? Choose(VolumeGroup group, OwnedVolume volume)
    {
        if (volume.Reset!.Node is { } named && group.State.Nodes.TryGetValue(named, out var requested))
            return requested.Status.State == NodeState.Ready ? named : null;
        var others = group.Volumes.Where(other => other.Name != volume.Name && other.Reset is null).ToList();
        var choice = new NodeChoice(group);
        return others.Select(other => other.TargetNode)
            .Concat(others.SelectMany(other => other.Standbys.Where(n => other.CopyOn(n) is not null)))
            .Append(volume.Primary).Where(choice.CanTake).Select(node => (NodeId?)node).FirstOrDefault() ?? choice.FindTarget([]);
    }
}
