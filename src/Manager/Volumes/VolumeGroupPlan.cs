using Orchestrator.Manager.Backups;
using Orchestrator.Manager.Moves;
using Orchestrator.Manager.Standbys;
using Orchestrator.Manager.Volumes.State;

namespace Orchestrator.Manager.Volumes;

/// <summary>
/// Plans the next step of the volumes that have to be on one node. A step changes their records, so they are planned again, until they need
/// nothing more. src/Manager/Volumes/README.md has the protocol.
/// </summary>
internal static class VolumeGroupPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => VolumeRecordPlan.Plan(group, now)
        .OrElse(() => DownloadPlan.Plan(group, now))
        .OrElse(() => StandbyFitPlan.Plan(group))
        .OrElse(() => LeasePlan.Plan(group, now))
        .OrElse(() => LeaseWaiverPlan.Plan(group, now))
        .OrElse(() => RevocationPlan.Plan(group, now))
        .OrElse(() => FailoverPlan.Plan(group, now))
        .OrElse(() => UnwrittenVolumePlan.Plan(group, now))
        .OrElse(() => PlaceForUpdates(group, now))
        .OrElse(() => StandbyPlan.Plan(group, now));

    /// <summary>The data stays with a restarted former version only until a node can take the update.</summary>
    private static VolumeDecision PlaceForUpdates(VolumeGroup group, DateTimeOffset now)
    {
        if (group.Updated is not { } updated)
            return Place(group, now);
        var hasNode = new NodeChoice(updated.Writers).FindTarget([]) is not null;
        return Place(hasNode ? updated : group, now).OrElse(() => VolumeDecision.WaitFor(VolumeWaits.Capacity));
    }

    /// <summary>Readers move with the data. If no node can take them too, the data goes where its writers can run, and they wait.</summary>
    private static VolumeDecision Place(VolumeGroup group, DateTimeOffset now)
    {
        // Writers without a task begin no move away from the readers. But a move or a reset that is open has to end.
        var isOpen = group.Volumes.Any(volume => volume is { Move: not null } or { Reset: not null });
        if (group.Writers == group || (group.Writers.Live.Count == 0 && !isOpen))
            return ResetOrMove(group, now);
        var choice = new NodeChoice(group);
        var stays = group.Volumes.All(volume => choice.NeedsNoMove(volume.Primary));
        return ResetOrMove(stays || choice.FindTarget([]) is not null ? group : group.Writers, now)
            .OrElse(() => VolumeDecision.WaitFor(stays && !choice.HasUnplaced ? VolumeWaits.None : VolumeWaits.Capacity));
    }

    private static VolumeDecision ResetOrMove(VolumeGroup group, DateTimeOffset now) =>
        ResetPlan.Plan(group, now).OrElse(() => MovePlan.Plan(group, now));
}
