using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Gives up a volume that only keeps its users together, when its node is lost and no data of the group is left there. So the users
/// follow a failover, and those without any data start on another node.
/// </summary>
internal static class PlacementVolumePlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now)
    {
        var state = group.State;
        var lost = group.Volumes.Where(volume => volume is { IsGroupPlacement: true, Reset: null } && volume.PrimaryIfUp(state) is null)
            .Where(volume => !HasDataOnNodeOf(group, volume)).ToList();
        if (lost.Count == 0 || group.Live.Count == 0)
            return VolumeDecision.Nothing;
        var due = lost.Where(volume => !group.Volumes.Any(other => other.HasFailedOverFrom(volume.Primary)))
            .Max(volume => state.Nodes.GetValueOrDefault(volume.Primary) is { } node ? NodeLoss.ReplacedAt(state, node) : null);
        return due > now
            ? VolumeDecision.WaitFor(VolumeWaits.None, due)
            : VolumeDecision.Edit(lost.Select(volume => VolumeEdits.Abandon(state, volume)));
    }

    private static bool HasDataOnNodeOf(VolumeGroup group, OwnedVolume placement) => group.Volumes.Any(other =>
        other is { IsGroupPlacement: false, Reset: null } && other.Primary == placement.Primary && other.Follows(group.State));
}
