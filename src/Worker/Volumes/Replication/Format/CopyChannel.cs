namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>One side of a copy's stream, for threads that may block: one of them reads, and one writes.</summary>
internal sealed class CopyChannel
{
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(5);

    private readonly Stream input, output;
    private readonly RateLimit? limit;
    private readonly CancellationToken cancelReads;
    private CancellationToken cancelWrites;

    internal CopyChannel(Stream input, Stream output, RateLimit? limit, CancellationToken cancel)
    {
        (this.input, this.output, this.limit, cancelReads, cancelWrites) = (input, output, limit, cancel, cancel);
        Reader = new((into, _) => Read(into), "the data that arrived from the other node");
        Writer = new((bytes, _) => Write(bytes), ChunkWriter.MaxChunkBytes);
    }

    internal ChunkReader Reader { get; }

    internal ChunkWriter Writer { get; }

    /// <summary>A write has failed or was cancelled, so the stream may end within a chunk.</summary>
    internal bool IsBroken { get; private set; }

    /// <summary>Passes the reason of a failure to the other side, if the stream still works.</summary>
    internal void TryReport(string reason)
    {
        if (IsBroken)
            return;
        using var timeout = new CancellationTokenSource(FailureTimeout);
        cancelWrites = timeout.Token;
        try
        {
            Writer.Fail(reason);
        }
        catch (Exception e) when (e is ReplicationException or OperationCanceledException)
        {
            // The other side has gone, and the caller throws the reason on this side.
        }
    }

    private static ReplicationException Lost(Exception? cause) => new(
        $"the connection between the nodes ended during the copy{(cause is null ? "" : $" ({cause.Message})")}. "
        + "The next copy resumes from there; if this recurs, check the network and the other node's log", cause);

    // The streams of HTTP/2, TLS and pipes each fail with exceptions of their own, so both directions catch every kind.
    private int Read(Memory<byte> into)
    {
        int count;
        try
        {
            count = input.ReadAtLeastAsync(into, into.Length, throwOnEndOfStream: false, cancelReads).AsTask().WaitAsync(cancelReads)
                .GetAwaiter().GetResult();
        }
        catch (Exception e)
        {
            cancelReads.ThrowIfCancellationRequested();
            throw Lost(e);
        }

        return count == into.Length ? count : throw Lost(null);
    }

    private void Write(ReadOnlyMemory<byte> bytes)
    {
        IsBroken = true;
        try
        {
            while (!bytes.IsEmpty)
            {
                var count = Math.Min(bytes.Length, limit?.BurstBytes ?? int.MaxValue);
                limit?.Wait(count, cancelWrites);
                output.WriteAsync(bytes[..count], cancelWrites).AsTask().WaitAsync(cancelWrites).GetAwaiter().GetResult();
                output.FlushAsync(cancelWrites).WaitAsync(cancelWrites).GetAwaiter().GetResult();
                bytes = bytes[count..];
            }
        }
        catch (Exception e)
        {
            cancelWrites.ThrowIfCancellationRequested();
            throw Lost(e);
        }

        IsBroken = false;
    }
}

/// <summary>Paces a stream. Time without writes earns at most one burst.</summary>
internal sealed class RateLimit(long bytesPerSecond, TimeProvider time)
{
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(100);

    private readonly long started = time.GetTimestamp();
    private TimeSpan due = -Burst;

    internal int BurstBytes { get; } = (int)Math.Clamp(bytesPerSecond * Burst.TotalSeconds, 1, int.MaxValue);

    /// <summary>Blocks until so many bytes may be written.</summary>
    internal void Wait(int bytes, CancellationToken cancel)
    {
        var now = time.GetElapsedTime(started);
        due = (due > now - Burst ? due : now - Burst) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
        if (due > now)
            Task.Delay(due - now, time, cancel).GetAwaiter().GetResult();
    }
}
