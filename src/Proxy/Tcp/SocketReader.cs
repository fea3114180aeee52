using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Orchestrator.Proxy.Tcp;

/// <summary>Reads a socket only when its caller has examined all earlier bytes. Its failures are <see cref="IOException"/>s.</summary>
internal sealed class SocketReader(Socket socket, RelayBuffer buffer) : PipeReader
{
    private int start;
    private int examined;
    private int end;
    private bool hasEnded;

    private ReadResult Unread => new(new ReadOnlySequence<byte>(buffer.Bytes, start, end - start), isCanceled: false, hasEnded);

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        TryRead(out var result) ? new(result) : ReceiveAsync(cancellationToken);

    public override bool TryRead(out ReadResult result)
    {
        var hasNews = examined < end || hasEnded;
        result = hasNews ? Unread : default;
        return hasNews;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var unread = Unread.Buffer;
        (start, this.examined) = (end - (int)unread.Slice(consumed).Length, end - (int)unread.Slice(examined).Length);
    }

    public override void CancelPendingRead() => throw new NotSupportedException("closing the socket ends a read");

    public override void Complete(Exception? exception = null) => hasEnded = true;

    /// <summary>Only a PROXY header is ever left unconsumed, and it begins at the start of the buffer.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReceiveAsync(CancellationToken stop)
    {
        if (start == end)
        {
            buffer.Adapt(end);
            (start, examined, end) = (0, 0, 0);
        }

        try
        {
            if (buffer.IsLarge)
                await socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None, stop);
            var count = await socket.ReceiveAsync(buffer.Bytes.AsMemory(end), SocketFlags.None, stop);
            (end, hasEnded) = (end + count, count == 0);
            return Unread;
        }
        catch (Exception cut) when (cut is SocketException or ObjectDisposedException)
        {
            throw new IOException($"read from a client: {cut.Message}", cut);
        }
    }
}
