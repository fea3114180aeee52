using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The changes of a volume's record that give or end roles. Each says what becomes of the copy whose role ends.</summary>
internal static class VolumeEdits
{
    /// <summary>
    /// Whether a record may follow the stored one: the primary has no other role and changes only with the next epoch, and a move ends only
    /// with a verified final copy.
    /// </summary>
    internal static bool IsValid(ClusterState state, OwnedVolume next) =>
        next.Move?.Target != next.Primary && !next.Standbys.Contains(next.Primary)
        && (state.Volumes.GetValueOrDefault(next.Name) is not { } stored || (next.Epoch, next.Primary) == (stored.Epoch, stored.Primary)
            || (next.Epoch == stored.Epoch + 1 && (next.Origin.Kind != VolumeOriginKind.Move
                || (stored is { Move.IsFinal: true, Progress.IsComplete: true } && stored.Move.Target == next.Primary))));

    /// <summary>Gives the move a new number, so that reports on the earlier one are void.</summary>
    internal static OwnedVolume BeginMove(OwnedVolume volume, VolumeMove move)
    {
        Invariant.Assert(move.Target != volume.Primary && !move.IsFinal, "a move begins with a copy ahead to another node");
        var without = volume.Move?.Target == move.Target ? volume : EndMove(volume, FormerCopyKind.Received);
        var number = volume.LastMove + 1;
        return KeepReceived(without, move.Target) with { Move = move with { Number = number }, LastMove = number };
    }

    /// <summary>Returns to the copy ahead. The primary lets containers mount the volume again.</summary>
    internal static OwnedVolume Rewind(OwnedVolume volume, VolumeMove move) => move.IsFinal
        ? BeginMove(volume, move with { IsFinal = false, IsStopping = false })
        : volume with { Move = move with { IsStopping = false } };

    internal static OwnedVolume Cancel(OwnedVolume volume) => Rewind(volume, volume.Move! with { IsCancelled = true });

    /// <summary>
    /// Ends a move without a new epoch. While the primary is down, even a part of a copy may be all that is left of it.
    /// </summary>
    internal static OwnedVolume EndMove(ClusterState state, OwnedVolume volume) =>
        EndMove(volume, volume.HasLivePrimary(state) ? FormerCopyKind.Received : FormerCopyKind.Diverged);

    /// <summary>Requests an epoch with an empty volume.</summary>
    internal static OwnedVolume Abandon(ClusterState state, OwnedVolume volume) =>
        EndMove(state, volume) with { Reset = new() { Origin = new() { Kind = VolumeOriginKind.Empty } } };

    /// <summary>The standby's status goes too, and a late report cannot bring it back: reports count only for present standbys.</summary>
    internal static OwnedVolume DropStandby(OwnedVolume volume, NodeId node, FormerCopyKind kind) =>
        WithoutStandby(volume.Move?.Target == node ? volume : Retire(volume, node, kind), node);

    /// <summary>Leaves the node's volume as it is, and only records that it is not the cluster's.</summary>
    internal static OwnedVolume LeaveInPlace(OwnedVolume volume, NodeId node) => volume with
    {
        FormerCopies =
        [
            .. volume.FormerCopies.Where(copy => copy.Node != node || !volume.IsLeftInPlace(copy)),
            new() { Node = node, Epoch = volume.Epoch, Kind = FormerCopyKind.Diverged, KeptAs = volume.Name },
        ],
    };

    /// <summary>The primary's former data, while a restore has not replaced it yet.</summary>
    internal static FormerCopy? FindReplaced(OwnedVolume volume) => volume is { Origin.Kind: VolumeOriginKind.Restore, IsActive: false }
        ? volume.FormerCopies.FirstOrDefault(copy =>
            copy.Node == volume.Primary && copy.Epoch == volume.Status.ActiveEpoch && copy.KeptAs is null)
        : null;

    /// <summary>Begins the next epoch on a node, which may be the primary.</summary>
    internal static OwnedVolume BeginEpoch(ClusterState state, OwnedVolume volume, NodeId primary, VolumeOrigin origin)
    {
        var continues = origin is { Kind: VolumeOriginKind.Move or VolumeOriginKind.Failover, Copy: null };
        var isAfterLoss = origin is { Kind: VolumeOriginKind.Failover or VolumeOriginKind.Empty, IsRequested: false };
        var next = origin.Kind == VolumeOriginKind.Move ? volume with { Move = null } : EndMove(state, volume);
        next = origin.Kind switch
        {
            VolumeOriginKind.Move => Retire(next, volume.Primary, FormerCopyKind.Source),
            VolumeOriginKind.Existing => LeaveInPlace(EndHistory(state, next), volume.Primary),
            VolumeOriginKind.Failover when continues =>
                Retire(KeepNewerCopies(next, volume.CopyOn(primary) ?? new() { Node = primary }), volume.Primary, FormerCopyKind.Diverged),
            VolumeOriginKind.Rejoin => EndHistory(state, next),
            _ => Retire(EndHistory(state, next), volume.Primary, FormerCopyKind.Diverged),
        };
        if (origin.Kind is not (VolumeOriginKind.Existing or VolumeOriginKind.Rejoin)
            && ApplyChanges.VolumeIncidents.IsKnownToManagers(state))
            next = WithLastTaskStart(state, next, volume.FormerCopies);
        next = WithoutStandby(continues ? KeepReceived(next, primary) : next, primary);
        var namesFormer = origin is { Kind: VolumeOriginKind.Failover, Copy: null } && primary != volume.Primary
            && ApplyChanges.FailoverOutcomes.IsKnownToManagers(state);
        return next with
        {
            Epoch = volume.Epoch + 1, Primary = primary,
            Origin = origin with { WasUnwritten = isAfterLoss && volume.IsUnwritten, From = namesFormer ? volume.Primary : null },
            Files = volume.Files is { } files ? files with { IsDeploy = false } : null,
            Reset = null, Loss = null, LeaseRevokedAt = null,
            FormerCopies =
                [.. next.FormerCopies.Where(c => state.Nodes.ContainsKey(c.Node) && !(c.Node == primary && next.IsLeftInPlace(c)))],
            Status = new()
            {
                ActiveEpoch = volume.Status.ActiveEpoch, Standbys = next.Status.Standbys, Backup = volume.Status.Backup,
                Verification = volume.Status.Verification, Repair = volume.Status.Repair,
                SizeBytes = continues ? volume.Status.SizeBytes : null,
                IsWritten = continues && volume.Status.IsWritten == true ? true : null,
            },
        };
    }

    /// <summary>Marks the copies that the end of the epoch sets aside.</summary>
    private static OwnedVolume WithLastTaskStart(ClusterState state, OwnedVolume volume, IReadOnlyList<FormerCopy> earlier)
    {
        var start = new VolumeGroup(state, volume).Volumes.SelectMany(member => member.Tasks(state)).Max(task => task.RunningSince);
        return volume with
        {
            FormerCopies =
            [
                .. volume.FormerCopies.Select(copy =>
                    copy.Epoch == volume.Epoch && !earlier.Contains(copy) ? copy with { LastTaskStart = start } : copy),
            ],
        };
    }

    /// <summary>
    /// The next epoch has other data, so the standbys start again. The primary's data has all their writes. If it is lost, their copies and
    /// the source of the last move may be all that is left.
    /// </summary>
    private static OwnedVolume EndHistory(ClusterState state, OwnedVolume volume) => volume.HasLivePrimary(state)
        ? volume.Standbys.Aggregate(
            volume, (edited, node) => Retire(WithoutStandby(edited, node), node, FormerCopyKind.Received, volume.Primary))
        : volume.Standbys.Aggregate(
            KeepSources(volume),
            (edited, node) => DropStandby(edited, node, volume.CopyOn(node) is null ? FormerCopyKind.Received : FormerCopyKind.Diverged));

    /// <summary>
    /// A standby that could not be promoted, or the source of the last move, may have writes that the promoted copy lacks.
    /// </summary>
    private static OwnedVolume KeepNewerCopies(OwnedVolume volume, StandbyStatus promoted) => volume.Status.Standbys
        .Where(other => (other.Epoch, other.Sequence).CompareTo((promoted.Epoch, promoted.Sequence)) > 0)
        .Aggregate(KeepSources(volume, promoted.Epoch), (edited, newer) => DropStandby(edited, newer.Node, FormerCopyKind.Diverged));

    /// <summary>Saves the sources of moves from their deletion.</summary>
    internal static OwnedVolume KeepSources(OwnedVolume volume, ulong fromEpoch = 0) => volume with
    {
        FormerCopies =
        [
            .. volume.FormerCopies.Select(copy =>
                copy.Kind == FormerCopyKind.Source && copy.Epoch >= fromEpoch ? copy with { Kind = FormerCopyKind.Diverged } : copy),
        ],
    };

    private static OwnedVolume EndMove(OwnedVolume volume, FormerCopyKind kind) => volume.Move is not { Target: var target } ? volume
        : (volume.Standbys.Contains(target) ? volume : Retire(volume, target, kind)) with { Move = null };

    private static OwnedVolume Retire(OwnedVolume volume, NodeId node, FormerCopyKind kind, NodeId? coveredBy = null) =>
        new FormerCopy { Node = node, Epoch = volume.Epoch, Kind = kind, CoveredBy = coveredBy } is var copy
        && volume.FormerCopies.Contains(copy)
            ? volume
            : volume with { FormerCopies = [.. volume.FormerCopies, copy] };

    /// <summary>The node's received copy is in use again, so an order to delete it is void.</summary>
    private static OwnedVolume KeepReceived(OwnedVolume volume, NodeId node) =>
        volume with { FormerCopies = [.. volume.FormerCopies.Where(copy => copy.Node != node || copy.Kind != FormerCopyKind.Received)] };

    private static OwnedVolume WithoutStandby(OwnedVolume volume, NodeId node) => volume with
    {
        Standbys = [.. volume.Standbys.Where(standby => standby != node)],
        KnownStops = [.. volume.KnownStops.Where(stop => stop.Standby != node)],
        Status = volume.Status with { Standbys = [.. volume.Status.Standbys.Where(standby => standby.Node != node)] },
    };
}
