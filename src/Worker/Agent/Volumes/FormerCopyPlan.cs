using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Decides when a node may delete a copy that has no role any more: only while another copy has all its writes.</summary>
internal static class FormerCopyPlan
{
    /// <summary>The time between two attempts to delete the source of a move.</summary>
    private static readonly TimeSpan DeletionInterval = TimeSpan.FromMinutes(10);

    /// <summary>The step for the replica of a node that is neither a standby nor a move's target.</summary>
    internal static VolumeStepKind DecideReplica(VolumeFacts facts)
    {
        var mayBeLast = facts is { ReplicaHasFiles: true, Role.OrderToKeep: not null };
        if (facts.Replica is not { } mark)
            return mayBeLast ? VolumeStepKind.KeepReplica : VolumeStepKind.DeleteReplica;
        if (mayBeLast || facts.Role is not { Record: var record } role || mark.VolumeId != record.Id
            || role.FormerCopies.LastOrDefault(copy => copy.Kind == FormerCopyKind.Replica) is not { } order
            || mark.Sequence > order.CoveredSequence)
            return VolumeStepKind.KeepReplica;
        if (order.CoveredBy is { } former && order.Epoch == mark.Epoch)
        {
            var covering = (former, mark.Epoch, FormerCopyKind.Diverged);
            return record.FormerCopies.FirstOrDefault(copy => (copy.Node, copy.Epoch, copy.Kind) == covering) switch
            {
                null => VolumeStepKind.KeepReplica,
                { KeptAs: null } => VolumeStepKind.Wait,
                _ => VolumeStepKind.DeleteReplica,
            };
        }

        return record is { Reset: null, Loss: null, IsActive: true }
            && (mark.Epoch == record.Epoch || (mark.Epoch == record.Epoch - 1 && record.Origin.Kind == VolumeOriginKind.Move))
            ? VolumeStepKind.DeleteReplica
            : VolumeStepKind.KeepReplica;
    }

    /// <summary>The node was the primary before a failover, whose data is known and is not about to be replaced.</summary>
    internal static bool MayHaveEqualCopy(VolumeRole role) =>
        role.Record is { Reset: null, IsActive: true, Status.Fingerprint: not null } record && record.Origin.From == role.Node;

    /// <summary>The data that the node had when the volume failed over.</summary>
    internal static VolumeView? FindFailedOver(VolumeRole role, IReadOnlyList<VolumeView> kept)
    {
        var ofEpoch = kept.Where(view => view.Volume.Kept is { } copy && copy.Id == role.Record.Id && copy.Epoch == role.Record.Epoch - 1);
        return MayHaveEqualCopy(role) && ofEpoch.ToList() is [{ Volume.Kept.Kind: FormerCopyKind.Diverged } only] ? only : null;
    }

    /// <summary>
    /// An equal copy is deleted when the record says so, and not before the other copies of its instant: "volume promote" needs all
    /// volumes of a group to go back to the one that differs.
    /// </summary>
    /// <param name="roles">All roles of the node.</param>
    internal static CopyComparison? FindComparison(VolumeRole role, IReadOnlyList<VolumeView> kept, IReadOnlyList<VolumeRole> roles)
    {
        var status = role.Record.Status;
        if (FindFailedOver(role, kept) is not { Users.Count: 0, Volume: { Kept.IsEqual: not false } local } || status.DataFrom is null)
            return null;
        var comparison = new CopyComparison(local.Name, status.Fingerprint!, status.DataFrom.Value, Deletes: local.Kept.IsEqual == true);
        if (!comparison.Deletes)
            return comparison;
        var listed = role.FormerCopies.FirstOrDefault(copy => copy.KeptAs == local.Name);
        var isNeeded = listed is null || roles.Any(other => KeepsOtherData(other, listed.LastTaskStart));
        return role.Record.Origin.LostNothing && !isNeeded ? comparison : null;
    }

    private static bool KeepsOtherData(VolumeRole role, DateTimeOffset? lastTaskStart) => role.FormerCopies.Any(copy =>
        copy.Kind == FormerCopyKind.Diverged && copy.LastTaskStart == lastTaskStart
        && !(role.Record.Origin.LostNothing && role.Record.Origin.From == role.Node && copy.Epoch == role.Record.Epoch - 1));

    /// <summary>The step for the sources of moves that the node keeps. Null: it has none, and no role either.</summary>
    internal static VolumeStep? ExpireSources(VolumeFacts facts)
    {
        TimeSpan? wake = null;
        foreach (var view in facts.Kept)
        {
            if (view.Volume.Kept is not { Kind: FormerCopyKind.Source } copy)
                continue;
            var mark = new VolumeStep(VolumeStepKind.MarkKept) { Name = view.Volume.Name };

            // After data was given up, or without its record, the source may be the only copy of its writes.
            if (facts.Role is not { Record: { Origin.Kind: VolumeOriginKind.Move or VolumeOriginKind.Failover } record } role
                || copy.Id != record.Id
                || role.FormerCopies.Any(listed => listed.Kind == FormerCopyKind.Diverged && listed.KeptAs == view.Volume.Name))
                return mark with { Copy = copy with { Kind = FormerCopyKind.Diverged } };
            if (!record.IsActive && !facts.IsActive)
                continue;
            if (copy.ReplacedAt is not { } since)
                return mark with { Copy = copy with { ReplacedAt = facts.Now } };
            var left = since + KeptVolumePlan.SourceRetention - facts.Now;
            if (left <= TimeSpan.Zero && facts.IsFresh && view.Users.Count == 0)
                return new(VolumeStepKind.Discard) { Name = view.Volume.Name };
            left = left > TimeSpan.Zero ? left : DeletionInterval;
            wake = wake < left ? wake : left;
        }

        return facts.Role is null ? null : new(VolumeStepKind.None) { WakeAfter = wake };
    }
}
