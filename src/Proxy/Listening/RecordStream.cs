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
    private readonly PipeReader input = connection.Transport.Input;
    private readonly Socket socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
    private byte[] unsent = [];
    private int written;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var received = (await input.ReadAsync(cancellationToken)).Buffer;
        var taken = received.Slice(0, Math.Min(received.Length, buffer.Length));
        var count = (int)taken.Length;
        taken.CopyTo(buffer.Span);
        input.AdvanceTo(taken.End);
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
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

    /// <summary>A failure closes the connection, as in Kestrel's transport. Kestrel would log an exception as its own error.</summary>
    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        var (records, rest) = (unsent, unsent.AsMemory(0, written));
        (unsent, written) = ([], 0);
        try
        {
            while (!rest.IsEmpty)
                rest = rest[await socket.SendAsync(rest, SocketFlags.None, cancellationToken)..];
        }
        catch (Exception cut) when (cut is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            connection.Abort(new ConnectionAbortedException("a write to the client has failed", cut));
        }

        ArrayPool<byte>.Shared.Return(records);
    }
}
