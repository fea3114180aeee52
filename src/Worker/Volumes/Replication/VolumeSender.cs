using System.IO.Pipelines;
using System.Threading.Channels;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>Copies a volume's folder to replicas, and makes snapshots of it. It never changes the folder.</summary>
public sealed class VolumeSender
{
    private readonly SourceVolume volume;

    /// <summary>Full while a snapshot exists.</summary>
    private readonly Channel<bool> snapshotLock = Channel.CreateBounded<bool>(1);

    /// <param name="work">The sender's own folder, on the file system of the data. It may be deleted while the sender is idle.</param>
    internal VolumeSender(string data, string work, WriterFreeze freeze, TimeProvider time, CopyLimits limits) =>
        volume = new(data, work, freeze, time, limits) { Writes = freeze.Writes };

    internal WriterFreeze Freeze => volume.Freeze;

    private string SnapshotFolder => Path.Combine(volume.Work, "snapshot");

    /// <summary>The bytes in a folder's regular files, without holes, and each file once. It blocks; 0 if there is no folder.</summary>
    public static long MeasureSize(string data) =>
        Directory.Exists(data) ? TreeWalker.Measure(data, Path.GetFullPath(Path.Combine(data, "..")), CancellationToken.None).Bytes : 0;

    /// <summary>
    /// Sends one copy to a <see cref="Replica"/>, and returns when that has it durably. It may be called for several replicas at once. The
    /// stream stays open, but has no further use after a failure.
    /// </summary>
    /// <param name="progress">Called on the copy's thread, and never during a freeze.</param>
    public Task<CopyResult> SendAsync(Stream duplex, CopyRequest request, Action<CopyProgress>? progress, CancellationToken cancel) =>
        BlockingWork.Start(() => SendSession.Run(volume, (duplex, duplex), request, progress, cancel), cancel);

    /// <summary>
    /// Makes a folder with one instant: of reflinks, or else a replica that stays in the work folder, so that the next snapshot writes only
    /// the changes. It waits until the former snapshot is disposed.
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
            return new(data, await CopyLocallyAsync(shared, cancel), () => snapshotLock.Reader.ReadAsync().AsTask());
        }
        catch (Exception e)
        {
            snapshotLock.Reader.TryRead(out _);
            if (e is not ReplicationException && ReplicationException.CanExplain(e))
                throw ReplicationException.Explain(e, volume.Work);
            throw;
        }
    }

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

    private async Task<DateTimeOffset> CopyLocallyAsync(SharedFreeze? shared, CancellationToken cancel)
    {
        var replica = await BlockingWork.Start(() => Replica.Open(SnapshotFolder), cancel);
        var options = new PipeOptions(
            pauseWriterThreshold: 1 << 20, resumeWriterThreshold: 1 << 19, minimumSegmentSize: 1 << 16, useSynchronizationContext: false);
        var (forth, back) = (new Pipe(options), new Pipe(options));
        var receiving = ReceiveAsync();
        try
        {
            var streams = (back.Reader.AsStream(), forth.Writer.AsStream());
            var request = new CopyRequest("snapshot", 0, 0, CopyKind.Snapshot) { Freeze = shared };
            return (await BlockingWork.Start(() => SendSession.Run(volume, streams, request, null, cancel), cancel)).Mark.SnapshotTime;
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
