using System.Threading.Channels;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>The sender's side of one copy.</summary>
internal sealed class SendSession(SourceVolume volume, CopyChannel channel, Action<CopyProgress>? progress, CancellationTokenSource stop)
{
    private const long ProgressInterval = 1 << 20;

    /// <summary>After a write has failed, the receiver's reason may still be on its way.</summary>
    private static readonly TimeSpan ReasonTimeout = TimeSpan.FromSeconds(5);

    private readonly Channel<bool> finishedPasses = Channel.CreateBounded<bool>(1);
    private Task commit = Task.CompletedTask;
    private ManifestFolder? manifests;
    private CopyOffer? offered;
    private long reported = -ProgressInterval, expected;

    internal static CopyResult Run(
        SourceVolume volume, (Stream Input, Stream Output) streams, CopyRequest request, Action<CopyProgress>? progress,
        CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var limit = request.BytesPerSecond > 0 ? new RateLimit(request.BytesPerSecond, volume.Time) : null;
        var session = new SendSession(volume, new(streams.Input, streams.Output, limit, stop.Token), progress, stop);
        try
        {
            return session.Send(request);
        }
        catch (Exception e)
        {
            var reason = session.Fail(e, cancel);
            if (reason.Message.StartsWith(ReplicationException.NoSpaceOnReceiver, StringComparison.Ordinal))
                throw session.WithNeeds(reason, cancel);
            if (reason != e)
                throw reason;
            throw;
        }
    }

    private CopyResult Send(CopyRequest request)
    {
        var asked = new CopyMark(request.VolumeId, request.Epoch, request.Sequence, request.Kind, volume.Time.GetUtcNow());
        new CopyProposal(asked, volume.Freeze.IsAllowed, request.IsBeforeMove).Write(channel.Writer);
        channel.Writer.Flush();
        var offer = offered = CopyOffer.Read(channel.Reader);
        manifests = volume.OpenManifests(offer.Key);
        manifests.Retain(offer.Digest);
        var cached = manifests.Find(offer.Digest);
        using var passes = new PassSender(volume, manifests, cached ?? Fetch(offer.Digest), channel.Writer, stop.Token)
        {
            Request = request,
            Progress = Report, AwaitReceiver = () => finishedPasses.Reader.ReadAsync(stop.Token).AsTask().GetAwaiter().GetResult(),
        };
        if (cached is not null)
            channel.Writer.WriteFlag(false);
        commit = BlockingWork.Start(AwaitCommit, CancellationToken.None);
        expected = offer.IsComplete ? offer.Bytes : Measure(offer);
        Report(0);
        var instant = passes.Send(offer.Kind, isRecent: cached is not null && offer.IsComplete);
        commit.GetAwaiter().GetResult();
        passes.Commit();
        progress?.Invoke(new(passes.Bytes, passes.Bytes));
        return new(asked with { Kind = offer.Kind, SnapshotTime = instant }, channel.Writer.WrittenBytes, passes.Bytes, passes.Frozen)
        {
            IsRepaired = offer.IsDamaged, Manifest = (manifests, passes.Digest),
        };
    }

    private TreeManifest Fetch(UInt128 digest)
    {
        channel.Writer.WriteFlag(true);
        channel.Writer.Flush();
        using var writer = new ManifestWriter(manifests!);
        while (channel.Reader.ReadBytes() is { Length: > 0 } bytes)
            writer.Import(bytes);
        var manifest = writer.Finish();
        if (manifest.Digest == digest)
            return manifest;
        manifest.Dispose();
        throw channel.Reader.Invalid("the list of the copy's files has another digest");
    }

    /// <summary>Refuses a first copy that cannot fit, before any data is sent.</summary>
    private long Measure(CopyOffer offer)
    {
        var (bytes, inodes) = TreeWalker.Measure(volume.Data, volume.Scratch, stop.Token);
        if (bytes - offer.Bytes > offer.AvailableBytes)
        {
            throw new ReplicationException(
                $"the copy needs {SpaceGuard.Describe(bytes - offer.Bytes)}, and its disk has {SpaceGuard.Describe(offer.AvailableBytes)} "
                + "free: free some space on the receiving node, or choose another one") { Needs = FindNeeds(bytes, inodes) };
        }

        if (offer.Bytes == 0 && inodes > offer.AvailableInodes)
        {
            throw new ReplicationException(
                $"the copy needs {inodes} inodes, and its disk has {offer.AvailableInodes} free: "
                + "delete some files on the receiving node, or choose another one") { Needs = FindNeeds(bytes, inodes) };
        }

        return bytes;
    }

    /// <summary>The last copy that has succeeded says nothing about the volume's present size.</summary>
    private ReplicationException WithNeeds(Exception reason, CancellationToken cancel)
    {
        try
        {
            var (bytes, inodes) = TreeWalker.Measure(volume.Data, volume.Scratch, cancel);
            return new(reason.Message, reason) { Needs = FindNeeds(bytes, inodes) };
        }
        catch (Exception e) when (ReplicationException.CanExplain(e))
        {
            return new(reason.Message, e); // the receiver's reason matters more, and the next attempt measures again
        }
    }

    /// <summary>
    /// An update needs space beside the received copy, so a disk can hold the volume and still be too small. The next disk must have more
    /// than this one had, or the copy would go back and forth between the two.
    /// </summary>
    private StandbySpace FindNeeds(long bytes, long inodes)
    {
        var size = bytes + (inodes * BlockList.BlockBytes);
        return offered is { } offer && offer.AvailableInodes < inodes
            ? new(size, inodes + offer.AvailableInodes)
            : new(Math.Max(size, (offered?.Bytes + offered?.AvailableBytes) ?? 0), inodes);
    }

    /// <summary>
    /// Reads a flag for each pass, which is set for the commit. It reads all the time, because a receiver that fails stops reading and
    /// writes its reason.
    /// </summary>
    private void AwaitCommit()
    {
        try
        {
            while (!channel.Reader.ReadFlag())
            {
                if (!finishedPasses.Writer.TryWrite(true))
                    throw channel.Reader.Invalid("it confirms a pass that was not sent");
            }
        }
        catch
        {
            stop.Cancel();
            throw;
        }
    }

    /// <summary>Later passes begin at 0 again; the progress does not.</summary>
    private void Report(long copied)
    {
        if (copied - reported < ProgressInterval)
            return;
        reported = copied;
        progress?.Invoke(new(copied, Math.Max(copied, expected)));
    }

    /// <summary>Ends the session, and returns the exception for the caller.</summary>
    private Exception Fail(Exception failure, CancellationToken cancel)
    {
        if (channel.IsBroken)
            BlockingWork.Join(commit.WaitAsync(ReasonTimeout, TimeProvider.System, cancel));
        var isReceivers = stop.IsCancellationRequested;
        var reason = ReplicationException.CanExplain(failure) ? ReplicationException.Explain(failure, volume.Data) : failure;
        // Before the cancellation, because a stream of HTTP/2 ends with a cancelled read.
        if (!isReceivers)
            channel.TryReport($"on the sending node: {reason.Message}");
        stop.Cancel();
        BlockingWork.Join(commit);
        if (cancel.IsCancellationRequested)
            return new OperationCanceledException(cancel);
        if (isReceivers && commit.Exception?.InnerException is { } received)
            return ReplicationException.Explain(received, volume.Data);
        if (failure is InvalidDataException)
            manifests?.Retain(null);
        return reason;
    }
}
