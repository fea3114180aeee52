using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys;

/// <summary>
/// Decides whose disk is too small for the copies of a group. A standby is judged by its copies, because its free space says nothing about
/// the part that it holds. Any other node is judged by its measured free space. Used for one plan.
/// </summary>
internal sealed class StandbyDisks(VolumeGroup group)
{
    /// <summary>Without a copy that has failed, only the volumes' bytes are known.</summary>
    private StandbySpace Needed => field ??= group.Volumes.Where(volume => volume.Policy.Copies > 0).Aggregate(
        new StandbySpace(0, 0),
        (sum, volume) => new(
            sum.Bytes + (Refused(volume).Max(standby => standby.Needs?.Bytes) ?? volume.Status.SizeBytes ?? 0),
            sum.Inodes + (Refused(volume).Max(standby => standby.Needs?.Inodes) ?? 0)));

    /// <summary>A standby leaves only for a node that is known to have the space.</summary>
    internal bool IsTooSmall(NodeId node)
    {
        if (group.Volumes.Any(volume => volume.Standbys.Contains(node)))
            return group.Volumes.SelectMany(Refused).Any(standby => standby.Node == node);
        return group.State.MeasuredNodes.GetValueOrDefault(node) is { } free
            ? !(Suffices(free.DiskBytes, Needed.Bytes) && Suffices(free.Inodes, Needed.Inodes))
            : group.Volumes.SelectMany(Refused).Any();
    }

    /// <summary>The standby's disk is too small, and its last copy has failed.</summary>
    internal bool IsFailing(NodeId node) =>
        group.Volumes.SelectMany(Refused).Any(standby => standby.Node == node && standby.Error is not null);

    /// <summary>A replacement that has begun goes on, although a later copy may have fitted.</summary>
    private static IEnumerable<StandbyStatus> Refused(OwnedVolume volume) => volume.Status.Standbys
        .Where(standby => standby.Needs is not null && (standby.Error is not null || volume.HasExtraStandby));

    /// <summary>The margin is the tolerance of the stored figure.</summary>
    private static bool Suffices(long free, long needed) => free - (free / 8) > needed;
}
