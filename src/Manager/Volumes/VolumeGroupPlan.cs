using Orchestrator.Manager.State.Rules;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Plans the next step of the volumes that have to be on one node. A step changes their records, so they are planned again, until they need
/// nothing more. docs/design/volumes.md has the protocol.
/// </summary>
internal static class VolumeGroupPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => VolumeRecordPlan.Plan(group, now)
        .OrElse(() => FailoverPlan.Plan(group, now))
        .OrElse(() => ResetPlan.Plan(group, now))
        .OrElse(() => MovePlan.Plan(group, now))
        .OrElse(() => StandbyPlan.Plan(group, now));
}
