using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys;

/// <summary>
/// Revokes the lease of a primary whose disk has failed, for as long as another node is to take over. The primary then counts as lost for
/// that volume. A volume with nowhere to go keeps its lease, so its tasks serve what they can. A silent primary loses its lease
/// too, before a promotion that its standbys have no part in.
/// </summary>
internal static class RevocationPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => VolumeDecision.Edit(group.Volumes
        .Where(volume => MustRevoke(group, volume, now) != volume.LeaseRevokedAt.HasValue)
        .Select(volume => volume with { LeaseRevokedAt = volume.LeaseRevokedAt is null ? now : null, Loss = null }));

    private static bool MustRevoke(VolumeGroup group, OwnedVolume volume, DateTimeOffset now)
    {
        if (BypassesStandbys(group.State, volume))
            return true;
        if (!volume.IsOnFailedDisk(group.State))
            return false;

        // The shim of such a node may have no leases, and would freeze nothing.
        if (group.State.Nodes[volume.Primary].Status.Stop?.FailoverSuspendedAt is not null || volume.LeaseWaiver is not null)
            return false;
        if (!volume.IsReplaceable)
            return Leaves(group, volume, now);

        // A volume without data begins again where the data of its group goes.
        return UnwrittenVolumeRules.HasFailedOver(group, volume)
            || group.Volumes.Any(other => other.Primary == volume.Primary && !other.IsReplaceable && Leaves(group, other, now));
    }

    /// <summary>A standby that takes over waits for the end of its own leases. Any other node cannot know of them.</summary>
    private static bool BypassesStandbys(ClusterState state, OwnedVolume volume)
    {
        if (volume.Reset is not { Origin.IsRequested: true, Node: { } successor } || volume.Standbys.Contains(successor))
            return false;
        var isSilent = successor != volume.Primary && state.Nodes.GetValueOrDefault(volume.Primary) is { Status.State: NodeState.Down };
        return isSilent && volume.Standbys.Count > 0;
    }

    /// <summary>A standby's copy shows that the primary's containers depend on a lease.</summary>
    private static bool Leaves(VolumeGroup group, OwnedVolume volume, DateTimeOffset now)
    {
        var state = group.State;
        if (volume.Reset is { } reset)
            return reset.Node != volume.Primary && volume.Standbys.Any(node => volume.CopyOn(node) is not null);
        if (!volume.Follows(state) || !group.IsAwaited)
            return false;
        var unit = FailoverRules.Unit(group, volume);
        return FailoverRules.Candidates(state, volume).Any(node => FailoverRules.FindBlocker(state, unit, node, now) is null);
    }
}
