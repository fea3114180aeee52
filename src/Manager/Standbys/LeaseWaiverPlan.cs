using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.Standbys;

/// <summary>
/// Lets a volume with a manual failover run without a lease, where the loss of one other node would freeze it. Everywhere else it keeps
/// its lease, which makes a promotion safe while the primary is cut off.
/// </summary>
internal static class LeaseWaiverPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => VolumeDecision.Edit(group.Volumes
        .Where(volume => Next(group.State, volume, now) != volume.LeaseWaiver)
        .Select(volume => volume with { LeaseWaiver = Next(group.State, volume, now) }));

    private static LeaseWaiver? Next(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        // A new standby gets its first copy only from a primary that has read the record.
        if (volume.Standbys.Count == 0)
            return null;
        if (FailoverPolicy.IsManual(volume.Options) && volume.LeaseRevokedAt is null
            && FreezeRules.FindVitalStandby(state, volume) is not null)
            return new();
        return volume.LeaseWaiver switch
        {
            { EndedAt: null } => new() { EndedAt = now },
            { EndedAt: var ended } when volume.Status.LeasedAfter != ended => volume.LeaseWaiver,
            _ => null,
        };
    }
}
