using Orchestrator.Linux;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Proves a volume's backup: restores its newest snapshot into a scratch folder, compares it, and checks the repository.</summary>
/// <param name="restic">Has an empty cache, which could otherwise hide damage.</param>
internal sealed class BackupVerifier(ResticClient restic, BackupReader reader, BackupLineage own)
{
    /// <summary>Opens the volume's own checksums of an instant, if it still has them. Without them only restic's hashes count.</summary>
    internal Func<DateTimeOffset, CancellationToken, Task<VolumeChecksums?>>? OpenChecksums { get; init; }

    /// <param name="inScratch">Runs its argument with an empty folder on the volume's disk, and deletes that afterwards.</param>
    internal async Task<BackupResult> RunAsync(Func<Func<string, Task>, Task> inScratch, CancellationToken stop)
    {
        var (host, requestedAt) = (restic.Host, restic.Host.Time.GetTimestamp());
        using var turn = await host.Verifying.AcquireAsync(stop);
        var snapshot = await FindNewestAsync(stop);
        while (!await TryRestoreAsync(snapshot, inScratch, stop))
            snapshot = await FindNewestAsync(stop);
        await host.CheckOnceAsync(restic.Location, requestedAt, () => reader.CheckAsync(stop));
        return new(host.Time.GetUtcNow(), snapshot.ShortId);
    }

    private async Task<BackupSnapshot> FindNewestAsync(CancellationToken stop)
    {
        var all = await reader.ListAsync(stop) ?? throw new ResticException(BackupReader.DescribeMissing(restic.Location));
        var choice = SnapshotChoice.Make(all, SnapshotChoice.Latest, own);
        return own.FindNewest(all) ?? choice.Snapshot ?? throw new ResticException($"there is nothing to restore: {choice.Notice}");
    }

    /// <summary>False: the retention has removed the snapshot in the meantime.</summary>
    private async Task<bool> TryRestoreAsync(BackupSnapshot snapshot, Func<Func<string, Task>, Task> inScratch, CancellationToken stop)
    {
        try
        {
            using var checksums = OpenChecksums is null ? null : await OpenChecksums(snapshot.Time, stop);
            await inScratch(async folder =>
            {
                // restic compares each file with its hashes. The size was measured on the volume, so it also shows what restic left out.
                await reader.RestoreAsync(snapshot, folder, stop);
                var size = await Task.Run(() => TreeSize.Measure(folder, stop), stop);
                if (snapshot.SizeBytes > 0 && size != snapshot.SizeBytes)
                    throw new ResticException($"its files have {size} bytes, and the volume had {snapshot.SizeBytes}");
                if (checksums is not null && await checksums.FindDifferenceAsync(folder, stop) is { } path)
                {
                    throw new ResticException(
                        $"{ReplicationException.Printable(path)} is not as the volume had it. Check this node's disk, and make a new backup");
                }
            });
            return true;
        }
        catch (ResticException failure)
        {
            if (await reader.ListAsync(stop) is { } all && all.All(one => one.Id != snapshot.Id)
                && all.Any(one => one.Time > snapshot.Time))
                return false;
            throw new ResticException($"snapshot {snapshot.ShortId} cannot be restored: {failure.Message}", failure);
        }
    }
}
