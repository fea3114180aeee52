using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// A client's connection below TLS. It reads from Kestrel's pipe, whose loop notices the client's close, and allocates nothing for a read
/// that waits. It sends the records of a response together, at the flush, without a second pipe below the one above TLS.
/// </summary>
internal sealed class RecordStream(ConnectionContext connection) : AsyncForwardStream
{
    private const int FullRecordBytes = 16 << 10;

    private readonly PipeReader input = connection.Transport.Input;
    private readonly Socket socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
    private byte[] unsent = [];
    private int written;

    /// <summary>A write has failed, and has closed the connection.</summary>
    internal bool IsCut { get; private set; }

    /// <summary>At least the bytes of a full record had arrived and were left over at the last read.</summary>
    internal bool HasBacklog { get; private set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var received = (await input.ReadAsync(cancellationToken)).Buffer;
        var taken = received.Slice(0, Math.Min(received.Length, buffer.Length));
        var count = (int)taken.Length;
        HasBacklog = received.Length - count >= FullRecordBytes;
        taken.CopyTo(buffer.Span);
        input.AdvanceTo(taken.End);
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // A short record ends its response, so one that is also the first has nothing to wait for.
        if (written == 0 && buffer.Length < FullRecordBytes)
            return SendAsync(buffer, cancellationToken);
        if (unsent.Length - written < buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(written + buffer.Length);
            unsent.AsSpan(0, written).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(unsent);
            unsent = larger;
        }

        buffer.Span.CopyTo(unsent.AsSpan(written));
        written += buffer.Length;
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        written == 0 ? Task.CompletedTask : SendUnsentAsync(cancellationToken);

    private async Task SendUnsentAsync(CancellationToken stop)
    {
        var (records, length) = (unsent, written);
        (unsent, written) = ([], 0);
        await SendAsync(records.AsMemory(0, length), stop);
        ArrayPool<byte>.Shared.Return(records);
    }

    /// <summary>A failure closes the connection, as in Kestrel's transport. Kestrel would log an exception as its own error.</summary>
    private async ValueTask SendAsync(ReadOnlyMemory<byte> rest, CancellationToken stop)
    {
        try
        {
            while (!rest.IsEmpty)
                rest = rest[await socket.SendAsync(rest, SocketFlags.None, stop)..];
        }
        catch (Exception cut) when (cut is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            IsCut = true;
            connection.Abort(new ConnectionAbortedException("a write to the client has failed", cut));
        }
    }
}
