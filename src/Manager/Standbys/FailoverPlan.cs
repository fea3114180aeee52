using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.Standbys;

/// <summary>Promotes the newest standby that <see cref="FailoverRules"/> admit, when the primary is lost, or has lost the data.</summary>
internal static class FailoverPlan
{
    /// <summary>A loss is noted only when its revocation is committed: in a later turn, which has a later time.</summary>
    private static readonly TimeSpan RevocationDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>A lost leader has been silent for Raft's shortest timeout before the election. No lease depends on this.</summary>
    private static readonly TimeSpan MinElectionTime = TimeSpan.FromMilliseconds(640);

    /// <summary>The longest wait for a last copy. A disk may die, or slow down, after it has been found readable.</summary>
    private static readonly TimeSpan LastCopyTimeout = TimeSpan.FromMinutes(5);

    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now)
    {
        var state = group.State;
        if (group.Volumes.Max(volume => NotedFrom(state, volume)) is { } next && next > now)
            return VolumeDecision.WaitFor(VolumeWaits.None, next);
        var noted = VolumeDecision.Edit(group.Volumes.Where(volume => FindLoss(state, volume, now) != volume.Loss)
            .Select(volume => volume with { Loss = FindLoss(state, volume, now) }));
        var first = group.Volumes.FirstOrDefault(v => v.Follows(state) && v.Reset is null && !v.IsReplaceable && IsLost(state, v));
        if (noted.Edits.Count > 0 || first is null || !group.IsAwaited)
            return noted;

        // A volume without copies whose node is up follows by a move.
        var lost = FailoverRules.Unit(group, first).FindAll(volume => IsLost(state, volume) || volume.Policy.Copies > 0);
        var standby = FailoverRules.Candidates(state, first)
            .FirstOrDefault(node => FailoverRules.FindBlocker(state, lost, node, now) is null);
        if (standby is null || lost.Exists(volume => FencedAt(state, volume) is null || IsAboutToMove(state, volume)))
            return VolumeDecision.Nothing;
        var due = lost.Max(volume => Decision.Later(FencedAt(state, volume)!.Value, AwaitedUntil(state, volume)));
        var origin = new VolumeOrigin { Kind = VolumeOriginKind.Failover, FencedAt = now };
        return due > now ? VolumeDecision.WaitFor(VolumeWaits.None, due)
            : VolumeDecision.Edit(lost.Select(volume => VolumeEdits.BeginEpoch(state, volume, standby.Id, origin)));
    }

    /// <summary>
    /// The time from which the primary's tasks do not write, as far as the leader can ensure that; null while they have not ended on a node
    /// that is up. A new leader waits for a full lease, because the stored time is of another clock. A last copy delays that time.
    /// </summary>
    internal static DateTimeOffset? FencedAt(ClusterState state, OwnedVolume volume) =>
        volume switch
        {
            { Loss: not null } when IsUnheard(state, volume) => state.LeadsSince + LeasePlan.Wait(volume),
            { Loss: { } loss } when AwaitsLastCopy(state, volume) => state.CountedFrom(loss.NoticedAt) + LastCopyTimeout,
            { Loss: { } loss } => state.CountedFrom(loss.NoticedAt) + LeasePlan.Wait(volume),
            { LeaseRevokedAt: not null } => null,
            _ when volume.PrimaryIfUp(state) is null || !MayWrite(state, volume) => DateTimeOffset.MinValue,
            _ => null,
        };

    private static bool MayWrite(ClusterState state, OwnedVolume volume) =>
        volume.MayBeWritten(state) || SharedFolderRules.MayServeWrites(volume);

    /// <summary>A node that is down keeps its last conditions.</summary>
    private static bool AwaitsLastCopy(ClusterState state, OwnedVolume volume) => volume.IsOnFailedDisk(state)
        && state.Nodes[volume.Primary].Status.Conditions.Any(c => c.Type == ConditionTypes.LastCopyPending && c.Subject == volume.Name);

    /// <summary>The primary has not reached this leader, so its last lease began before the election.</summary>
    private static bool IsUnheard(ClusterState state, OwnedVolume volume) =>
        state.Nodes.GetValueOrDefault(volume.Primary)?.Status is { State: NodeState.Down, Message: NodeLoss.Unheard };

    private static DateTimeOffset? NotedFrom(ClusterState state, OwnedVolume volume) =>
        volume is { LeaseRevokedAt: { } revoked, Loss: null } ? state.CountedFrom(revoked) + RevocationDelay : null;

    /// <summary>The time until which a primary that is silent, or its disk, may come back, and keep all its writes.</summary>
    private static DateTimeOffset AwaitedUntil(ClusterState state, OwnedVolume volume)
    {
        var after = FailoverPolicy.After(volume) ?? NodeLoss.Timeout(state);
        if (volume.LeaseRevokedAt is { } revoked)
            return state.CountedFrom(revoked) + after - FailoverPolicy.DiskTimeout;
        var remaining = IsUnheard(state, volume) ? after - MinElectionTime : after;
        return NodeLoss.DownFor(state, state.Nodes.GetValueOrDefault(volume.Primary), remaining) ?? default;
    }

    private static bool IsLost(ClusterState state, OwnedVolume volume) => volume.PrimaryIfUp(state) is null || volume.HasLostData;

    /// <summary>The target has all writes, which no standby may have.</summary>
    private static bool IsAboutToMove(ClusterState state, OwnedVolume volume) => volume is { Move.IsFinal: true, Progress.IsComplete: true }
        && state.Nodes.GetValueOrDefault(volume.Move.Target) is { Status.State: NodeState.Ready };

    /// <summary>The state in which the leader notices the loss is committed, and no manager grants a lease in such a state.</summary>
    private static PrimaryLoss? FindLoss(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        if (volume is { Standbys.Count: 0, LeaseRevokedAt: null } || volume.PrimaryIfUp(state) is not null)
            return null;
        var since = state.Nodes.GetValueOrDefault(volume.Primary)?.Status.SilentSince;
        return volume.Loss is { } known && known.SilentSince == since ? known : new() { NoticedAt = now, SilentSince = since };
    }
}
