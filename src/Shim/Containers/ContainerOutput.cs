using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim.Consoles;
using Orchestrator.Shim.Logs;

namespace Orchestrator.Shim.Containers;

/// <summary>The reading ends of a container's output.</summary>
/// <param name="Stdout">With a terminal: its master.</param>
/// <param name="Stderr">Null with a terminal.</param>
internal sealed record OutputEnds(SafeFileHandle Stdout, SafeFileHandle? Stderr);

/// <summary>Reads a container's output on the event loop, from two FIFOs or a terminal, and writes it to one log file.</summary>
internal sealed class ContainerOutput : IDisposable
{
    private const int ReadSize = 64 * 1024;
    private const int ReadsPerTurn = 16;

    /// <summary>
    /// The most reads after the container's end: enough to empty a FIFO, and a limit for a writer in another pid namespace that never
    /// stops.
    /// </summary>
    private const int LastReads = 64;

    /// <summary>
    /// The size of a FIFO whose writer fills it, so that both sides wake up less often. Idle FIFOs stay small, because the kernel keeps a
    /// table for each.
    /// </summary>
    private const int WideFifo = 256 * 1024;

    private readonly LogFile log;
    private readonly OutputSpool spool;
    private readonly TimeProvider time;
    private readonly Stream[] streams;
    private readonly ArrayBufferWriter<byte> lines = new(1024);
    private readonly Action<Exception> failed;

    /// <summary>Without a log, the sessions have the only copy of the output. So the container waits for them.</summary>
    private readonly bool waitsForSessions;

    private bool broken;

    /// <param name="target">The log's path and settings.</param>
    /// <param name="spool">Keeps output that is not in the log yet.</param>
    /// <param name="time">The clock for the time of each line.</param>
    /// <param name="failed">Called once when the log cannot be written. Output is then read and dropped, so that the container can
    /// continue.</param>
    internal ContainerOutput(
        LogTarget target, OutputEnds ends, OutputSpool spool, TimeProvider time, Action<Exception> failed)
    {
        log = new LogFile(target, failed) { Space = new(target, time) };
        this.spool = spool;
        this.time = time;
        this.failed = failed;
        waitsForSessions = target.Format == LogFormat.None;
        var output = new Stream(0, ends.Stdout, new LineSplitter("stdout"u8.ToArray(), LineFormat.For(target)));
        streams = ends.Stderr is null
            ? [output]
            : [output, new Stream(1, ends.Stderr, new LineSplitter("stderr"u8.ToArray(), LineFormat.For(target)))];
    }

    /// <summary>
    /// Continues the log of a container that another shim started, where that shim stopped. Call it before <see cref="Start"/>.
    /// </summary>
    internal void Resume()
    {
        if (spool.Resume() is not { } noted)
            return;
        log.TruncateTo(noted.Size, noted.Inode);
        foreach (var stream in streams)
        {
            stream.Splitter.Take(spool.Unlogged(stream.Number), time.GetUtcNow(), lines);
            Flush();
            spool.Commit(stream.Number, stream.Splitter.Held, Position);
        }
    }

    /// <summary>The sessions that also get the output. Used only on the event loop's thread.</summary>
    internal ContainerSessions? Sessions { get; set; }

    /// <summary>Starts reading. Call it on the loop's thread, and again after a failure.</summary>
    internal void Start(EventLoop loop)
    {
        foreach (var stream in streams.Where(s => s.Token == 0 && !s.Fifo.IsClosed))
            stream.Token = loop.Watch(stream.Fifo, () => ReadOrWait(loop, stream));
    }

    /// <summary>
    /// On the loop's thread: reads the remaining output and closes the FIFOs. A process that still holds the other end writes to nothing
    /// from then on.
    /// </summary>
    internal void Finish(EventLoop loop)
    {
        foreach (var stream in streams)
        {
            Read(loop, stream, LastReads);
            Close(loop, stream);
        }
        log.Dispose();
        spool.Dispose();
        Sessions?.Finish(loop);
    }

    public void Dispose()
    {
        log.Dispose();
        spool.Dispose();
        foreach (var stream in streams)
            stream.Fifo.Dispose();
    }

    private LogPosition Position => new(log.Size, log.Inode);

    private void ReadOrWait(EventLoop loop, Stream stream)
    {
        if (!waitsForSessions || Sessions?.IsBehind(stream.Number) != true)
        {
            Read(loop, stream, ReadsPerTurn);
            return;
        }

        loop.Unwatch(stream.Fifo, stream.Token);
        stream.Token = 0;
        Sessions.CaughtUp = () => Start(loop);
    }

    private void Read(EventLoop loop, Stream stream, int maxReads)
    {
        if (stream.Fifo.IsClosed)
            return;
        var buffer = ArrayPool<byte>.Shared.Rent(ReadSize);
        try
        {
            // A container that writes without a pause must not delay the others, so the rest is read in the next turn.
            for (var turn = 0; turn < maxReads; turn++)
            {
                var count = spool.Take(stream.Number, stream.Fifo, buffer, Position);
                if (count < 0)
                    break;
                if (count == 0)
                {
                    Close(loop, stream);
                    break;
                }
                Sessions?.Write(loop, stream.Number, buffer.AsSpan(0, count));
                stream.Splitter.Take(buffer.AsSpan(0, count), time.GetUtcNow(), lines);
                Flush();
                spool.Commit(stream.Number, stream.Splitter.Held, Position);
                if (turn == 0 && count == ReadSize)
                    stream.Widen();
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void Close(EventLoop loop, Stream stream)
    {
        if (stream.Fifo.IsClosed)
            return;
        stream.Splitter.Finish(time.GetUtcNow(), lines);
        Flush();
        spool.Commit(stream.Number, 0, Position);
        loop.Unwatch(stream.Fifo, stream.Token);
        stream.Fifo.Dispose();
    }

    private void Flush()
    {
        if (lines.WrittenCount == 0)
            return;
        try
        {
            if (!broken)
                log.Append(lines.WrittenSpan);
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            broken = true;
            failed(error);
        }
        lines.ResetWrittenCount();
    }

    private sealed class Stream(int number, SafeFileHandle fifo, LineSplitter splitter)
    {
        internal int Number { get; } = number;

        internal SafeFileHandle Fifo { get; } = fifo;

        internal LineSplitter Splitter { get; } = splitter;

        internal ulong Token { get; set; }

        private bool wide;

        internal void Widen()
        {
            if (!wide)
                Linux.Fifo.Enlarge(Fifo, WideFifo);
            wide = true;
        }
    }
}
