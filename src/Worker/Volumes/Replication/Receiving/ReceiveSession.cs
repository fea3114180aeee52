using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// The receiver's side of one copy. It writes redo logs if the received copy holds an instant, and otherwise the data itself.
/// </summary>
internal sealed class ReceiveSession(CopyFolder folder, CopyChannel channel, Func<CopyMark, bool> admits, CancellationToken cancel)
    : IDisposable
{
    /// <summary>A copy before a move, after so long without one, first has every block of the received copy read.</summary>
    private static readonly TimeSpan ScrubInterval = TimeSpan.FromHours(1);

    private readonly SpaceGuard space = new(folder.Root) { Spare = folder.Spare };
    private TreeManifest? manifest;
    private bool isLogged, isBeforeMove;
    private int passes;
    private long loggedBytes, loggedInodes;

    /// <summary>False if the copy's previous snapshot may be overwritten in place.</summary>
    internal bool KeepsSnapshot { get; init; } = true;

    /// <summary>
    /// Commits <see cref="CopyFolder.Prepared"/> with the updates of other received copies. Null: this one commits alone.
    /// </summary>
    internal Func<Task>? CommitGroup { get; init; }

    internal void Run()
    {
        (var asked, var canFreeze, isBeforeMove) = CopyProposal.Read(channel.Reader);
        Admit(asked);
        folder.ApplyLogs();
        folder.Load();
        DirectoryStack.CreatePrivate(folder.Update);
        isLogged = KeepsSnapshot && folder.Record.Mark is { Kind: not CopyKind.PreCopy } && (canFreeze || asked.Kind != CopyKind.PreCopy);
        var kind = isLogged && asked.Kind == CopyKind.PreCopy ? CopyKind.Snapshot : asked.Kind;
        FindManifest(asked);
        Offer(kind, isDamaged: folder.Record.Damage.Length > 0);
        for (var isCommitted = false; !isCommitted;)
        {
            var trailer = ReceivePass();
            if (trailer.SnapshotTime is { } instant)
                Commit(asked with { SnapshotTime = instant }, kind, trailer);
            isCommitted = trailer.SnapshotTime is not null;
            if (isCommitted && kind != CopyKind.Final && folder.Prepare?.Invoke(space, cancel) == true)
                CopyCheck.CheckAhead(folder, manifest!, cancel);
            channel.Writer.WriteFlag(isCommitted);
            channel.Writer.Flush();
        }
    }

    public void Dispose() => manifest?.Dispose();

    private void Admit(CopyMark asked)
    {
        if (folder.Record.Mark is { } held && (held.VolumeId != asked.VolumeId || held.Epoch > asked.Epoch))
        {
            throw new ReplicationException(
                $"{folder.Data} holds a copy of volume {held.VolumeId} in epoch {held.Epoch}, which volume {asked.VolumeId} in epoch "
                + $"{asked.Epoch} must not overwrite. If nobody needs that copy, delete {folder.Root}");
        }

        if (!admits(asked))
        {
            throw new ReplicationException(
                $"the receiving node does not expect a copy of this volume in epoch {asked.Epoch}. "
                + "If this lasts, check that both nodes reach a manager");
        }
    }

    /// <summary>Reads the data if its manifest is missing or in doubt. Damage stays on record until a copy has repaired it.</summary>
    private void FindManifest(CopyMark asked)
    {
        var isNew = !Directory.Exists(folder.Data);
        if (isNew)
        {
            folder.Save(CopyRecord.Create());
            DirectoryStack.CreatePrivate(folder.Data);
        }

        var record = folder.Record;
        var needsScrub = isBeforeMove && (asked.SnapshotTime - record.LastPreCopy).Duration() > ScrubInterval;
        if (record.Digest is { } digest && !needsScrub && (manifest = folder.Manifests.Find(digest)) is not null)
            return;
        // After an interrupted copy, blocks may be only in memory.
        if (record.Digest is null && !isNew)
            FileOps.SyncFileSystem(folder.Data);
        (manifest, var bytes) = CopyCheck.ReadAll(folder, cancel);
        if (record.Digest is not null && record.Digest != manifest.Digest)
            record = record with { Damage = "some of its files" };
        Save(record with { Digest = manifest.Digest, Bytes = bytes, LastPreCopy = needsScrub ? asked.SnapshotTime : record.LastPreCopy });
    }

    private void Offer(CopyKind kind, bool isDamaged)
    {
        var record = folder.Record;
        var available = space.AvailableBytes + (record.Mark is null ? folder.Spare.Measure() : 0); // only a first copy is checked by it
        new CopyOffer(kind, record.Key, manifest!.Digest, record.Bytes, record.Mark is not null, isDamaged, available,
            space.AvailableInodes).Write(channel.Writer);
        channel.Writer.Flush();
        if (!channel.Reader.ReadFlag())
            return;
        manifest.Export(channel.Writer.WriteBytes);
        channel.Writer.WriteBytes([]);
        channel.Writer.Flush();
    }

    private PassTrailer ReceivePass()
    {
        var hasChanges = !ChangeCodec.TrySkipEmpty(channel.Reader);
        if (hasChanges && isLogged)
        {
            using var log = new RedoLog(folder.LogPath(passes++));
            Merge(log);
            loggedBytes += log.Finish();
        }
        else if (hasChanges)
        {
            folder.Save(folder.Record with { Mark = null, Digest = null });
            folder.Apply(passes++, Merge);
        }

        var trailer = PassTrailer.Read(channel.Reader);
        if (trailer.Digest != manifest!.Digest)
            throw new InvalidDataException("the digest of the copy is not the digest of the files that the other node has read");
        if (hasChanges && !isLogged && trailer.SnapshotTime is null)
            Save(folder.Record with { Digest = trailer.Digest, Bytes = trailer.Bytes });
        return trailer;
    }

    private void Merge(IChangeSink sink)
    {
        using var next = new ManifestWriter(folder.Manifests);
        var merger = new ManifestMerger(manifest!, next, sink, space);
        ChangeCodec.Replay(channel.Reader, merger);
        var merged = merger.Finish();
        manifest!.Dispose();
        manifest = merged;
        loggedInodes += merger.NewInodes;
    }

    private void Commit(CopyMark asked, CopyKind kind, PassTrailer trailer)
    {
        var record = folder.Record with
        {
            Mark = asked with { Kind = kind }, Digest = trailer.Digest, Bytes = trailer.Bytes, Logs = 0, AppliedLogs = 0, PromotedTo = "",
            LastPreCopy = isBeforeMove ? trailer.Now : folder.Record.LastPreCopy, Damage = "",
        };
        var hasLogs = isLogged && passes > 0;
        if (hasLogs)
        {
            // A file system that copies on write needs new space also for the blocks that are overwritten.
            space.Require(loggedBytes + (loggedInodes * BlockList.BlockBytes), loggedInodes);
            FileOps.SyncDirectory(folder.Update);
            FileOps.SyncDirectory(folder.Root);
            manifest!.Sync();
            Confirm(asked);
            // The copy is Final only after it has been verified.
            Publish(record with { Mark = asked with { Kind = CopyKind.Snapshot }, Logs = passes });
            if (kind != CopyKind.Final)
                return;
        }

        if (kind == CopyKind.Final && CopyCheck.FindDifference(folder, manifest!, folder.CheckedBefore, cancel) is { } path)
        {
            folder.Save(folder.Record with { Digest = null, Damage = ReplicationException.Printable(path) });
            throw new InvalidDataException($"{path} in {folder.Data} is not as it was sent");
        }

        manifest!.Sync();
        Confirm(asked);
        if (hasLogs)
            folder.Save(record);
        else
            Publish(record);
    }

    /// <summary>Gives the received copy its next instant. Each copy calls it once.</summary>
    private void Publish(CopyRecord record)
    {
        if (CommitGroup is null)
        {
            folder.Save(record);
        }
        else
        {
            folder.Step?.Invoke();
            folder.Prepared = record;
            CommitGroup().GetAwaiter().GetResult();
            folder.Step?.Invoke();
        }

        folder.ApplyLogs();
        Invariant.Assert(folder.Record.Mark == record.Mark, "a commit gives the replica its mark");
    }

    private void Confirm(CopyMark asked)
    {
        cancel.ThrowIfCancellationRequested();
        Admit(asked);
    }

    private void Save(CopyRecord record)
    {
        manifest!.Sync();
        folder.Save(record);
    }
}
