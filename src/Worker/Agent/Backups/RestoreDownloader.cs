using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Worker.Agent.Backups;

/// <summary>A snapshot whose files are complete and durable in the volume's download folder.</summary>
/// <param name="Key">See <see cref="RestoreDownloader.KeyOf"/>.</param>
internal sealed record CompletedDownload(string Key, DateTimeOffset SnapshotTime);

/// <summary>
/// Downloads the snapshot of a restore beside the volume, whose tasks may still run. It deletes a download that no record wants any more.
/// </summary>
internal sealed class RestoreDownloader(VolumeContext volume)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromSeconds(30) };

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly VolumeServices services = volume.Services;
    private volatile Failure? failure;
    private volatile Running? running;

    /// <summary>Held while restic writes into the volume's folder.</summary>
    internal AsyncLock Lock { get; } = new();

    /// <summary>
    /// Names the download that the record wants of this node; null: none. Without a <see cref="VolumeRestore"/>, the epoch names it.
    /// </summary>
    internal static string? KeyOf(VolumeRole? role)
    {
        var awaitsData = role is { IsPrimary: true, Record: { Origin.Kind: VolumeOriginKind.Restore, IsActive: false } };
        return role?.Record.Restore is not { Error: null } restore ? (awaitsData ? $"{role!.Record.Id}/{role.Record.Epoch}" : null)
            : restore.Node == role.Node || (awaitsData && role.Record.Reset is null) ? restore.Id
            : null;
    }

    /// <summary>The reason why the last attempt at the record's download has failed.</summary>
    internal string? ErrorOf(VolumeRole? role) => failure is { } known && known.Key == KeyOf(role) ? known.Message : null;

    /// <summary>Null unless the record's download runs.</summary>
    internal DownloadProgress? ProgressOf(VolumeRole? role) => running is { } known && known.Key == KeyOf(role) ? known.Progress : null;

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var key = KeyOf(volume.Newest);
            await volume.Changed.RunWhileAsync(
                () => KeyOf(volume.Newest) == key,
                ends => services.Work.UntilDoneAsync("restoring a volume", () => KeepAsync(key, ends), ends), stop);
        }
    }

    /// <summary>
    /// Runs until it is cancelled. The volume's loop clears <see cref="VolumeState.Download"/> if the files have vanished.
    /// </summary>
    private async Task KeepAsync(string? key, CancellationToken stop)
    {
        if (volume.State.Current.Download?.Key is var done && (done is null ? volume.Folder.HasDownload : done != key))
        {
            using var held = await Lock.AcquireAsync(stop);
            volume.State.Update(state => state with { Download = null });
            await volume.Folder.DeleteDownloadAsync();
        }

        for (var attempt = 1; ; attempt++)
        {
            var role = await volume.Changed.UntilAsync(() => key is not null && IsDue(volume.Stored) ? volume.Stored : null, stop);
            if (await TryDownloadAsync(role, key!, stop))
                continue;

            // While the tasks run, the leader ends the restore. Else the node goes on trying.
            await volume.Changed.UntilAsync(
                () => false, role.Record.Restore is { IsDownloading: true } ? null : Retry.Delay(attempt, 0), services.Time, stop);
        }
    }

    /// <summary>A record from the disk has no secrets. Data that was in place and has vanished needs an operator.</summary>
    private bool IsDue(VolumeRole? role) => role is not null && ReferenceEquals(role, volume.Newest) && services.Reporter.HasSession
        && volume.State.Current is { Download: null } state
        && (role.Record.Restore is { Error: null } || state.ActiveEpoch != role.Record.Epoch);

    private async Task<bool> TryDownloadAsync(VolumeRole role, string key, CancellationToken stop)
    {
        using var held = await Lock.AcquireAsync(stop);
        try
        {
            var (record, restore) = (role.Record, role.Record.Restore is { Error: null } own ? own : null);
            using var restic = new ResticClient(services.Restic, AccessOf(role, restore));
            var reader = new BackupReader(restic, restore?.SourceVolume ?? record.Name) { Spare = volume.Folder.Spare };
            var snapshot = await ReportUntilAsync(DownloadAsync(reader, record, restore, stop), key, restic, reader, stop);
            volume.State.Update(state => state with { Download = new(key, snapshot.Time) });
            failure = null;
        }
        catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
        {
            services.Work.ReportFailure($"restoring volume {volume.Name}", e);
            failure = new(key, role.Record.IsBeingFilled && e is ResticException ? DescribeFill(role.Record) : e.Message);
        }

        volume.Wake();
        return failure is null;
    }

    private async Task<BackupSnapshot> DownloadAsync(
        BackupReader reader, OwnedVolume record, VolumeRestore? restore, CancellationToken stop)
    {
        var lineage = BackupLineage.From(record.Id, record.Status.Backup);
        var (snapshot, _) = await reader.ChooseAsync(restore?.Snapshot ?? record.Origin.Snapshot, lineage, stop);
        if (SnapshotChoice.RefuseDump(snapshot, record.Name, record.IsUsed) is { } refusal)
            throw new ResticException(refusal);
        await volume.Folder.DownloadAsync(folder => reader.RestoreAsync(snapshot, folder, stop));
        return snapshot;
    }

    /// <summary>Publishes the progress until the download has ended.</summary>
    private async Task<BackupSnapshot> ReportUntilAsync(
        Task<BackupSnapshot> download, string key, ResticClient restic, BackupReader reader, CancellationToken stop)
    {
        var meter = new DownloadMeter();
        while (await Task.WhenAny(download, Task.Delay(ProgressInterval, services.Time, stop)) != download && !stop.IsCancellationRequested)
        {
            if (!meter.Add(restic.Usage, reader.TotalBytes) && running is not null)
                continue;
            running = new(key, meter.Progress);
            volume.Wake();
        }

        running = null;
        return await download;
    }

    /// <summary>restic's errors name the repository, and the deployers of the new volume read this text.</summary>
    private static string DescribeFill(OwnedVolume record) =>
        $"the backup of {record.Origin.FilledFrom} cannot be restored, and the log of the node's daemon has the reason. "
        + "A deploy with --data-from tries the latest backup";

    private static BackupAccess AccessOf(VolumeRole role, VolumeRestore? restore)
    {
        var given = role.Assignment;
        return restore is not null ? BackupSecrets.Open(restore.From, given.RestoreAccess?.Password, given.RestoreAccess?.Env)
            : given.Volume.Policy.Backup is { } policy ? BackupSecrets.Open(policy, given.BackupPassword?.Data, given.BackupEnv?.Data)
            : throw new ResticException("it has no backup settings: name a repository with --from");
    }

    private sealed record Failure(string Key, string Message);

    private sealed record Running(string Key, DownloadProgress Progress);
}
