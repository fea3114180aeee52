using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>Makes a node's report on a volume.</summary>
internal static class VolumeReportPlan
{
    /// <summary>Null: the node has nothing to report.</summary>
    /// <param name="step">The plan's step for these facts, with the error if it has failed.</param>
    /// <param name="observed">The results of the primary's jobs. The record fills in those of an earlier daemon.</param>
    internal static VolumeReport? Build(VolumeFacts facts, VolumeStep step, VolumeStatus? observed)
    {
        if (facts.Role is not { Record: var record } role)
            return null;
        var report = new VolumeReport
        {
            Name = record.Name, Id = record.Id, Epoch = record.Epoch, IsRemoved = facts.IsRemoved,
            Status = role.IsPrimary && !facts.IsRemoved ? Status(facts, record, step.Error, observed ?? new()) : null,
            FormerCopies = step.Action == VolumeStepKind.None ? ChangedCopies(facts, role) : null,
            StoppedNodes = ChangedStops(facts, role),
            HasEqualCopy = !record.Origin.LostNothing && FormerCopyPlan.FindFailedOver(role, facts.Kept)?.Volume.Kept!.IsEqual == true,
            Restore = record.Restore is { IsDownloading: true } restore && (facts.IsDownloaded || facts.DownloadError is not null)
                ? restore with { IsDownloaded = facts.IsDownloaded, Error = facts.DownloadError }
                : null,
            Download = facts.Download, LateWrites = FormerCopyPlan.FindLateWrites(role, facts.Kept),
        };
        var isEmpty = report is { Status: null, FormerCopies: null, Restore: null, Download: null, StoppedNodes: null }
            and { IsRemoved: false, HasEqualCopy: false, LateWrites: null };
        return isEmpty ? null : report;
    }

    /// <summary>The part of a report that the leader or an operator waits for.</summary>
    internal static VolumeReport WithoutFigures(VolumeReport report) => report with
    {
        Download = null,
        Status = report.Status is not { } status ? null : status with
        {
            SizeBytes = null,
            Move = status.Move is { } move ? move with { CopiedBytes = 0, TotalBytes = 0 } : null,
            Standbys = [.. status.Standbys.Select(standby => standby with { Sequence = 0, SnapshotTime = null })],
        },
    };

    private static VolumeStatus? Status(VolumeFacts facts, OwnedVolume record, string? error, VolumeStatus observed)
    {
        var known = record.Status with { WentBack = facts.WentBack, Download = null, OvergrownAt = observed.OvergrownAt };
        if (facts.WentBack)
        {
            // The record's copies come first. They are of one instant in a group, whose other volumes may not have been refused.
            var standbys = known.Standbys.Where(copy => copy.Epoch > 0).Concat(facts.NewerCopies).DistinctBy(copy => copy.Node);
            return known with { ActiveEpoch = 0, Move = null, Error = error, Standbys = [.. standbys] };
        }

        if (!facts.IsActive)
            return error is null ? null : known with { ActiveEpoch = facts.IsMissing ? 0 : known.ActiveEpoch, Move = null, Error = error };
        var owner = facts.Local!.Volume.Owner!;
        return known with
        {
            ActiveEpoch = record.Epoch, BeganEmpty = owner.BeganEmpty, DataFrom = owner.UnchangedUntil ?? owner.DataFrom,
            TakenOverAt = owner.TakenOverAt, Damage = owner.Damage, Fingerprint = owner.Fingerprint, Error = error,
            SizeBytes = observed.SizeBytes ?? (facts.Local.IsEmpty ? 0 : known.SizeBytes),
            Move = observed.Move?.Number == record.Move?.Number ? observed.Move : null,
            Standbys =
            [
                .. from node in record.Standbys
                   let last = known.Standbys.FirstOrDefault(s => s.Node == node)
                   let standby = Standby(observed.Standbys.FirstOrDefault(s => s.Node == node), WithoutFork(facts, last))
                   where standby is not null
                   select standby,
            ],
            Backup = observed.Backup ?? known.Backup, Verification = observed.Verification ?? known.Verification,
            Repair = observed.Repair,
            IsWritten = observed.IsWritten, HasDatabase = observed.HasDatabase,
            IsServerStopped = observed.IsServerStopped, DatabaseFile = observed.DatabaseFile,
            IsServerStarting = record.Share is not null && observed.IsServerStarting,
            ServerError = record.Share is null ? null : observed.ServerError,
            Files = observed.Files,
            LeasedAfter = facts is { IsStored: true, HoldsLease: true } ? record.LeaseWaiver?.EndedAt : null,
        };
    }

    /// <summary>A copy that this data has not sent may be of another history.</summary>
    private static StandbyStatus? WithoutFork(VolumeFacts facts, StandbyStatus? known) =>
        known is not null && AncestryPlan.IsUnsent(known, facts.Local!.Volume.Owner!, facts.State) ? new() { Node = known.Node } : known;

    /// <summary>A standby keeps its last instant when the next copy fails.</summary>
    private static StandbyStatus? Standby(StandbyStatus? observed, StandbyStatus? known) =>
        observed is { Epoch: 0 } && known is not null ? known with { Error = observed.Error, Needs = observed.Needs } : observed ?? known;

    /// <summary>The node's own stop is reported by its next session, so the record's change tells the primary that it is back.</summary>
    private static IReadOnlyList<NodeId>? ChangedStops(VolumeFacts facts, VolumeRole role) =>
        facts.IsStopping || ReferenceEquals(role.Record.WithKnownStops(role.Node, facts.State.StoppedNodes), role.Record)
            ? null
            : facts.State.StoppedNodes;

    private static List<FormerCopy>? ChangedCopies(VolumeFacts facts, VolumeRole role)
    {
        List<FormerCopy> kept =
        [
            .. from view in facts.Kept
               let copy = view.Volume.Kept!
               where copy.Id == role.Record.Id
               select new FormerCopy { Node = role.Node, Epoch = copy.Epoch, Kind = copy.Kind, KeptAs = view.Volume.Name },
        ];
        return kept.ToHashSet().SetEquals(role.FormerCopies.Select(copy => copy with { LastTaskStart = null })) ? null : kept;
    }
}
