using System.IO.Pipelines;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Receiving;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// The local received copy from which a volume without reflinks is backed up. A backup reads every file that has changed in full, so those
/// files are scrubbed before it. Calls do not overlap.
/// </summary>
internal sealed class BackupBase(SourceVolume volume, string folder)
{
    private static readonly TimeSpan FullScrubInterval = TimeSpan.FromDays(1);

    private long? scrubbedAt;
    private volatile bool hasReachedFloor;

    /// <summary>The data that gives way to the received copy.</summary>
    internal SpareSpace Spare { get; set; } = SpareSpace.None;

    private string Grave => folder + ".gone";

    private bool IsShortOfSpace => hasReachedFloor || !DiskFloor.Fits(FileSystemUsage.Read(volume.Work));

    /// <summary>
    /// Brings the received copy to a new instant, and returns that. A received copy that does not fit on the disk is deleted.
    /// </summary>
    internal async Task<(DateTimeOffset SnapshotTime, bool IsRepaired)> UpdateAsync(SharedFreeze? shared, CancellationToken cancel)
    {
        var received = await BlockingWork.Start(() => Open(cancel), cancel);
        try
        {
            return await UpdateAsync(received, shared, cancel);
        }
        catch (IOException failure) when (!cancel.IsCancellationRequested && IsShortOfSpace)
        {
            await BlockingWork.Start(Delete, CancellationToken.None);
            throw NoSpace($"the disk of {volume.Work} filled up while that copy was written, so it was deleted", failure);
        }
    }

    /// <summary>One rename ends the received copy, because a part of it could pass for all of it after a crash. It blocks.</summary>
    internal void Delete()
    {
        DeleteGrave();
        if (!Directory.Exists(folder))
            return;
        FileOps.Rename(folder, Grave);
        FileOps.SyncDirectory(volume.Work);
        DeleteGrave();
    }

    /// <summary>The hashes that were taken from the volume at this instant; null if the received copy has another one.</summary>
    internal VolumeChecksums? OpenChecksums(DateTimeOffset instant) =>
        Directory.Exists(folder) && ReceivedCopy.Open(folder).Folder is { Record: { Digest: { } digest } record } received
        && record.Mark?.SnapshotTime == instant && received.Manifests.Find(digest) is { } manifest
            ? new(manifest, record.Key)
            : null;

    private static ReplicationException NoSpace(string reason, Exception? inner = null) => new(
        $"a backup without reflinks needs a second copy of the volume, and {reason}: free some space there, move the volume to a larger "
        + "disk, back it up with \"dump\", or put the data root on xfs or btrfs", inner);

    /// <summary>Refuses a new received copy that cannot fit, before it is written.</summary>
    private ReceivedCopy Open(CancellationToken cancel)
    {
        DeleteGrave();
        if (!Directory.Exists(Path.Combine(folder, "data")))
        {
            var (bytes, inodes) = TreeWalker.Measure(volume.Data, volume.Work, cancel);
            var disk = new SpaceGuard(volume.Work) { Spare = Spare }.Free(bytes, inodes);
            if (!DiskFloor.Fits(disk, bytes))
            {
                throw NoSpace($"the disk of {volume.Work} has {SpaceGuard.Describe(Math.Max(0, DiskFloor.BytesAbove(disk)))} free "
                    + $"for its {SpaceGuard.Describe(bytes)}");
            }

            if (!DiskFloor.Fits(disk, bytes, inodes))
                throw NoSpace($"the disk of {volume.Work} has no inodes for its {inodes} files");
        }

        var received = ReceivedCopy.Open(folder);
        hasReachedFloor = false;
        received.Folder.Spare = Spare with { Free = Free };
        return received;
    }

    private void Free(long bytes, long inodes)
    {
        Spare.Free(bytes, inodes);
        hasReachedFloor = !DiskFloor.Fits(FileSystemUsage.Read(volume.Work), bytes, inodes);
    }

    private void DeleteGrave()
    {
        if (Directory.Exists(Grave))
            FileTree.Delete(Grave);
    }

    /// <summary>Damage costs a second instant.</summary>
    private async Task<(DateTimeOffset SnapshotTime, bool IsRepaired)> UpdateAsync(
        ReceivedCopy received, SharedFreeze? shared, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var began = TimeProvider.System.GetUtcNow() - volume.Limits.Settling; // the clock of ctimes
            var copy = await CopyAsync(received, shared, cancel);
            if (await BlockingWork.Start(() => FindDamage(received, began, cancel), cancel) is not { } damage)
                return (copy.Mark.SnapshotTime, copy.IsRepaired);
            if (attempt > 1)
                throw new ReplicationException($"the disk of {folder} does not keep {damage} as it was written: check that disk");
        }
    }

    private string? FindDamage(ReceivedCopy received, DateTimeOffset changedSince, CancellationToken cancel)
    {
        var isFull = scrubbedAt is not { } last || volume.Time.GetElapsedTime(last) >= FullScrubInterval;
        var since = isFull ? long.MinValue : (changedSince - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var (known, began) = (scrubbedAt, volume.Time.GetTimestamp());
        scrubbedAt = null; // a scrub that does not end leaves changed files unread
        new CopyScrub(received.Folder) { ChangedSince = since }.Run(_ => false, cancel);
        if (received.IsDamaged)
            return received.Folder.Record.Damage;
        scrubbedAt = isFull ? began : known;
        return null;
    }

    private async Task<CopyResult> CopyAsync(ReceivedCopy received, SharedFreeze? shared, CancellationToken cancel)
    {
        var options = new PipeOptions(
            pauseWriterThreshold: 1 << 20, resumeWriterThreshold: 1 << 19, minimumSegmentSize: 1 << 16, useSynchronizationContext: false);
        var (forth, back) = (new Pipe(options), new Pipe(options));
        var receiving = ReceiveAsync();
        try
        {
            var streams = (back.Reader.AsStream(), forth.Writer.AsStream());
            var request = new CopyRequest("snapshot", 0, 0, CopyKind.Snapshot) { Freeze = shared };
            return await BlockingWork.Start(() => SendSession.Run(volume, streams, request, null, cancel), cancel);
        }
        finally
        {
            // The receiver's failure is also the sender's.
            await forth.Writer.CompleteAsync();
            await receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task ReceiveAsync()
        {
            try
            {
                var channel = new CopyChannel(forth.Reader.AsStream(), back.Writer.AsStream(), null, cancel);
                await received.ReceiveAsync(channel, _ => true, keepsSnapshot: false, cancel);
            }
            finally
            {
                await back.Writer.CompleteAsync();
            }
        }
    }
}
