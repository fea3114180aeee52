using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Takes from a node's report what its role in the present epoch covers. The dispatcher and Apply follow the same rule.</summary>
internal static class VolumeReports
{
    private const int MaxTextLength = 2000;
    private const int MaxCopiesOfNode = 100;

    /// <summary>The record that the report is about; null if that has ended or has another epoch by now.</summary>
    internal static OwnedVolume? FindRecord(ClusterState state, VolumeReport report) =>
        state.Volumes.GetValueOrDefault(report.Name) is { } volume && volume.Id == report.Id && volume.Epoch == report.Epoch
            ? volume : null;

    /// <returns>The record after the report; null if it ends.</returns>
    internal static OwnedVolume? Merge(ClusterState state, OwnedVolume volume, NodeId node, VolumeReport report)
    {
        if (report.FormerCopies is { } kept && volume.Nodes.Contains(node))
            volume = volume with { FormerCopies = MergeCopies(volume, node, kept) };
        if (volume.Restore is { IsDownloading: true } restore && restore.Node == node && report.Restore?.Id == restore.Id)
            volume = volume with { Restore = restore with { IsDownloaded = report.Restore.IsDownloaded, Error = report.Restore.Error } };
        if (report.HasEqualCopy && volume.Origin.From == node)
            volume = volume with { Origin = volume.Origin with { LostNothing = true } };
        if (report.LateWrites is { } late && volume.Origin.From == node)
            volume = volume with { Origin = volume.Origin with { LateWrites = late } };
        if (node == (volume.Restore is { Error: null, Node: { } downloader } ? downloader : volume.Primary))
            volume = volume with { Status = volume.Status with { Download = report.Download } };
        if (report.StoppedNodes is { } stopped)
            volume = volume.WithKnownStops(node, stopped);
        if (node != volume.Primary)
            return volume;
        if (report.Status is { } status)
            volume = volume with { Status = MergeStatus(volume, status) };
        if (!report.IsRemoved || volume.Reset is not null)
            return volume;
        return volume.Share is not null || volume.Tasks(state).Any(task => task.IsLive) ? VolumeEdits.Abandon(state, volume) : null;
    }

    /// <summary>Cuts the report's texts and lists, so that a node cannot fill the log.</summary>
    internal static VolumeReport Limit(OwnedVolume volume, VolumeReport report) => report with
    {
        FormerCopies = report.FormerCopies?.Take(MaxCopiesOfNode).Select(copy => copy with { KeptAs = Cut(copy.KeptAs) }).ToList(),
        StoppedNodes = report.StoppedNodes?.Intersect(volume.Nodes).ToList(),
        Restore = volume.Restore is { } restore && report.Restore?.Id == restore.Id
            ? restore with { IsDownloaded = report.Restore.IsDownloaded, Error = Cut(report.Restore.Error) }
            : null,
        Status = report.Status is not { } status ? null : status with
        {
            Error = Cut(status.Error), Damage = Cut(status.Damage), Fingerprint = Cut(status.Fingerprint),
            Files = Cut(status.Files), DatabaseFile = Cut(status.DatabaseFile), ServerError = Cut(status.ServerError),
            Move = status.Move is { } move ? move with { Error = Cut(move.Error) } : null,
            Backup = Cut(status.Backup), Verification = Cut(status.Verification),
            Standbys =
            [
                .. status.Standbys.Where(standby => volume.Standbys.Contains(standby.Node)).DistinctBy(standby => standby.Node)
                    .Select(standby => standby with { Error = Cut(standby.Error) }),
            ],
        },
    };

    private static VolumeFilesStatus? Cut(VolumeFilesStatus? status) => status is null ? null : status with
    {
        Image = Cut(status.Image),
        Error = Cut(status.Error),
        Conflicts = [.. status.Conflicts.Take(VolumeFilesStatus.MaxNames).Select(Cut).OfType<string>()],
    };

    private static BackupStatus? Cut(BackupStatus? status) => status is null ? null : status with
    {
        Error = Cut(status.Error), Snapshot = Cut(status.Snapshot), Repository = Cut(status.Repository), Node = Cut(status.Node),
        MissingSnapshot = Cut(status.MissingSnapshot), Waiting = Cut(status.Waiting), RetentionError = Cut(status.RetentionError),
        RepositoryError = Cut(status.RepositoryError), TakenSet = Cut(status.TakenSet),
    };

    private static string? Cut(string? text) => text is not { Length: > MaxTextLength } ? text
        : text[..(char.IsLowSurrogate(text[MaxTextLength]) ? MaxTextLength - 1 : MaxTextLength)] + "…";

    /// <summary>A primary that is new, or was restarted, knows less of the standbys and backups than the record does.</summary>
    private static VolumeStatus MergeStatus(OwnedVolume volume, VolumeStatus reported) => reported with
    {
        ActiveEpoch = Math.Min(reported.ActiveEpoch, volume.Epoch),
        DataFrom = reported.DataFrom ?? volume.Status.DataFrom,
        SizeBytes = reported.SizeBytes ?? volume.Status.SizeBytes,
        Move = reported.Move?.Number == volume.Move?.Number ? reported.Move : volume.Progress,
        Download = volume.Status.Download,
        Backup = reported.Backup ?? volume.Status.Backup,
        Verification = reported.Verification ?? volume.Status.Verification,
        Repair = reported.Repair ?? volume.Status.Repair,
        IsWritten = volume.Status.IsWritten == true ? true : reported.IsWritten ?? volume.Status.IsWritten,
        Files = reported.Files ?? volume.Status.Files,
        Standbys = [.. volume.Standbys.Select(node => MergeStandby(volume, node, reported)).OfType<StandbyStatus>()],
    };

    /// <summary>
    /// Only an active primary makes copies, and one that has gone back names those that it has found. The record knows which ones of older
    /// epochs still belong to the volume's history.
    /// </summary>
    private static StandbyStatus? MergeStandby(OwnedVolume volume, NodeId node, VolumeStatus reported)
    {
        var stored = volume.Status.Standbys.FirstOrDefault(standby => standby.Node == node);
        if (reported.Standbys.FirstOrDefault(standby => standby.Node == node) is not { } status)
            return stored;
        var knowsCopies = reported.ActiveEpoch == volume.Epoch || reported.WentBack;
        var isOfEpoch = knowsCopies && (status.Epoch == 0 || status.Epoch == volume.Epoch);
        var merged = isOfEpoch ? status : (stored ?? new() { Node = node }) with { Error = status.Error };

        // A disk that is full only now and then must not end each replacement before that has its copy.
        return merged with { Needs = status.Needs ?? (volume.HasExtraStandby ? stored?.Needs : null) };
    }

    /// <summary>The order of the stored list is kept, and so is a kind by which the leader has saved a copy from its deletion.</summary>
    private static List<FormerCopy> MergeCopies(OwnedVolume volume, NodeId node, IReadOnlyList<FormerCopy> reported)
    {
        var kept = reported.Where(copy => copy.Node == node && copy.KeptAs is not null && !volume.IsLeftInPlace(copy)).ToList();
        var merged = new List<FormerCopy>();
        foreach (var stored in volume.FormerCopies)
        {
            if (stored.Node != node || volume.IsLeftInPlace(stored))
            {
                merged.Add(stored);
            }
            else if (kept.Find(copy => stored.KeptAs is null ? copy.Epoch == stored.Epoch : copy.KeptAs == stored.KeptAs) is { } copy)
            {
                var kind = stored.Kind == FormerCopyKind.Diverged ? stored.Kind : copy.Kind;
                merged.Add(copy with { Kind = kind, LastTaskStart = stored.LastTaskStart });
                kept.Remove(copy);
            }
        }

        return [.. merged, .. kept];
    }
}
