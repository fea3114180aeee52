using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Decides whether a primary's data descends from a received copy, and keeps the lists that prove it.</summary>
internal static class AncestryPlan
{
    /// <summary>Bounds the lists. A received copy whose entry was dropped is kept as a volume.</summary>
    private const int MaxEntries = 32;

    /// <summary>Whether the primary's data has all writes of the node's received copy, so that its copy may replace that.</summary>
    internal static bool Supersedes(VolumePeerRequest request, NodeId node, CopyMark received)
    {
        if (received.VolumeId != request.Id)
            return false;
        if (received.Epoch == request.Epoch)
            return request.LastSent is { } sent && Covers(sent, received);
        var bounds = request.Ancestors.Where(ancestor => ancestor.Epoch == received.Epoch && (ancestor.Node ?? node) == node).ToList();
        return bounds.Exists(bound => bound.Node is null) && bounds.TrueForAll(bound => Covers(bound, received));
    }

    /// <summary>The standbys' copies with writes that the primary's data lacks. While there is one, the data takes no writes.</summary>
    /// <param name="found">Copies that standbys have named themselves. Managers that have gone back too do not know them.</param>
    internal static List<StandbyStatus> FindNewer(VolumeRole? role, VolumeOwner? owner, VolumeState state, IEnumerable<StandbyStatus> found)
    {
        if (role is not { IsPrimary: true, Record: var record } || owner is null || !owner.IsOf(record))
            return [];
        return [.. found.Concat(record.Status.Standbys).Where(copy => record.Standbys.Contains(copy.Node) && IsNewer(copy, owner, state))];
    }

    /// <summary>A copy of the data's epoch that this data has not sent.</summary>
    internal static bool IsUnsent(StandbyStatus copy, VolumeOwner owner, VolumeState state) => copy.Epoch == owner.Epoch
        && copy.Sequence > (state.MaxUnrecordedSequence ?? state.MaxSequence)
        && !owner.Sent.Any(sent => sent.Node == copy.Node && sent.Sequence >= copy.Sequence);

    /// <summary>The received copy, if it is a later instant than the primary has sent, and the primary would give way to it.</summary>
    internal static StandbyStatus? FindRefusing(VolumePeerRequest request, NodeId node, CopyMark? received) =>
        request is { GivesWay: true, LastSent: { } sent } && received is { Kind: CopyKind.Snapshot }
        && (received.VolumeId, received.Epoch) == (request.Id, request.Epoch) && received.Sequence > sent.Sequence
            ? new() { Node = node, Epoch = received.Epoch, Sequence = received.Sequence, SnapshotTime = received.SnapshotTime }
            : null;

    /// <summary>The ancestors of an epoch that begins with this received copy.</summary>
    /// <param name="known">Those that the last primary has sent. They may be of an epoch of which no copy has arrived.</param>
    internal static IReadOnlyList<VolumeAncestor> AncestorsAfter(IReadOnlyList<VolumeAncestor> known, CopyMark received)
    {
        List<VolumeAncestor> all =
        [
            .. known.Where(ancestor => ancestor.Epoch < received.Epoch), new(received.Epoch, received.Sequence, received.SnapshotTime),
            .. known.Where(bound => bound.Node is not null && bound.Epoch == received.Epoch && bound.Sequence < received.Sequence),
        ];
        return [.. all.TakeLast(MaxEntries)];
    }

    /// <summary>The newest copy of this data that the node can have.</summary>
    /// <param name="unrecorded">The bound of the copies that 0.11.0 has sent.</param>
    internal static VolumeAncestor LastSent(IReadOnlyList<VolumeAncestor> sent, VolumeAncestor unrecorded, NodeId node) =>
        sent.FirstOrDefault(copy => copy.Node == node && copy.Epoch == unrecorded.Epoch && copy.Sequence > unrecorded.Sequence)
            ?? unrecorded with { Node = node };

    /// <summary>A node's entry never goes back with the clock, because the new copy may not arrive.</summary>
    internal static IReadOnlyList<VolumeAncestor> WithSent(IReadOnlyList<VolumeAncestor> sent, VolumeAncestor copy) =>
    [
        .. sent.Where(other => other.Node != copy.Node).TakeLast(MaxEntries - 1),
        sent.Where(last => last.Node == copy.Node).Aggregate(copy, (next, last) => next with
        {
            Sequence = Math.Max(next.Sequence, last.Sequence),
            SnapshotTime = next.SnapshotTime > last.SnapshotTime ? next.SnapshotTime : last.SnapshotTime,
        }),
    ];

    /// <summary>A copy of an earlier epoch is newer if the standby that took over had gone back in time.</summary>
    private static bool IsNewer(StandbyStatus copy, VolumeOwner owner, VolumeState state)
    {
        if (copy.Epoch < owner.Epoch)
            return owner.Ancestors.Any(origin => origin.Node is null && origin.Epoch == copy.Epoch && origin.Sequence < copy.Sequence);
        var isRecorded = !owner.IsReclaimed || owner.Sent.Any(sent => sent.Node == copy.Node);
        return isRecorded && IsUnsent(copy, owner, state);
    }

    /// <summary>Two histories can reach the same number, but not at the same time. A copy ahead is recorded before it has a time.</summary>
    private static bool Covers(VolumeAncestor bound, CopyMark received) =>
        received.Sequence <= bound.Sequence && (received.SnapshotTime <= bound.SnapshotTime || received.Kind == CopyKind.PreCopy);
}
