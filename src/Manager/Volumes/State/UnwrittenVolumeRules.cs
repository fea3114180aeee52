using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Decides whether a lost node's volume begins again by itself. The plan, the problems and a node's removal ask here.</summary>
internal static class UnwrittenVolumeRules
{
    extension(OwnedVolume volume)
    {
        /// <summary>It can begin again on another node. A standby copy comes first, because it may have the very first write.</summary>
        internal bool IsReplaceable => volume.IsMovableGroup
            || (volume is { IsUnwritten: true, NodePath: null } && volume.Standbys.All(node => volume.CopyOn(node) is null));
    }

    /// <summary>The volumes of lost nodes that may begin again. Those of one node do so together, or not at all.</summary>
    internal static IEnumerable<OwnedVolume> ListLost(VolumeGroup group) => group.Volumes
        .Where(volume => volume.Reset is null && volume.PrimaryIfUp(group.State) is null)
        .Where(volume => volume.IsMovableGroup || volume.Follows(group.State))
        .GroupBy(volume => volume.Primary).Where(onNode => onNode.All(volume => MayBeginAgain(group, volume))).SelectMany(onNode => onNode);

    /// <summary>Its node is down, and it needs no operator. It may still wait for a node, or for the data of its group.</summary>
    internal static bool BeginsAgain(ClusterState state, OwnedVolume volume)
    {
        if (!volume.IsReplaceable || volume.PrimaryIfUp(state) is not null)
            return false;
        if (volume.Reset is { } reset)
            return reset.Origin.Kind == VolumeOriginKind.Empty;
        return volume.Follows(state) && MayBeginAgain(new(state, volume), volume);
    }

    internal static bool HasFailedOver(VolumeGroup group, OwnedVolume volume) =>
        group.Volumes.Any(other => other.HasFailedOverFrom(volume.Primary));

    /// <summary>As for a standby, a planned stop is no loss. Many programs write when they stop, which no report may cover.</summary>
    private static bool MayBeginAgain(VolumeGroup group, OwnedVolume volume)
    {
        if (!volume.IsReplaceable)
            return false;
        if (volume.IsMovableGroup || HasFailedOver(group, volume))
            return true;
        var isManual = volume.Policy.Copies > 0 && FailoverPolicy.MaxAge(volume) is null;
        var status = group.State.Nodes.GetValueOrDefault(volume.Primary)?.Status;
        return !isManual && volume.LeaseWaiver is null
            && status is { SilentSince: not null, ShutdownAt: null, Stop: null or { FailoverSuspendedAt: null } };
    }
}
