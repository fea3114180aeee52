using System.Buffers.Binary;
using System.Text;
using System.Threading.Channels;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Protocol;

/// <summary>The first byte of a frame. Two bytes of length follow it, and then the payload.</summary>
public enum RelayFrameKind : byte
{
    Data = 1,
    Stderr = 2,

    /// <summary>A half-close: the sender has sent its last <see cref="Data"/> frame, and still reads.</summary>
    End = 3,

    /// <summary>The terminal's rows in the upper half of a number, and its columns in the lower half.</summary>
    Resize = 4,

    Signal = 5,

    /// <summary>The one-off command has started.</summary>
    Started = 6,

    /// <summary>A sentence for the user.</summary>
    Notice = 7,

    /// <summary>The node's last frame: an exit code, and after it the text of an error, if there is one.</summary>
    Exit = 8,

    /// <summary>The receiver has consumed this many bytes, so the sender may send as many more.</summary>
    Credit = 9,
}

/// <summary>One message of a <see cref="RelayChannel"/>.</summary>
public sealed record RelayFrame(RelayFrameKind Kind, byte[] Payload)
{
    /// <summary>The number at the start of the payload.</summary>
    public int Number => Payload.Length < sizeof(int) ? 0 : BinaryPrimitives.ReadInt32BigEndian(Payload);

    /// <summary>The text after <see cref="Number"/>.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.AsSpan(Math.Min(sizeof(int), Payload.Length)));
}

/// <summary>
/// The protocol between a client and the node of a one-off command or a forwarded connection. The end of a stream is a frame, so the end of
/// the connection always means that the other side is gone. A sender waits for credit, so the connection is always read: a program that
/// does not read delays no signal, and no link between nodes times out on a full window.
/// </summary>
public sealed class RelayChannel : IAsyncDisposable
{
    internal const int WindowBytes = 512 << 10;
    private const int HeaderBytes = 3, MaxPayloadBytes = 32 << 10, MaxTextLength = 4096, MaxControls = 64;

    /// <summary>The time for which the node waits for the client to close first. A reset could discard the last frames.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(30);

    private readonly Stream stream;
    private readonly Channel<RelayFrame> frames = Channel.CreateUnbounded<RelayFrame>(); // the credit bounds it
    private readonly Channel<RelayFrame> controls =
        Channel.CreateBounded<RelayFrame>(new BoundedChannelOptions(MaxControls) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly CancellationTokenSource closed = new();
    private readonly AsyncLock writing = new();
    private readonly AsyncSignal credited = new();
    private readonly Task receiving;
    private int sent, queued, consumed;

    /// <param name="stream">The caller disposes it, after the channel.</param>
    public RelayChannel(Stream stream)
    {
        (this.stream, Closed) = (stream, closed.Token);
        receiving = ReceiveAsync();
    }

    /// <summary>Cancelled when the other side has exited or is gone. The frames that it has sent can still be read.</summary>
    public CancellationToken Closed { get; }

    /// <summary>Signals and sizes, which overtake the data.</summary>
    public ChannelReader<RelayFrame> Controls => controls.Reader;

    /// <summary>The next frame; null when the other side is gone. One caller at a time may read.</summary>
    public async Task<RelayFrame?> ReadAsync(CancellationToken stop)
    {
        if (!await frames.Reader.WaitToReadAsync(stop) || !frames.Reader.TryRead(out var frame))
            return null;
        Interlocked.Add(ref queued, -(HeaderBytes + frame.Payload.Length));
        if ((consumed += HeaderBytes + frame.Payload.Length) >= WindowBytes / 4)
        {
            await SendAsync(RelayFrameKind.Credit, consumed);
            consumed = 0;
        }

        return frame;
    }

    /// <summary>Sends a frame that is no data, and so waits for no credit. It is dropped if the other side is gone.</summary>
    public Task SendAsync(RelayFrameKind kind, int number = 0, string text = "")
    {
        byte[] frame = [.. new byte[HeaderBytes + sizeof(int)], .. Encoding.UTF8.GetBytes(text[..Math.Min(text.Length, MaxTextLength)])];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(HeaderBytes), number);
        return WriteAsync(kind, frame);
    }

    /// <summary>Sends all bytes of a stream.</summary>
    /// <exception cref="IOException">The source has failed.</exception>
    /// <exception cref="OperationCanceledException">The call was cancelled, or the other side is gone.</exception>
    public async Task SendAllAsync(Stream source, RelayFrameKind kind, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, Closed);
        var frame = new byte[HeaderBytes + MaxPayloadBytes];
        while (await source.ReadAsync(frame.AsMemory(HeaderBytes), ends.Token) is > 0 and var count)
        {
            if (!HasCredit())
                await credited.UntilAsync(HasCredit, ends.Token);
            await WriteAsync(kind, frame.AsMemory(0, HeaderBytes + count));
        }
    }

    /// <summary>Sends the node's last frame, and waits until the client has closed the connection.</summary>
    public async Task ExitAsync(int code, string? error, TimeProvider time, CancellationToken stop)
    {
        await SendAsync(RelayFrameKind.Exit, code, error ?? "");
        await receiving.WaitAsync(CloseTimeout, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await closed.CancelAsync();
        await receiving;
    }

    private static bool NeedsCredit(RelayFrameKind kind) =>
        kind is not (RelayFrameKind.Credit or RelayFrameKind.Resize or RelayFrameKind.Signal);

    private bool HasCredit() => Volatile.Read(ref sent) < WindowBytes;

    private async Task WriteAsync(RelayFrameKind kind, Memory<byte> frame)
    {
        frame.Span[0] = (byte)kind;
        BinaryPrimitives.WriteUInt16BigEndian(frame.Span[1..], (ushort)(frame.Length - HeaderBytes));
        Interlocked.Add(ref sent, NeedsCredit(kind) ? frame.Length : 0);
        try
        {
            using (await writing.AcquireAsync(Closed))
                await stream.WriteAsync(frame, Closed);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The receiving side reports the end, after the frames that have arrived before it.
        }
    }

    private async Task ReceiveAsync()
    {
        var header = new byte[HeaderBytes];
        try
        {
            // Senders overdraw their credit by a frame each. A peer that ignores the credit loses its connection.
            while (Volatile.Read(ref queued) < 2 * WindowBytes)
            {
                await stream.ReadExactlyAsync(header, Closed);
                var frame = new RelayFrame((RelayFrameKind)header[0], new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(1))]);
                await stream.ReadExactlyAsync(frame.Payload, Closed);
                Deliver(frame);
                if (frame.Kind == RelayFrameKind.Exit)
                    return;
            }
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The connection has ended, which readers and senders learn below.
        }
        finally
        {
            frames.Writer.Complete();
            controls.Writer.Complete();
            await closed.CancelAsync();
        }
    }

    private void Deliver(RelayFrame frame)
    {
        if (frame.Kind == RelayFrameKind.Credit)
        {
            Interlocked.Add(ref sent, -frame.Number);
            credited.NotifyAll();
            return;
        }

        Interlocked.Add(ref queued, NeedsCredit(frame.Kind) ? HeaderBytes + frame.Payload.Length : 0);
        (NeedsCredit(frame.Kind) ? frames : controls).Writer.TryWrite(frame);
    }
}
