using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Decides which copies without a role the record allows to delete, and which node has their writes. That node still has to confirm it
/// (<see cref="CopyConfirmer"/>).
/// </summary>
internal static class FormerCopyPlan
{
    /// <summary>The time between two looks at an expired source that a container uses.</summary>
    private static readonly TimeSpan DeletionInterval = TimeSpan.FromMinutes(10);

    /// <summary>While a received copy waits, no operator can promote it, and its node cannot become a standby again.</summary>
    private static readonly TimeSpan MaxCopyWait = TimeSpan.FromMinutes(2);

    /// <summary>The step for the received copy of a node that is neither a standby nor a move's target.</summary>
    internal static VolumeStep DecideReceived(VolumeFacts facts)
    {
        if (facts is { CopyHasFiles: true, Role.OrderToKeep: not null })
            return new(VolumeStepKind.KeepReceived);
        if (facts is { ReceivedCopy: null, CopyHasFiles: false })
            return new(VolumeStepKind.DeleteEmptyCopy);
        if (facts.Role is not { } role || FindOrderToDelete(role, facts.ReceivedCopy) is not { } order)
            return new(VolumeStepKind.KeepReceived);

        var record = role.Record;
        var name = VolumeCopyNames.Internal(facts.Name, VolumeCopyNames.Received);
        var received = new RedundantCopy(name, facts.ReceivedCopy?.Epoch ?? order.Epoch, record.Primary) { Mark = facts.ReceivedCopy };
        if (order.CoveredBy is { } former && order.Epoch == received.Epoch)
        {
            var covering = (former, received.Epoch, FormerCopyKind.Diverged);
            return record.FormerCopies.FirstOrDefault(copy => (copy.Node, copy.Epoch, copy.Kind) == covering) switch
            {
                null => new(VolumeStepKind.KeepReceived),
                { KeptAs: null } => new(VolumeStepKind.Wait),
                { KeptAs: var kept } => DeleteReceived(facts, received with { Holder = former, KeptAs = kept }),
            };
        }

        var isBeforeMove = received.Epoch == record.Epoch - 1 && record.Origin.Kind == VolumeOriginKind.Move;
        var isCovered = received.Epoch == record.Epoch || isBeforeMove;
        return isCovered && record is { Reset: null, Loss: null, IsActive: true }
            ? DeleteReceived(facts, received)
            : new(VolumeStepKind.KeepReceived);
    }

    internal static bool MustKeepReceived(UnconfirmedCopy failed) => failed.IsFinal || failed.Duration >= MaxCopyWait;

    /// <summary>
    /// The received copy, if the primary has to confirm it before a copy overwrites it: that node has taken over with data that it has not
    /// read, and would send its damage as writes.
    /// </summary>
    internal static RedundantCopy? FindOverwritten(VolumeRole role, VolumePeerRequest request, CopyMark received)
    {
        var isUnread = role.Record.Origin.Kind == VolumeOriginKind.Failover && !request.WasRead;
        var name = VolumeCopyNames.Internal(role.Record.Name, VolumeCopyNames.Received);
        return isUnread && received.Epoch < request.Epoch ? new(name, received.Epoch, role.Record.Primary) { Mark = received } : null;
    }

    private static FormerCopy? FindOrderToDelete(VolumeRole role, CopyMark? received)
    {
        var order = role.FormerCopies.LastOrDefault(copy => copy.Kind == FormerCopyKind.Received);
        if (received is null)
            return order;
        return received.VolumeId != role.Record.Id || received.Sequence > order?.CoveredSequence ? null : order;
    }

    private static VolumeStep DeleteReceived(VolumeFacts facts, RedundantCopy received) =>
        facts.Unconfirmed.GetValueOrDefault(received.Copy) switch
        {
            { } failed when MustKeepReceived(failed) => new(VolumeStepKind.KeepReceived),
            { } failed when failed.RetryAfter > TimeSpan.Zero => new(VolumeStepKind.Wait) { WakeAfter = failed.RetryAfter },
            _ => new(VolumeStepKind.DeleteReceived) { Redundant = received },
        };

    /// <summary>The node was the primary before a failover, whose data is known and is not about to be replaced.</summary>
    internal static bool MayHaveEqualCopy(VolumeRole role) =>
        role.Record is { Reset: null, IsActive: true, Status.Fingerprint: not null } record && record.Origin.From == role.Node;

    /// <summary>The name of the copy whose last write has to be found. That comes before its comparison, and its use.</summary>
    internal static string? FindUnsearched(VolumeRole role, IReadOnlyList<VolumeView> kept) => ListFailedOver(role, kept)
        .FirstOrDefault(view => view is { Users.Count: 0, Volume.Kept: { Writes: null, IsEqual: null } })?.Volume.Name;

    /// <summary>Null unless the node has written after the end of the gap that the record has.</summary>
    internal static LateWrites? FindLateWrites(VolumeRole role, IReadOnlyList<VolumeView> kept) => ListFailedOver(role, kept)
        .Select(view => view.Volume.Kept!.Writes)
        .FirstOrDefault(writes => role.Record.IsActive && writes?.Until > role.Record.MissingUntil());

    internal static bool HasFailedOverFrom(VolumeRole role) =>
        role.Record.Origin is { Kind: VolumeOriginKind.Failover } origin && origin.From == role.Node;

    private static IEnumerable<VolumeView> ListFailedOver(VolumeRole role, IReadOnlyList<VolumeView> kept) =>
        from view in HasFailedOverFrom(role) ? kept : []
        where view.Volume.Kept is { Kind: FormerCopyKind.Diverged } copy && (copy.Id, copy.Epoch + 1) == (role.Record.Id, role.Record.Epoch)
        select view;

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
            var isRefuted = facts.Unconfirmed.GetValueOrDefault(view.Volume.Name) is { IsFinal: true };
            if (facts.Role is not { } role || !IsSuperseded(role, view.Volume) || isRefuted)
                return mark with { Copy = copy with { Kind = FormerCopyKind.Diverged } };
            if (!role.Record.IsActive && !facts.IsActive)
                continue;
            if (copy.ReplacedAt is not { } since)
                return mark with { Copy = copy with { ReplacedAt = facts.Now } };
            var left = since + KeptVolumePlan.SourceRetention - facts.Now;
            if (left <= TimeSpan.Zero)
                left = FindDelay(facts, role, view);
            if (left <= TimeSpan.Zero)
                return new(VolumeStepKind.DiscardSource) { Name = view.Volume.Name };
            wake = wake < left ? wake : left;
        }

        return facts.Role is null ? null : new(VolumeStepKind.None) { WakeAfter = wake };
    }

    /// <summary>Null unless the kept copy is the source of a move, and the record allows its deletion now.</summary>
    internal static RedundantCopy? FindRedundantSource(VolumeRole role, StoredVolume kept) =>
        role.Record is { Reset: null, IsActive: true } record && IsSuperseded(role, kept)
            ? new(kept.Name, kept.Kept!.Epoch, record.Primary)
            : null;

    /// <summary>The time until the next attempt to delete an expired source.</summary>
    private static TimeSpan FindDelay(VolumeFacts facts, VolumeRole role, VolumeView source) =>
        source.Users.Count > 0 || FindRedundantSource(role, source.Volume) is null
            ? DeletionInterval
            : facts.Unconfirmed.GetValueOrDefault(source.Volume.Name)?.RetryAfter ?? TimeSpan.Zero;

    /// <summary>After data was given up, or under another record, a source may be the only copy of its writes.</summary>
    private static bool IsSuperseded(VolumeRole role, StoredVolume kept)
    {
        if (kept.Kept is not { Kind: FormerCopyKind.Source } source || source.Id != role.Record.Id)
            return false;
        var isSaved = role.FormerCopies.Any(listed => listed.Kind == FormerCopyKind.Diverged && listed.KeptAs == kept.Name);
        return !isSaved && role.Record.Origin.Kind is VolumeOriginKind.Move or VolumeOriginKind.Failover;
    }
}
