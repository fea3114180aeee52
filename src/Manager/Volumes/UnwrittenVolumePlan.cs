using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Manager.Volumes.State.UnwrittenVolumeRules;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Lets a volume without data begin again when its node is lost, and no data of its group is left there. So its users follow a failover,
/// and those without any data start on another node. A write of the last seconds stays on the lost node as a diverged copy.
/// </summary>
internal static class UnwrittenVolumePlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now)
    {
        var (state, lost) = (group.State, ListLost(group).ToList());
        if (lost.Count == 0 || !group.IsAwaited)
            return VolumeDecision.Nothing;
        var alone = lost.FindAll(volume => !HasFailedOver(group, volume));
        var due = alone.Max(volume => state.Nodes.GetValueOrDefault(volume.Primary) is { } node ? NodeLoss.ReplacedAt(state, node) : null);
        if (due > now)
            return VolumeDecision.WaitFor(VolumeWaits.None, due);

        // Without another node, the tasks would only come back to the same one, and find their last writes set aside.
        var needsTarget = alone.WithDataOrPath().Any();
        return needsTarget && new NodeChoice(group).FindTarget([]) is null
            ? VolumeDecision.WaitFor(VolumeWaits.Capacity)
            : VolumeDecision.Edit(lost.Select(volume => VolumeEdits.Abandon(state, volume)));
    }
}
