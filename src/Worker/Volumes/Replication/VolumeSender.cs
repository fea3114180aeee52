using System.Threading.Channels;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Copies a volume's folder to received copies, and makes snapshots of it. It never changes the folder.</summary>
public sealed class VolumeSender
{
    private readonly SourceVolume volume;
    private readonly BackupBase backupBase;

    /// <summary>Full while a snapshot exists.</summary>
    private readonly Channel<bool> snapshotLock = Channel.CreateBounded<bool>(1);

    /// <param name="work">The sender's own folder, on the file system of the data. It may be deleted while the sender is idle.</param>
    internal VolumeSender(string data, string work, WriterFreeze freeze, TimeProvider time, CopyLimits limits)
    {
        volume = new(data, work, freeze, time, limits) { Writes = freeze.Writes };
        backupBase = new(volume, SnapshotFolder);
    }

    internal WriterFreeze Freeze => volume.Freeze;

    /// <inheritdoc cref="BackupBase.Spare"/>
    internal SpareSpace Spare
    {
        get => backupBase.Spare;
        init => backupBase.Spare = value;
    }

    /// <summary>The disk has less space for the changes of an instant than the memory that stands in for it.</summary>
    internal bool HasFullDisk => volume.HasFullDisk;

    private string SnapshotFolder => Path.Combine(volume.Work, "snapshot");

    /// <summary>The bytes in a folder's regular files, without holes, and each file once. It blocks; 0 if there is no folder.</summary>
    public static long MeasureSize(string data) =>
        Directory.Exists(data) ? TreeWalker.Measure(data, Path.GetFullPath(Path.Combine(data, "..")), CancellationToken.None).Bytes : 0;

    /// <summary>
    /// Sends one copy to a <see cref="ReceivedCopy"/>, and returns when that has it durably. It may be called for several received copies
    /// at once. The stream stays open, but has no further use after a failure.
    /// </summary>
    /// <param name="progress">Called on the copy's thread, and never during a freeze.</param>
    public Task<CopyResult> SendAsync(Stream duplex, CopyRequest request, Action<CopyProgress>? progress, CancellationToken cancel) =>
        BlockingWork.Start(() => SendSession.Run(SourceFor(request), (duplex, duplex), request, progress, cancel), cancel);

    /// <summary>
    /// Makes a folder with one instant: of reflinks, or else a received copy that stays in the work folder, so that the next snapshot
    /// writes only the changes. It waits until the former snapshot is disposed.
    /// </summary>
    /// <param name="shared">Null: the sender's own freeze.</param>
    public async Task<VolumeSnapshot> SnapshotAsync(SharedFreeze? shared, CancellationToken cancel)
    {
        await snapshotLock.Writer.WriteAsync(true, cancel);
        try
        {
            var data = Path.Combine(SnapshotFolder, "data");
            if (await BlockingWork.Start(() => ClonedSnapshot.TryCreate(volume, data, shared, cancel), cancel) is { } instant)
                return new(data, instant, () => BlockingWork.Start(DeleteClones, CancellationToken.None));
            var (time, isRepaired) = await backupBase.UpdateAsync(shared, cancel);
            return new(data, time, () => snapshotLock.Reader.ReadAsync().AsTask()) { IsRepaired = isRepaired };
        }
        catch (Exception e)
        {
            snapshotLock.Reader.TryRead(out _);
            if (e is not ReplicationException && ReplicationException.CanExplain(e))
                throw ReplicationException.Explain(e, volume.Work);
            throw;
        }
    }

    /// <summary>
    /// Whether the data is still that of a received copy's last copy. It freezes nothing, and must not overlap the next copy.
    /// </summary>
    internal Task<bool> IsUnchangedAsync(CopyResult since, CancellationToken cancel) => BlockingWork.Start(
        () => since.Manifest is var (folder, digest) && UnchangedScan.Run(volume, folder, digest, cancel), cancel);

    /// <summary>Null unless the last snapshot is of this instant, and is no tree of reflinks. Those are the volume's own blocks.</summary>
    internal async Task<VolumeChecksums?> OpenChecksumsAsync(DateTimeOffset instant, CancellationToken cancel)
    {
        await snapshotLock.Writer.WriteAsync(true, cancel);
        try
        {
            return await BlockingWork.Start(() => backupBase.OpenChecksums(instant), cancel);
        }
        finally
        {
            snapshotLock.Reader.TryRead(out _);
        }
    }

    /// <summary>Deletes the received copy that the last snapshot has left. False: a snapshot exists, so nothing was deleted.</summary>
    internal async Task<bool> TryDeleteBaseAsync()
    {
        if (!snapshotLock.Writer.TryWrite(true))
            return false;
        try
        {
            await BlockingWork.Start(backupBase.Delete, CancellationToken.None);
            return true;
        }
        finally
        {
            snapshotLock.Reader.TryRead(out _);
        }
    }

    private SourceVolume SourceFor(CopyRequest request) =>
        request.IsLast || (request.Kind == CopyKind.Final && HasFullDisk) ? volume.AsReadOnly() : volume;

    private void DeleteClones()
    {
        try
        {
            if (Directory.Exists(SnapshotFolder))
                FileTree.Delete(SnapshotFolder);
        }
        finally
        {
            snapshotLock.Reader.TryRead(out _);
        }
    }
}
