using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Decides whether a lost node's volume begins again by itself. The plan, the problems and a node's removal ask here.</summary>
internal static class UnwrittenVolumeRules
{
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
    internal static bool MayBeginAgain(VolumeGroup group, OwnedVolume volume)
    {
        if (!volume.IsReplaceable)
            return false;
        if (volume.IsGroupPlacement || HasFailedOver(group, volume))
            return true;
        var isManual = volume.Policy.Copies > 0 && FailoverPolicy.MaxAge(volume) is null;
        var status = group.State.Nodes.GetValueOrDefault(volume.Primary)?.Status;
        return !isManual && status is { SilentSince: not null, ShutdownAt: null, Stop: null or { FailoverSuspendedAt: null } };
    }
}
