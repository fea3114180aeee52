using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Manager.Volumes.State.VolumeReasons;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Finds what is wrong with an owned volume.</summary>
internal static class VolumeProblems
{
    /// <summary>An event is found for this long. By then the leader has made a record of it.</summary>
    private static readonly TimeSpan EventWindow = TimeSpan.FromHours(24);

    /// <summary>A standby copy is stale after three intervals and this time, which also covers the difference between two clocks.</summary>
    private static readonly TimeSpan StaleGrace = TimeSpan.FromMinutes(5);

    /// <param name="state">The whole state: in a deployer's view, secrets and other stacks' services seem to be missing.</param>
    internal static List<ClusterProblem> List(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
    [
        .. new[]
        {
            volume.IsUsed && (volume.Share is not null || volume.PinsTasks(state)) ? FindLoss(state, volume) : null,
            FindFailoverProblem(state, volume, now),
            FindFilesProblem(volume),
            FindError(state, volume), FindMoveFailure(state, volume), FindStay(state, volume),
        }.OfType<ClusterProblem>(),
        .. volume.IsPlacementGroup ? [] : ListForData(state, volume, now),
    ];

    private static List<ClusterProblem> ListForData(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
    [
        .. ListEvents(state, volume).Where(found => now < found.Since + EventWindow), .. BackupProblems.List(state, volume),
        .. new[] { FindMissingStandby(state, volume), FindFreezeRisk(state, volume), CopySpread.FindProblem(state, volume) }
            .OfType<ClusterProblem>(),
        .. ListStandbys(state, volume, now), .. ListDiverged(state, volume), .. ListSeparate(state, volume),
        .. ImageProblems.ListStandbys(state, volume),
        .. SeededVolumes.ListPassedOver(state, volume), .. SharedFolderProblems.List(state, volume),
    ];

    /// <summary>While the primary is down, <see cref="FindLoss"/> has the reason. A move or a new epoch is about to change it.</summary>
    private static ClusterProblem? FindFailoverProblem(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var isSettled = volume is { IsUsed: true, Policy.Copies: > 0 } and ({ IsChanging: false } or { HasLostData: true });
        if (!isSettled || volume.PrimaryIfUp(state) is null || FailoverRules.FindBlocker(state, volume, now) is not { } blocker)
            return null;
        var needsPromotion = volume.HasLostData && !FailoverRules.IsBlockedByFit(state, volume);
        var pin = needsPromotion ? FindPinnedPath(state, volume) : null;
        return VolumeCannotFailOver.On(
            Subject(volume), ("reason", blocker), ("lost", needsPromotion), ("tie", pin?.Name), ("path", pin?.NodePath));
    }

    private static ClusterProblem? FindFreezeRisk(ClusterState state, OwnedVolume volume) =>
        volume.IsUsed && volume.NeedsLease && FreezeRules.FindVitalStandby(state, volume) is { } manager
            ? VolumeMayFreeze.On(Subject(volume), ("node", Hostname(state, manager)), ("primary", Hostname(state, volume.Primary)))
            : null;

    private static ClusterProblem? FindStay(ClusterState state, OwnedVolume volume)
    {
        if (volume is not { IsUsed: true, IsChanging: false } || !volume.Follows(state) || volume.PrimaryIfUp(state) is not { } primary)
            return null;
        var group = new VolumeGroup(state, volume);
        if (volume.NodePath is null && group.Volumes.Any(other => other.NodePath is not null && other.Primary == volume.Primary))
            return null; // the path is the cause, and has the problem
        return primary.Spec.Availability == NodeAvailability.Drain || !group.Writers.IsAllowedOn(primary)
            ? VolumeHoldsTasks.On(Subject(volume), ("reason", ExplainStay(state, volume)))
            : group.IsAllowedOn(primary) ? null
            : VolumeReaderExcluded.On(Subject(volume), ("node", Hostname(state, volume.Primary)));
    }

    /// <summary>Each occurrence has a key of its own.</summary>
    private static IEnumerable<ClusterProblem> ListEvents(ClusterState state, OwnedVolume volume)
    {
        if (volume is { Origin: { Kind: VolumeOriginKind.Failover, FencedAt: { } fenced, WasUnwritten: false }, Status.DataFrom: { } from })
        {
            var part = ("part", fenced.ToUnixTimeMilliseconds());
            var newer = volume.Status.Backup is { } backup && backup.SnapshotTime > from && backup.SnapshotTime < fenced ? backup : null;
            var former = volume.Origin.From;
            if (!volume.Origin.LostNothing)
            {
                yield return VolumeWritesLost.On(
                    Subject(volume), part, ("from", from), ("until", volume.MissingUntil()), ("snapshot", newer?.Snapshot),
                    ("saved", newer?.SnapshotTime), ("epoch", volume.Epoch - 1), ("former", former?.Value),
                    ("node", former is { } node ? FormerName(state, volume, node, fenced) : null)) with
                {
                    // A longer gap is a new event, also after the first one was acknowledged.
                    Since = volume.Origin.LateWrites is { FoundAt: var found } && found > fenced ? found : fenced,
                };
            }

            if (volume.Status.Damage is { } damage)
            {
                yield return VolumeCopyDamaged.On(Subject(volume), part, ("damage", damage), ("node", Hostname(state, volume.Primary)))
                    with { Since = fenced };
            }
        }

        if (volume.Origin.FullDisk is { } left)
        {
            yield return VolumeLeftFullDisk.On(
                Subject(volume), ("part", left.At.ToUnixTimeMilliseconds()), ("node", Hostname(state, left.Node)),
                ("target", Hostname(state, volume.Primary))) with { Since = left.At };
        }

        if (volume.Restore is { FailedAt: { } failedAt, IsCancelled: false } restore)
            yield return VolumeRestoreFailed.On(Subject(volume), ("error", restore.Error)) with { Since = failedAt, IsConfidential = true };
        if (volume.Status.Repair is { At: var at } repair)
        {
            yield return VolumeCopyRepaired.On(
                Subject(volume), ("part", at.ToUnixTimeMilliseconds()), ("node", Hostname(state, repair.Node)), ("at", at))
                    with { Since = at };
        }
    }

    /// <summary>After the node's removal, only the record of the loss has its name.</summary>
    private static string FormerName(ClusterState state, OwnedVolume volume, NodeId node, DateTimeOffset fenced)
    {
        var key = VolumeWritesLost.On(Subject(volume), ("part", fenced.ToUnixTimeMilliseconds())).Key;
        return state.ProblemRecords.GetValueOrDefault(key)?.Problem?.Argument("node") ?? Hostname(state, node);
    }

    /// <summary>The nodes are blamed only if too few of them qualify. That passes over the nodes until it has found enough.</summary>
    private static ClusterProblem? FindMissingStandby(ClusterState state, OwnedVolume volume)
    {
        if (!volume.IsUsed || volume.Standbys.Count >= volume.Policy.Copies || volume.IsChanging)
            return null;
        var (writers, lacking) = (new VolumeGroup(state, volume).Writers, volume.Policy.Copies - volume.Standbys.Count);
        var isPossible = state.Nodes.Values
            .Where(node => node.Id != volume.Primary && !volume.Standbys.Contains(node.Id) && NodeFit.TakesVolumes(node)
                && writers.MayKeepCopies(node))
            .Skip(lacking - 1).Any();
        return (isPossible ? StandbyMissing : StandbyImpossible).On(
            Subject(volume), ("count", volume.Standbys.Count), ("copies", volume.Policy.Copies));
    }

    private static IEnumerable<ClusterProblem> ListStandbys(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        foreach (var node in volume.IsUsed ? volume.Standbys : [])
        {
            var status = volume.Status.Standbys.FirstOrDefault(standby => standby.Node == node);
            var isAway = state.Nodes.GetValueOrDefault(node) is not { Status.State: NodeState.Ready };
            var isSlow = now - status?.SnapshotTime - StaleGrace is { } late && late / 3 > CopyIntervals.Max(volume)
                && (volume.Share is not null || volume.MayBeWritten(state));
            if (isAway || status?.Error is not null || isSlow)
            {
                yield return StandbyStale.On(
                    Subject(volume), ("part", node.Value), ("node", Hostname(state, node)), ("last", volume.CopyOn(node)?.SnapshotTime),
                    isAway ? ("away", true) : status?.Error is { } error ? ("error", (object)error) : ("slow", true));
            }
        }
    }

    private static IEnumerable<ClusterProblem> ListDiverged(ClusterState state, OwnedVolume volume) =>
        from copy in volume.FormerCopies
        where copy.Kind == FormerCopyKind.Diverged && !(volume.IsLeftInPlace(copy) && volume.Policy.Data == VolumeDataMode.Local)
        where copy.KeptAs is not null || !(volume.Origin.WasUnwritten && copy.Epoch == volume.Epoch - 1)
        let isOfFailover = copy.Node == volume.Origin.From && copy.Epoch == volume.Epoch - 1
        where !(isOfFailover && volume.Origin.LostNothing)
        select (volume.IsLeftInPlace(copy) ? VolumeLeftBehind : VolumeDiverged).On(
            Subject(volume), ("part", FormattableString.Invariant($"{copy.Node}/{copy.Epoch}")), ("node", Hostname(state, copy.Node)),
            ("primary", Hostname(state, volume.Primary)), ("kept", copy.KeptAs), ("epoch", copy.Epoch), ("started", copy.LastTaskStart),
            ("copy", copy.Node == volume.Primary || FindPinnedPath(state, volume) is null ? copy.KeptAs : null));

    private static IEnumerable<ClusterProblem> ListSeparate(ClusterState state, OwnedVolume volume) =>
        !volume.Follows(state) || volume.Users.Count == 0
        ? []
        : from use in state.ServiceIndex.References.Mounting(volume.Name)
          let other = state.Tasks.OfService(use.Service)
              .FirstOrDefault(t => t.IsLive && t.MayRun && t.NodeId != volume.Primary && SlotVolumes.Mounts(t, volume.Name)
                  && !state.VolumeIndex.IsUsedBy(volume.Name, t.ServiceId, t.Slot))
          where other is not null
          select VolumeNameShared.On(
              Subject(volume), ("part", use.Service.Value), ("service", other.ServiceName), ("node", Hostname(state, other.NodeId)));
}
