using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys;

/// <summary>
/// Gives each volume its number of standbys, on nodes where its writers could run. The volumes of a group take them from one list, so that
/// they can fail over together. A standby that is replaced keeps its copy until the others have theirs, and nothing changes while the
/// primary is down. A standby whose disk is too small stays until then even without a copy, so no node is tried twice.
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
        if (volume.PrimaryIfUp(state) is null || volume is not { IsActive: true, Reset: null })
            return VolumeDecision.Nothing;
        var choice = new NodeChoice(group.Writers);
        var nodes = group.Volumes.SelectMany(other => other.Standbys).Distinct().Where(node => node != volume.Primary)
            .Select(state.Nodes.GetValueOrDefault).OfType<Node>().ToList();
        var usable = nodes.FindAll(node => Fits(group.Writers, node) && !(ReplacedAt(group, node) <= now));
        var fitting = ChooseBest(group, volume, choice, usable);
        var isCovered = fitting.Count(node => volume.CopyOn(node) is not null && !choice.Disks.IsFailing(node)) == volume.Policy.Copies;
        foreach (var node in volume.Standbys.Except(fitting))
        {
            var wasTried = choice.Disks.IsTooSmall(node) && usable.Exists(other => other.Id == node);
            if (isCovered || (volume.CopyOn(node) is null && !wasTried) || !state.Nodes.ContainsKey(node))
                return new([Drop(group, volume, node)]);
        }

        var wakeAt = nodes.Select(node => ReplacedAt(group, node)).Where(time => time > now).Min();
        if (volume.Policy.Copies == 0 || !volume.IsUsed || volume.Move is not null)
            return VolumeDecision.WaitFor(VolumeWaits.None, wakeAt);
        if (fitting.Except(volume.Standbys).ToList() is [_, ..] lacking)
        {
            // A node that has yet to retire a received copy could delete the new one.
            return lacking.FindAll(node => !volume.FormerCopies.Any(copy => copy.Node == node && copy.KeptAs is null)) is [var shared, ..]
                ? Add(shared)
                : VolumeDecision.WaitFor(VolumeWaits.None, wakeAt);
        }

        var isShort = fitting.Count < volume.Policy.Copies;
        NodeId[] kept = [volume.Primary, .. isShort ? fitting : fitting[..^1]];
        var worst = isShort ? int.MaxValue : choice.StandbyRank(state.Nodes[fitting[^1]], kept);
        if (worst == 0)
            return VolumeDecision.WaitFor(VolumeWaits.None, wakeAt);
        return (Better(new(group)) ?? Better(choice)) is { } chosen ? Add(chosen) : VolumeDecision.WaitFor(VolumeWaits.Capacity, wakeAt);

        NodeId? Better(NodeChoice by) =>
            by.FindStandby(volume, kept) is { } node && choice.StandbyRank(state.Nodes[node], kept) < worst ? node : null;

        VolumeDecision Add(NodeId node) => new([volume with { Standbys = [.. volume.Standbys, node] }]);
    }

    /// <summary>The standbys to keep, the best first. Each one takes a zone, which changes the ranks of the rest.</summary>
    private static List<NodeId> ChooseBest(VolumeGroup group, OwnedVolume volume, NodeChoice choice, List<Node> usable)
    {
        List<NodeId> kept = [volume.Primary];
        while (kept.Count <= Math.Min(volume.Policy.Copies, usable.Count))
        {
            kept.Add(usable.Where(node => !kept.Contains(node.Id))
                .OrderBy(node => choice.StandbyRank(node, kept)).ThenBy(node => choice.Disks.IsFailing(node.Id))
                .ThenByDescending(node => group.Volumes.Count(other => other.CopyOn(node.Id) is not null))
                .ThenBy(node => node.Id.Value, StringComparer.Ordinal).First().Id);
        }

        return kept[1..];
    }

    /// <summary>A standby that gets copies has checked that the primary descends from them. Any other gets a bound to check.</summary>
    private static OwnedVolume Drop(VolumeGroup group, OwnedVolume volume, NodeId node)
    {
        var dropped = VolumeEdits.DropStandby(volume, node, FormerCopyKind.Received);
        var getsCopies = group.State.Nodes.GetValueOrDefault(node) is { Status.State: NodeState.Ready }
            && !volume.Status.Standbys.Any(standby => standby.Node == node && standby.Error is not null);
        return getsCopies ? dropped : dropped with
        {
            FormerCopies =
            [
                .. dropped.FormerCopies.Select(copy => copy.Node == node && copy.Kind == FormerCopyKind.Received
                    ? copy with { CoveredSequence = volume.CopyOn(node)?.Sequence ?? 0 }
                    : copy),
            ],
        };
    }

    private static bool Fits(VolumeGroup group, Node node) => node.Spec.Availability != NodeAvailability.Drain && group.MayKeepCopies(node);

    private static DateTimeOffset? ReplacedAt(VolumeGroup group, Node node) =>
        NodeLoss.DownFor(group.State, node, ReplacementDelay) ?? node.DiskFailedAt + ReplacementDelay;
}
