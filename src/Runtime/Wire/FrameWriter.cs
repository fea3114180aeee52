using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Runtime.Wire;

/// <summary>
/// Writes frames from many senders to a stream, in order. While no frame is waiting, the sender's own thread writes. What the other end
/// does not accept at once is left to <see cref="RunAsync"/>; if the other end reads slowly, senders wait. Files are closed once they have
/// been sent.
/// </summary>
public sealed class FrameWriter
{
    private const int Backlog = 256;

    private readonly Channel<PendingFrame> frames =
        Channel.CreateBounded<PendingFrame>(new BoundedChannelOptions(Backlog) { SingleReader = true });
    private readonly Lock gate = new();
    private ShimStream? idle; // the stream, from the start on while nothing waits
    private ShimStream? stream;
    private int waiting;

    public ValueTask SendAsync(byte[] frame, CancellationToken stop) => SendAsync(frame, new ShimMessage(default), stop);

    /// <exception cref="ChannelClosedException">The connection has ended.</exception>
    public async ValueTask SendAsync(byte[] frame, ShimMessage message, CancellationToken stop)
    {
        var left = new PendingFrame(frame, message.Files);
        try
        {
            if (SendNow(ref left))
                return;
            await frames.Writer.WriteAsync(left, stop);
        }
        catch
        {
            Close(left.Files);
            if (Interlocked.Decrement(ref waiting) == 0)
                BeIdle();
            throw;
        }
    }

    public void Complete()
    {
        lock (gate)
            stream = idle = null;
        frames.Writer.TryComplete();
    }

    public async Task RunAsync(ShimStream to, CancellationToken stop)
    {
        Begin(to);
        try
        {
            await foreach (var (frame, files) in frames.Reader.ReadAllAsync(stop))
            {
                try
                {
                    await to.WriteAsync(frame, files, stop);
                }
                finally
                {
                    Close(files);
                }
                if (Interlocked.Decrement(ref waiting) == 0)
                    BeIdle();
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The other end has disconnected, or this one was closed. The reader of the connection notices it, too, and ends the
            // connection.
        }
        finally
        {
            Complete();
            while (frames.Reader.TryRead(out var unsent))
                Close(unsent.Files);
        }
    }

    private void Begin(ShimStream to)
    {
        lock (gate)
        {
            stream = to;
            if (waiting == 0)
                idle = to;
        }
    }

    private void BeIdle()
    {
        lock (gate)
        {
            if (waiting == 0)
                idle = stream;
        }
    }

    /// <summary>Writes as much as possible at once. False: the rest must be passed to <see cref="RunAsync"/>.</summary>
    private bool SendNow(ref PendingFrame left)
    {
        lock (gate)
        {
            var sent = 0;
            try
            {
                sent = idle?.TryWrite(left.Frame.Span, left.Files) ?? 0;
            }
            catch (IOException)
            {
                // RunAsync gets the same error when it writes the frame
            }
            if (sent > 0)
            {
                Close(left.Files);
                left = new PendingFrame(left.Frame[sent..], []);
                if (left.Frame.IsEmpty)
                    return true;
            }
            idle = null;
            Interlocked.Increment(ref waiting);
            // No other frame may come between the two parts of this one. No frame is waiting yet, so the queue has space.
            return sent > 0 && (frames.Writer.TryWrite(left) ? true : throw new ChannelClosedException());
        }
    }

    private static void Close(ImmutableArray<SafeFileHandle> files)
    {
        foreach (var file in files)
            file.Dispose();
    }

    /// <summary>A frame that waits to be sent, or the rest of one.</summary>
    private readonly record struct PendingFrame(ReadOnlyMemory<byte> Frame, ImmutableArray<SafeFileHandle> Files);
}
