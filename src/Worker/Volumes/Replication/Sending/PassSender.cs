using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>Sends the passes of one copy. Each is the difference from the tree that the one before has left.</summary>
/// <param name="basis">The received copy's manifest, which this object takes over.</param>
internal sealed class PassSender(
    SourceVolume volume, ManifestFolder manifests, TreeManifest basis, ChunkWriter output, CancellationToken cancel) : IDisposable
{
    private const int MaxFreezes = 3;

    /// <summary>Passes before a freeze go on while they send more than this, and each sends clearly less than the one before.</summary>
    private const long SmallPassBytes = 64 << 20;

    private readonly CopyWrites? writes = volume.Writes is null ? null : new(volume.Writes, manifests.Key);
    private TreeManifest manifest = basis;
    private bool spansDevices, isLargeTree;

    /// <summary>Gets the bytes that a pass has compared so far, outside of freezes.</summary>
    internal Action<long>? Progress { get; init; }

    /// <summary>
    /// Blocks until the receiver has finished a pass. It reads nothing while it syncs, and TCP_USER_TIMEOUT ends a connection whose data
    /// has to wait that long.
    /// </summary>
    internal required Action AwaitReceiver { get; init; }

    internal required CopyRequest Request { get; init; }

    internal UInt128 Digest => manifest.Digest;

    /// <summary>The volume's size in the last pass.</summary>
    internal long Bytes { get; private set; }

    internal TimeSpan Frozen { get; private set; }

    /// <summary>Sends the passes for a kind of copy, and returns the copy's instant.</summary>
    /// <param name="isRecent">The received copy is complete and its stamps are known, so few files are expected to need reading.</param>
    internal DateTimeOffset Send(CopyKind kind, bool isRecent)
    {
        var instant = Request.StoppedAt ?? volume.Time.GetUtcNow();
        if (kind == CopyKind.Final || Request.IsLast)
            SendStill();
        else if (kind == CopyKind.Snapshot)
            instant = SendSnapshot(isRecent);
        else
            SendLive(ScanMode.Live);
        Request.BeforeCommit?.Invoke(cancel).GetAwaiter().GetResult();
        EndPass(instant);
        return instant;
    }

    /// <summary>Call it when the received copy has the copy. The next one starts from its last pass.</summary>
    internal void Commit()
    {
        manifests.Retain(Digest);
        writes?.Commit();
    }

    public void Dispose()
    {
        writes?.Dispose();
        manifest.Dispose();
    }

    private DateTimeOffset SendSnapshot(bool isRecent)
    {
        for (var attempt = 1; ; attempt++)
        {
            volume.Freeze.EnsureAllowed();
            var isUsual = isRecent && attempt == 1 && volume.HasHashedInTime && !volume.Freeze.HasOverrun && writes?.HasLog != true;
            var isShort = isUsual && volume.Freeze.WasShort;
            var isUnprepared = isUsual && !volume.CanClone && !volume.History.NeedsPass;
            if (!isUnprepared)
                CatchUp(isRecent && volume.CanClone ? ScanMode.BeforeClone : isShort ? ScanMode.BeforeFreeze : ScanMode.Live);
            Request.AfterPasses?.Invoke(cancel).GetAwaiter().GetResult();
            var position = output.Position;
            try
            {
                if (isUnprepared)
                    return SendSpooled(volume.History.UnpreparedLimit, volume.Limits.MaxUnpreparedBytes);
                if (writes?.HasLog == true && attempt < MaxFreezes)
                    return SendTracked(writes);
                return !volume.CanClone ? SendSpooled(isShort ? volume.Limits.ShortFreeze : volume.Limits.MaxFreeze, long.MaxValue)
                    : !spansDevices && SubvolumeSnapshot.IsPossible(volume) ? SendSnapshot()
                    : SendCloned();
            }
            catch (ReplicationException e) when (e.IsWorthRetrying && attempt < MaxFreezes && output.Position == position)
            {
                // Nothing of the pass was sent. The last attempt throws its reason.
            }
        }
    }

    private void CatchUp(ScanMode mode)
    {
        for (var before = long.MaxValue; ;)
        {
            var start = output.Position;
            SendLive(mode);
            EndPass(null);
            AwaitReceiver();
            var sent = output.Position - start;
            if (sent <= SmallPassBytes || sent > before / 4 * 3)
                return;
            before = sent;
        }
    }

    private void SendLive(ScanMode mode)
    {
        if (writes is null)
            SendScan(mode, null);
        else
            writes.RunPass(Request, volume.Limits.CheckInterval, logs => SendScan(mode, logs));
    }

    private void SendStill()
    {
        using var logs = writes?.Consult();
        SendScan(ScanMode.Still, logs);
    }

    private void SendScan(ScanMode mode, ScanWrites? logs)
    {
        using var scanner = volume.Scanner(mode, logs);
        SendDiff(diff => diff.Run(scanner, cancel));
        (spansDevices, isLargeTree) = (scanner.SpansDevices, scanner.Entries >= volume.Limits.LargeTreeEntries);
    }

    private DateTimeOffset SendTracked(CopyWrites logs)
    {
        volume.HasHashedInTime = false;
        if (logs.FindLog() is null)
            throw new ReplicationException($"some writes to {volume.Data} were not tracked; copy again") { IsWorthRetrying = true };
        if (volume.Freeze.HasOverrun)
            FreezeTrial.Read(volume, manifest, logs, cancel);
        using var scan = new TrackedScan(volume, manifest, logs);
        if (!isLargeTree) // there a round takes as long as the pass before it
            scan.Prepare(cancel);
        var instant = Freeze(scan.Record, volume.Limits.MaxFreeze);
        SendDiff(diff => diff.Run(scan.Read(), cancel));
        return instant;
    }

    private DateTimeOffset SendSnapshot()
    {
        using var snapshot = new SubvolumeSnapshot(volume, manifests.Key);
        var instant = Freeze(_ => snapshot.Take(), volume.Limits.MaxFreeze);
        SendDiff(diff => diff.Run(snapshot.Scan(manifest, cancel), cancel));
        return instant;
    }

    private DateTimeOffset SendCloned()
    {
        if (volume.Freeze.HasOverrun)
            FreezeTrial.Clone(volume, manifest, cancel);
        using var clones = new ClonedScan(volume);
        var instant = Freeze(
            stop =>
            {
                using var scanner = volume.Scanner(ScanMode.Still);
                clones.Record(scanner.Scan(manifest, stop));
            },
            volume.Limits.MaxFreeze);
        SendDiff(diff => diff.Run(clones.Read(), cancel));
        return instant;
    }

    /// <summary>
    /// Writes the pass to the local disk during the freeze, so that neither the network nor the rate limit prolongs that.
    /// </summary>
    private DateTimeOffset SendSpooled(TimeSpan limit, long maxReadBytes)
    {
        if (volume.Freeze.HasOverrun || (!volume.HasHashedInTime && Bytes > volume.Limits.MaxUntriedBytes))
            FreezeTrial.Read(volume, manifest, writes, cancel);
        volume.HasHashedInTime = false;
        var (created, maxBytes) = volume.CreateSpool();
        using var file = created;
        var spool = new ChunkWriter((bytes, offset) =>
            FileBlocks.Write(file, offset + bytes.Length <= maxBytes ? bytes.Span : throw volume.SpoolFull(maxBytes), offset));
        using var diff = new TreeDiff(manifest, manifests, new ChangeCodec(spool), volume.Work);
        TreeManifest? next = null;
        try
        {
            var instant = Freeze(
                stop =>
                {
                    using var logs = writes?.Consult();
                    using var scanner = volume.Scanner(ScanMode.Still, logs);
                    scanner.MaxReadBytes = maxReadBytes;
                    var began = volume.Time.GetTimestamp();
                    next = diff.Run(scanner, stop);
                    volume.History.Record(scanner, volume.Time.GetElapsedTime(began));
                },
                limit);
            volume.HasHashedInTime = true;
            spool.Flush();
            for (var input = ChunkReader.FromFile(file, "the spool of changed blocks"); input.Position < spool.Position;)
                output.Write(input.Take(spool.Position - input.Position));
            (manifest, next, Bytes) = (next!, manifest, diff.Bytes);
            return instant;
        }
        finally
        {
            next?.Dispose();
        }
    }

    private DateTimeOffset Freeze(Action<CancellationToken> work, TimeSpan limit) =>
        volume.Freeze.Run(work, limit, duration => Frozen += duration, Request.Freeze, cancel);

    private void SendDiff(Func<TreeDiff, TreeManifest> run)
    {
        using var diff = new TreeDiff(manifest, manifests, new ChangeCodec(output), volume.Scratch) { Progress = Progress };
        var next = run(diff);
        manifest.Dispose();
        (manifest, Bytes) = (next, diff.Bytes);
    }

    private void EndPass(DateTimeOffset? instant)
    {
        new ChangeCodec(output).EndPass();
        new PassTrailer(Digest, Bytes, instant, volume.Time.GetUtcNow()).Write(output);
        output.Flush();
    }
}
