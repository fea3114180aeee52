using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Consoles;

namespace Orchestrator.Shim.Consoles;

/// <summary>
/// Sends one stream of a container's output to one session through a pipe. What the session has not read yet waits in a file without a
/// name. So a slow session delays nothing and loses nothing. Used only on the event loop's thread.
/// </summary>
/// <param name="caughtUp">Called when nothing waits for the session any more.</param>
internal sealed class SessionOutput(SafeFileHandle pipe, string spillDirectory, Action<string> gaveUp, Action caughtUp)
{
    private const int ChunkSize = 64 * 1024;
    private const int ChunksPerTurn = 16;

    /// <summary>
    /// A session that is this many bytes behind is closed: its reader has probably stopped for good, and the disk is needed for other
    /// things, too.
    /// </summary>
    internal const long MaxBacklogBytes = 1L << 30;

    private SafeFileHandle? spill;
    private long read;
    private long written;
    private ulong token;
    private bool ending;

    internal bool Closed => pipe.IsClosed;

    internal bool IsBehind => !Closed && read < written;

    internal void Write(EventLoop loop, ReadOnlySpan<byte> bytes)
    {
        if (Closed || ending)
            return;
        try
        {
            if (read == written)
            {
                var count = Fifo.Write(pipe, bytes);
                if (count == Fifo.NoReader)
                {
                    Close(loop);
                    return;
                }
                bytes = bytes[Math.Max(count, 0)..];
            }
            if (!bytes.IsEmpty)
                Keep(loop, bytes);
        }
        catch (IOException error)
        {
            gaveUp(error.Message);
            Close(loop);
        }
    }

    /// <summary>Ends the stream. The pipe is closed once the session has read everything.</summary>
    internal void End(EventLoop loop)
    {
        ending = true;
        if (!Closed && read == written)
            Close(loop);
    }

    /// <summary>Called when the session has ended.</summary>
    internal void Close(EventLoop loop)
    {
        if (Closed)
            return;
        if (token != 0)
            loop.Unwatch(pipe, token);
        token = 0;
        pipe.Dispose();
        spill?.Dispose();
        caughtUp();
    }

    private void Keep(EventLoop loop, ReadOnlySpan<byte> bytes)
    {
        if (written - read + bytes.Length > MaxBacklogBytes)
            throw new IOException($"its client is {MaxBacklogBytes >> 20} MiB behind");
        spill ??= UnnamedFile.Create(spillDirectory);
        RandomAccess.Write(spill, bytes, written);
        written += bytes.Length;
        if (token == 0)
            token = loop.Watch(pipe, () => Drain(loop), writing: true);
    }

    private void Drain(EventLoop loop)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkSize);
        try
        {
            for (var turn = 0; turn < ChunksPerTurn && read < written; turn++)
            {
                var length = RandomAccess.Read(spill!, buffer.AsSpan(0, (int)Math.Min(ChunkSize, written - read)), read);
                var count = Fifo.Write(pipe, buffer.AsSpan(0, length));
                if (count == Fifo.NoReader)
                {
                    Close(loop);
                    return;
                }
                if (count < 0)
                    return;
                read += count;
            }
            if (read < written)
                return;
            RandomAccess.SetLength(spill!, 0);
            read = written = 0;
            loop.Unwatch(pipe, token);
            token = 0;
            if (ending)
                Close(loop);
            else
                caughtUp();
        }
        catch (IOException error)
        {
            gaveUp(error.Message);
            Close(loop);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
