using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State.Rules;

/// <summary>Lists what is wrong with an owned volume. Every place that shows problems of volumes gets them from here.</summary>
public static class VolumeProblems
{
    /// <summary>A repair is shown for this long. So are the missing writes of a failover, and while the former primary has them.</summary>
    private static readonly TimeSpan ShownFor = TimeSpan.FromHours(24);

    /// <summary>A standby copy is stale after three intervals and this time, which also covers the difference between two clocks.</summary>
    private static readonly TimeSpan StaleGrace = TimeSpan.FromMinutes(5);

    /// <returns>Sentences for the operator, each with the volume's name and what to do.</returns>
    public static IReadOnlyList<string> List(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
    [
        .. new[]
        {
            FindLoss(state, volume), FindFailoverProblem(state, volume, now),
            VolumeReasons.ExplainError(state, volume), VolumeReasons.ExplainMoveFailure(state, volume), FindStay(state, volume),
            FindGap(volume, now), FindDamage(state, volume, now), FindRepair(state, volume, now), FindBackupProblem(state, volume),
        }.OfType<string>(),
        .. ListStandbys(state, volume, now), .. ListDiverged(state, volume), .. ListSeparate(state, volume),
        .. ImageProblems.ListStandbys(state, volume),
        .. SeededVolumes.ListPassedOver(state, volume),
    ];

    internal static string? FindLoss(ClusterState state, OwnedVolume volume) =>
        volume.Users.Count > 0 && volume.PinsTasks(state) ? VolumeReasons.ExplainLoss(state, volume) : null;

    /// <summary>While the primary is down, <see cref="FindLoss"/> has the reason. A move or a new epoch is about to change it.</summary>
    internal static string? FindFailoverProblem(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
        volume is { Users.Count: > 0, Policy.Copies: > 0 } and ({ IsChanging: false } or { HasLostData: true })
        && volume.PrimaryIfUp(state) is not null && FailoverRules.FindBlocker(state, volume, now) is { } blocker
            ? $"volume {volume.Name} cannot fail over: {blocker}{(volume.HasLostData ? $". You can {VolumeReasons.Promote(volume)}" : "")}"
            : null;

    private static string? FindStay(ClusterState state, OwnedVolume volume)
    {
        if (volume is not { Users.Count: > 0, IsChanging: false } || !volume.Follows(state) || volume.PrimaryIfUp(state) is not { } primary)
            return null;
        var group = new VolumeGroup(state, volume);
        return primary.Spec.Availability == NodeAvailability.Drain || !group.Writers.IsAllowedOn(primary)
            ? $"the tasks have to leave their node, but {VolumeReasons.ExplainStay(state, volume)}"
            : group.IsAllowedOn(primary) ? null
            : $"a service that reads volume {volume.Name} cannot run on node {VolumeReasons.Hostname(state, volume.Primary)}, "
                + "which has the data: change its constraints";
    }

    private static string? FindGap(OwnedVolume volume, DateTimeOffset now) =>
        volume is { Origin: { Kind: VolumeOriginKind.Failover, FencedAt: { } until }, Status.DataFrom: { } from }
        && (now < until + ShownFor || volume.FormerCopies.Any(c => c.Kind == FormerCopyKind.Diverged && c.Epoch == volume.Epoch - 1))
            ? $"volume {volume.Name} went on from a standby copy: the writes between {Time(from)} and {Time(until)} are missing"
            : null;

    private static string? FindDamage(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
        volume.Status.Damage is { } damage && FindGap(volume, now) is not null
            ? $"volume {volume.Name} went on from a standby copy that is damaged, at least in {damage}: check the data and the disk of "
                + $"node {VolumeReasons.Hostname(state, volume.Primary)}, or use \"orch volume promote\" or \"orch volume restore\""
            : null;

    private static string? FindRepair(ClusterState state, OwnedVolume volume, DateTimeOffset now) =>
        volume.Status.Repair is { } repair && now < repair.At + ShownFor
            ? $"the copy of volume {volume.Name} on node {VolumeReasons.Hostname(state, repair.Node)} was damaged, "
                + $"and was repaired at {Time(repair.At)}: check that node's disk and memory"
            : null;

    internal static string? FindBackupProblem(ClusterState state, OwnedVolume volume)
    {
        if (volume is not { Users.Count: > 0, Policy.Backup: { } policy })
            return null;
        var last = volume.Status.Backup?.SnapshotTime is { } instant ? $"the last one is of {Time(instant)}" : "it has none";
        return VolumeReasons.FindMissingSecret(state, policy) is { } missing ? $"volume {volume.Name} cannot be backed up: {missing}"
            : volume.IsOnOlderNode(state) ? $"volume {volume.Name} gets no backups: {Upgrade(state, volume)}"
            : volume.Status.Backup is { Error: { } error } ? $"the backup of volume {volume.Name} has failed, and {last}: {error}"
            : volume.Status.Backup is { IsOverdue: true }
                ? $"the backup of volume {volume.Name} is overdue, and {last}: run \"orch volume backup {volume.Name}\""
            : null;
    }

    private static IEnumerable<string> ListStandbys(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        if (volume.Users.Count == 0)
            yield break;
        if (volume.Standbys.Count < volume.Policy.Copies && !volume.IsChanging)
        {
            var remedy = volume.IsOnOlderNode(state)
                ? Upgrade(state, volume)
                : "add an active node of release 0.11.0 or later that satisfies the constraints of its services";
            yield return string.Create(
                CultureInfo.InvariantCulture,
                    $"volume {volume.Name} has {volume.Standbys.Count} of {volume.Policy.Copies} standby copies: {remedy}");
        }

        foreach (var node in volume.Standbys)
        {
            var status = volume.Status.Standbys.FirstOrDefault(standby => standby.Node == node);
            var isStale = now - status?.SnapshotTime - StaleGrace is { } late && late / 3 > volume.Policy.Every
                && volume.MayBeWritten(state);
            var reason = state.Nodes.GetValueOrDefault(node) is not { Status.State: NodeState.Ready } ? "that node is not ready"
                : status?.Error
                    ?? (isStale ? "the copies do not keep up: check the network and the disks, or make \"every\" longer" : null);
            if (reason is null)
                continue;
            var age = volume.CopyOn(node)?.SnapshotTime is { } instant ? $"is of {Time(instant)}" : "is not complete";
            yield return $"the standby copy of volume {volume.Name} on node {VolumeReasons.Hostname(state, node)} {age}: {reason}";
        }
    }

    private static IEnumerable<string> ListDiverged(ClusterState state, OwnedVolume volume)
    {
        foreach (var copy in volume.FormerCopies.Where(copy => copy.Kind == FormerCopyKind.Diverged))
        {
            var (node, primary) = (VolumeReasons.Hostname(state, copy.Node), VolumeReasons.Hostname(state, volume.Primary));
            if (!volume.IsLeftInPlace(copy))
            {
                yield return $"node {node} has other data of volume {volume.Name}, which may hold writes that no other copy has: "
                    + (copy.KeptAs is { } kept
                        ? $"take what you need from its volume {kept}, then remove that with \"orch volume rm --node {node} {kept}\"; "
                            + $"or go on from it with \"orch volume promote {volume.Name} --from {node}:{kept}\""
                        : "it becomes a volume with another name when that node reports");
            }
            else if (volume.Policy.Data != VolumeDataMode.Local)
            {
                yield return $"a task started on an empty or older volume {volume.Name}: the data on node {primary} lacks "
                    + $"what was written on node {node}. Place the task there again, "
                    + $"or accept this with \"orch volume abandon {volume.Name}\". "
                    + "After \"orch swarm update --volumes follow\", data moves with its task";
            }
        }
    }

    private static IEnumerable<string> ListSeparate(ClusterState state, OwnedVolume volume) =>
        !volume.Follows(state) || volume.Users.Count == 0
        ? []
        : from use in state.ServiceIndex.References.Mounting(volume.Name)
          let other = state.Tasks.OfService(use.Service)
              .FirstOrDefault(t => t.IsLive && t.MayRun && t.NodeId != volume.Primary && SlotVolumes.Mounts(t, volume.Name)
                  && !state.VolumeIndex.IsUsedBy(volume.Name, t.ServiceId, t.Slot))
          where other is not null
          select $"service {other.ServiceName} has its own volume {volume.Name} on node {VolumeReasons.Hostname(state, other.NodeId)}, "
              + "which does not move with it: give that volume another name, or set \"data: local\"";

    private static string Upgrade(ClusterState state, OwnedVolume volume) =>
        $"upgrade node {VolumeReasons.Hostname(state, volume.Primary)} to release 0.11.0 or later";

    internal static string Time(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
