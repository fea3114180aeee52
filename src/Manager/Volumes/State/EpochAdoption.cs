using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>
/// Reconciles a record with a node after one of them has gone back in time. The later epoch wins, and the data of the other is kept. The
/// dispatcher and Apply follow the same rule.
/// </summary>
internal static class EpochAdoption
{
    /// <summary>A node cannot use up the counters, or fill the log.</summary>
    private const ulong MaxAdvance = 1_000_000;

    private const int MaxNameLength = 255;
    private const int MaxStandbys = 32;

    /// <returns>The record after the node's report; null if it stays as it is.</returns>
    internal static OwnedVolume? Merge(ClusterState state, NodeId node, VolumeEpoch known)
    {
        // Only nodes with a role in a volume are sent its id.
        if (state.Volumes.GetValueOrDefault(known.Name) is not { } stored || stored.Id != known.Id || !IsPlausible(stored, known))
            return null;
        var volume = known.Epoch > stored.Epoch ? Adopt(state, stored, known) : stored;

        // Without an entry the node would release its data, and no problem would show it.
        var isUnlisted = known.Primary == node
            ? volume.Primary != node && !volume.FormerCopies.Any(copy => copy.Node == node && copy.Epoch == known.Epoch)
            : !volume.Nodes.Contains(node);
        if (isUnlisted && volume.Follows(state))
            volume = WithFormerCopy(volume, node, known.Epoch, FormerCopyKind.Diverged);

        // The primary never sends the final copy of a move's number twice.
        if (volume.Move is null && known.LastMove > volume.LastMove)
            volume = volume with { LastMove = known.LastMove };
        volume = volume.WithKnownStops(node, known.StoppedNodes);
        return ReferenceEquals(volume, stored) ? null : volume;
    }

    private static bool IsPlausible(OwnedVolume stored, VolumeEpoch known) =>
        known.Epoch <= stored.Epoch + MaxAdvance && known.LastMove <= stored.LastMove + MaxAdvance && known.Standbys.Count <= MaxStandbys
        && known.StoppedNodes.Count <= MaxStandbys
        && known.Origin is { Copy: not { Length: > MaxNameLength }, Snapshot: not { Length: > MaxNameLength } }
        && known.Standbys.Concat(known.StoppedNodes).Append(known.Primary).All(node => node.Value is { Length: > 0 and <= MaxNameLength });

    /// <summary>
    /// The epoch counts as not active, so the tasks follow it. The standbys count as empty until the primary reports their next copies.
    /// </summary>
    private static OwnedVolume Adopt(ClusterState state, OwnedVolume stored, VolumeEpoch known)
    {
        var isSource = known.Epoch == stored.Epoch + 1 && known.Origin.Kind == VolumeOriginKind.Move;
        var left = known.Primary == stored.Primary ? stored
            : known.Origin.Kind == VolumeOriginKind.Existing ? VolumeEdits.LeaveInPlace(stored, stored.Primary)
            : WithFormerCopy(stored, stored.Primary, stored.Epoch, isSource ? FormerCopyKind.Source : FormerCopyKind.Diverged);
        return left with
        {
            Epoch = known.Epoch, Primary = known.Primary, Origin = known.Origin, Move = null, Reset = null, Loss = null,
            LeaseRevokedAt = null,
            Standbys = [.. known.Standbys.Distinct().Where(node => node != known.Primary && state.Nodes.ContainsKey(node))],
            FormerCopies =
                [.. left.FormerCopies.Where(c => c.Kind != FormerCopyKind.Received && !(c.Node == known.Primary && left.IsLeftInPlace(c)))],
            Status =
                new() { ActiveEpoch = stored.Status.ActiveEpoch, Backup = stored.Status.Backup, Verification = stored.Status.Verification },
        };
    }

    private static OwnedVolume WithFormerCopy(OwnedVolume volume, NodeId node, ulong epoch, FormerCopyKind kind) =>
        volume with { FormerCopies = [.. volume.FormerCopies, new() { Node = node, Epoch = epoch, Kind = kind }] };
}
