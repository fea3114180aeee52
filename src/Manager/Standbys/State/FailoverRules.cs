using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Standbys.State;

/// <summary>
/// Decides whether a standby may take over by itself. The failover, the reasons of waiting tasks and the problems before a loss all ask
/// here, so no protection is shown that would not take effect.
/// </summary>
internal static class FailoverRules
{
    /// <summary>A daemon's restart takes less, together with the first leases after it.</summary>
    private static readonly TimeSpan MaxSuspension = TimeSpan.FromMinutes(1);

    /// <summary>The standbys that are ready and have a complete copy, the newest first.</summary>
    internal static IEnumerable<Node> Candidates(ClusterState state, OwnedVolume volume) => volume.Standbys
        .Select(state.Nodes.GetValueOrDefault).OfType<Node>()
        .Where(node => node.Status.State == NodeState.Ready && ApplyChanges.VolumeRoles.IsKnownTo(node)
            && volume.CopyOn(node.Id) is not null)
        .OrderByDescending(node => (volume.CopyOn(node.Id)!.Epoch, volume.CopyOn(node.Id)!.Sequence));

    /// <summary>The volumes that fail over together with this one, and itself.</summary>
    internal static List<OwnedVolume> Unit(VolumeGroup group, OwnedVolume volume) =>
        [.. group.Volumes.Where(other => other.Primary == volume.Primary && other.Reset is null && other.Follows(group.State)
            && !other.IsReplaceable)];

    /// <summary>The reason why no standby takes the volume over by itself; null if one does, or if none has a copy yet.</summary>
    /// <param name="now">Counts as the time of the last write while the primary is up.</param>
    internal static string? FindBlocker(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var unit = Unit(new(state, volume), volume);
        var blockers = Candidates(state, volume).Select(node => FindBlocker(state, unit, node, now)).ToList();
        return FindUncopied(unit) ?? (blockers.Contains(null) ? null : blockers.FirstOrDefault()) ?? FindSuspension(state, volume, now);
    }

    /// <summary>The reason why this standby does not take the volumes over by itself; null if it does.</summary>
    internal static string? FindBlocker(ClusterState state, List<OwnedVolume> unit, Node standby, DateTimeOffset now)
    {
        var name = VolumeReasons.Hostname(state, standby.Id);
        if (!NodeFit.TakesVolumes(standby) || unit.Exists(volume => volume.UnfitStandbys.Contains(standby.Id)))
            return $"node {name}, which has the copy, cannot run its tasks: {ExplainUnfit(state, unit, standby)}";
        if (unit.Select(volume => FindMissingImage(state, volume, standby.Id)).FirstOrDefault(image => image is not null) is { } image)
            return $"node {name}, which has the copy, cannot get the image {ImageNames.Shorten(image)}";
        if (unit.Find(volume => volume.CopyOn(standby.Id) is null) is { } missing)
            return $"node {name} has no copy of volume {missing.Name} yet, which its tasks use too";
        if (unit.DistinctBy(volume => volume.CopyOn(standby.Id)!.SnapshotTime).Count() > 1)
            return $"the copies of {string.Join(" and ", unit.Select(volume => volume.Name))} on node {name} are from different times";
        var wentBack = unit.Exists(volume => volume.Status.WentBack);
        return unit.Select(volume => FindPolicyBlocker(state, volume, standby.Id, wentBack, now))
            .FirstOrDefault(blocker => blocker is not null);
    }

    /// <summary>The blocker is a standby that cannot run the tasks. A promotion would then lose writes, and start nothing.</summary>
    internal static bool IsBlockedByFit(ClusterState state, OwnedVolume volume)
    {
        var unit = Unit(new(state, volume), volume);
        var standby = Candidates(state, volume).FirstOrDefault();
        return standby is not null && FindUncopied(unit) is null && unit.Exists(other => other.UnfitStandbys.Contains(standby.Id));
    }

    /// <summary>Null unless a standby with a copy cannot run the volume's tasks.</summary>
    internal static string? FindUnfit(ClusterState state, OwnedVolume volume) =>
        volume.UnfitStandbys.Count > 0 && IsBlockedByFit(state, volume)
            ? FindBlocker(state, Unit(new(state, volume), volume), Candidates(state, volume).First(), now: default)
            : null;

    private static string ExplainUnfit(ClusterState state, List<OwnedVolume> unit, Node standby)
    {
        if (!NodeFit.TakesVolumes(standby))
            return standby.DiskFailedAt is null ? "it is paused or drained" : "its disk has failed";
        var users = unit.SelectMany(volume => volume.Users).Select(user => user.ServiceId).Distinct()
            .Select(state.Services.GetValueOrDefault).OfType<Service>().ToList();
        if (users.Find(service => !NodeFit.Allows(standby, service.Spec.TaskTemplate)) is { } excluded)
            return $"it does not meet the placement of {excluded.Spec.Name}";
        var conflicts =
            from service in users
            from other in AffinityRules.ListExclusive(state, service)
            where state.Tasks.IndexFor(other.Id).LiveByNode.ContainsKey(standby.Id)
            select $"it runs {other.Spec.Name}, which is apart from {service.Spec.Name}. Add a node{AdviseToMove(state, other)}";
        return conflicts.FirstOrDefault() ?? ExplainShortage(state, unit, standby.Id);
    }

    /// <summary>Names the tasks that hold a host port of the volumes' tasks, or else those whose room these may not preempt.</summary>
    private static string ExplainShortage(ClusterState state, List<OwnedVolume> unit, NodeId standby)
    {
        var wanted = new VolumeGroup(state, unit[0]).Writers.Wanted;
        var present = state.Tasks.OnNode(standby).Where(task => task is { IsLive: true, OccupiesNode: true }).ToList();
        var ports = wanted.SelectMany(task => task.HostPorts).ToList();
        if (present.FindAll(task => task.HostPorts.Any(port => ports.Exists(port.ConflictsWith))) is [_, ..] listeners)
            return $"their host ports are in use by {PreemptionRules.Name(listeners)}. Move those, or add a node";
        var ranks = new VictimRanks(state, [unit[0].Primary]);
        var claims = wanted.Select(task => Claim.For(state, task)).OfType<Claim>().ToList();
        var holders = present.FindAll(task => PreemptionRules.Reserves(task.Spec) && claims.All(claim => ranks.Find(claim, task) is null));
        var cheapest = holders.MinBy(task => (TaskVolumes.WritesStorage(task.Spec), task.JobIteration is null));
        return cheapest is null
            ? "it lacks the resources that they reserve"
            : $"it has no room for them beside {PreemptionRules.Name(holders)}. "
                + $"Give those a lower priority, as with \"orch service update --priority low {cheapest.ServiceName}\", or add a node";
    }

    /// <summary>An update does not move a service that has volumes, or that others run with.</summary>
    private static string AdviseToMove(ClusterState state, Service service) =>
        LocalVolumes.MayPin(service.Spec.TaskTemplate) || AffinityRules.ListFollowers(state, service).Any()
            ? ""
            : $", or if there is another for {service.Spec.Name}, move it with \"orch service update --force {service.Spec.Name}\"";

    /// <summary>The tasks could not start, and a primary that returns would have lost writes for nothing.</summary>
    private static string? FindUncopied(List<OwnedVolume> unit) => unit.Find(volume => volume.Policy.Copies == 0) switch
    {
        null => null,
        { NodePath: { } path } => $"its tasks also write the path {path}, which has no standby copy: "
            + "give that mount \"x-orch: {data: follow}\", or \"data: local\" if every node has the path",
        { Name: var name } =>
            $"its tasks also use volume {name}, which has no standby copy: give that \"copies\" too, or \"data: local\" if it may be lost",
    };

    /// <summary>A primary that is up and is not stopping should have ended its suspension. Lost data fails over in spite of one.</summary>
    private static string? FindSuspension(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        if (volume.PrimaryIfUp(state)?.Status.Stop is not { Stage: StopStage.None, FailoverSuspendedAt: { } since })
            return null;
        if (volume.HasLostData || now - since < MaxSuspension)
            return null;
        return $"node {VolumeReasons.Hostname(state, volume.Primary)} is up, but has not resumed the failover that it suspended at "
            + $"{ProblemType.Time(since)}: check its connection to the managers";
    }

    /// <summary>The image of a writer of which the standby has failed to get every version. A reader may wait for its image.</summary>
    internal static string? FindMissingImage(ClusterState state, OwnedVolume volume, NodeId standby) => (
        from use in ImageNames.For(state, volume)
        where !PathMounts.IsImageName(use.Image)
        group use.Image by use.Service.Id into versions
        where versions.All(image => state.Images.GetValueOrDefault(image)?.FailureOn(standby) is not null)
            && new VolumeGroup(state, volume).Writers.Users.Any(user => user.ServiceId == versions.Key)
        select versions.First()).FirstOrDefault();

    /// <summary>
    /// The age of a copy is the span of the writes that it lacks, so it stops growing when the primary falls silent, or when the volume's
    /// disk fails.
    /// </summary>
    private static string? FindPolicyBlocker(ClusterState state, OwnedVolume volume, NodeId standby, bool wentBack, DateTimeOffset now)
    {
        var status = state.Nodes.GetValueOrDefault(volume.Primary)?.Status;
        var isDown = volume.PrimaryIfUp(state) is null || volume.IsOnFailedDisk(state);
        if (isDown && (status?.ShutdownAt is not null || volume.KnownStops.Contains(new(standby, volume.Primary))))
            return "the node was shut down, and may have writes that no copy has";
        if (isDown && status?.Message == NodeLoss.Unheard && volume.KnownStops.Contains(new(standby, standby)))
        {
            return $"the node may have been shut down while node {VolumeReasons.Hostname(state, standby)} was stopped and no manager "
                + "was leading, so it may have writes that no copy has";
        }

        if (isDown && status?.Stop?.FailoverSuspendedAt is not null)
            return "a daemon was stopped on purpose, so the node's tasks may still run: switch that host off before a promotion";
        if (isDown && volume.LeaseWaiver is not null)
            return $"the failover of volume {volume.Name} is manual, and its tasks may still run: switch that host off before a promotion";
        if (FailoverPolicy.MaxAge(volume) is not { } maxAge)
            return isDown || volume.HasLostData ? $"the failover of volume {volume.Name} is manual" : null;
        if (wentBack)
            return null; // the primary's own data is older still
        var lastWrite = isDown ? status?.SilentSince ?? volume.Loss?.NoticedAt ?? now : now;
        if (volume.NodePath is null && status?.VolumeDiskFailedAt is { } failed && (failed < lastWrite || status.SilentSince is null))
            lastWrite = failed;
        return volume.CopyOn(standby)!.SnapshotTime is { } instant && lastWrite - instant > maxAge
            ? $"the copy on node {VolumeReasons.Hostname(state, standby)} is from {ProblemType.Time(instant)}, "
                + FormattableString.Invariant($"which is older than failover.max_age ({maxAge.TotalSeconds:0}s) allows")
            : null;
    }
}
