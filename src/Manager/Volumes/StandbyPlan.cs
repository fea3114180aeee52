using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Gives each volume its number of standbys, on nodes where its writers could run. A standby that no longer fits keeps its copy until the
/// others have theirs, and nothing changes while the primary is down.
/// </summary>
internal static class StandbyPlan
{
    /// <summary>A new standby needs a full copy, so a node that restarts is waited for.</summary>
    private static readonly TimeSpan ReplacementDelay = TimeSpan.FromMinutes(5);

    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => group.Volumes
        .Where(volume => volume.Policy.Copies + volume.Standbys.Count > 0)
        .Aggregate(VolumeDecision.Nothing, (earlier, volume) => earlier.OrElse(() => Plan(group, volume, now)));

    private static VolumeDecision Plan(VolumeGroup group, OwnedVolume volume, DateTimeOffset now)
    {
        var state = group.State;
        if (volume.PrimaryIfUp(state) is null || volume is not { IsActive: true, Reset: null } || volume.IsOnOlderNode(state))
            return VolumeDecision.Nothing;
        var nodes = volume.Standbys.Select(state.Nodes.GetValueOrDefault).OfType<Node>().ToList();
        var fitting = nodes.Where(node => Fits(group.Writers, node) && !(ReplacedAt(group, node) <= now)).Select(node => node.Id)
            .OrderByDescending(node => volume.CopyOn(node) is not null).Take(volume.Policy.Copies).ToList();
        var isCovered = fitting.Count(node => volume.CopyOn(node) is not null) == volume.Policy.Copies;
        foreach (var node in volume.Standbys.Except(fitting))
        {
            if (isCovered || volume.CopyOn(node) is null || !state.Nodes.ContainsKey(node))
                return new([VolumeEdits.DropStandby(volume, node, FormerCopyKind.Replica)]);
        }

        var wakeAt = nodes.Select(node => ReplacedAt(group, node)).Where(time => time > now).Min();
        if (fitting.Count == volume.Policy.Copies || volume.Users.Count == 0 || volume.Move is not null)
            return VolumeDecision.WaitFor(VolumeWaits.None, wakeAt);
        return (new NodeChoice(group).FindStandby(volume) ?? new NodeChoice(group.Writers).FindStandby(volume)) is { } chosen
            ? new([volume with { Standbys = [.. volume.Standbys, chosen] }])
            : VolumeDecision.WaitFor(VolumeWaits.Capacity, wakeAt);
    }

    private static bool Fits(VolumeGroup group, Node node) => node.Spec.Availability != NodeAvailability.Drain
        && ClusterCapabilities.VolumeRoles.IsSupportedBy(node) && group.IsAllowedOn(node);

    private static DateTimeOffset? ReplacedAt(VolumeGroup group, Node node) => NodeLoss.DownFor(group.State, node, ReplacementDelay);
}
