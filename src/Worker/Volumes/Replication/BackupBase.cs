using System.IO.Pipelines;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Receiving;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// The local replica from which a volume without reflinks is backed up. A backup reads every file that has changed in full, so those files
/// are scrubbed before it. Calls do not overlap.
/// </summary>
internal sealed class BackupBase(SourceVolume volume, string folder)
{
    private static readonly TimeSpan FullScrubInterval = TimeSpan.FromDays(1);

    private long? scrubbedAt;

    /// <summary>Brings the replica to a new instant, and returns that. Damage costs a second one.</summary>
    internal async Task<(DateTimeOffset SnapshotTime, bool IsRepaired)> UpdateAsync(SharedFreeze? shared, CancellationToken cancel)
    {
        var replica = await BlockingWork.Start(() => Replica.Open(folder), cancel);
        for (var attempt = 1; ; attempt++)
        {
            var began = TimeProvider.System.GetUtcNow() - volume.Limits.Settling; // the clock of ctimes
            var copy = await CopyAsync(replica, shared, cancel);
            if (await BlockingWork.Start(() => FindDamage(replica, began, cancel), cancel) is not { } damage)
                return (copy.Mark.SnapshotTime, copy.IsRepaired);
            if (attempt > 1)
                throw new ReplicationException($"the disk of {folder} does not keep {damage} as it was written: check that disk");
        }
    }

    /// <summary>The hashes that were taken from the volume at this instant; null if the replica has another one.</summary>
    internal VolumeChecksums? OpenChecksums(DateTimeOffset instant) =>
        Directory.Exists(folder) && Replica.Open(folder).Folder is { Record: { Digest: { } digest } record } replica
        && record.Mark?.SnapshotTime == instant && replica.Manifests.Find(digest) is { } manifest
            ? new(manifest, record.Key)
            : null;

    private string? FindDamage(Replica replica, DateTimeOffset changedSince, CancellationToken cancel)
    {
        var isFull = scrubbedAt is not { } last || volume.Time.GetElapsedTime(last) >= FullScrubInterval;
        var since = isFull ? long.MinValue : (changedSince - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var (known, began) = (scrubbedAt, volume.Time.GetTimestamp());
        scrubbedAt = null; // a scrub that does not end leaves changed files unread
        new ReplicaScrub(replica.Folder) { ChangedSince = since }.Run(_ => false, cancel);
        if (replica.IsDamaged)
            return replica.Folder.Record.Damage;
        scrubbedAt = isFull ? began : known;
        return null;
    }

    private async Task<CopyResult> CopyAsync(Replica replica, SharedFreeze? shared, CancellationToken cancel)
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
                await replica.ReceiveAsync(channel, _ => true, keepsSnapshot: false, cancel);
            }
            finally
            {
                await back.Writer.CompleteAsync();
            }
        }
    }
}
