using System.Buffers;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Http;

/// <summary>
/// A server's connection below TLS. It is read through Kestrel's pipe, but written to the socket itself: through the pipe, everything would
/// be copied in blocks of 4 KiB and wait for another thread. Only TLS writes here, one record at a time.
/// </summary>
internal sealed class TlsTransport : DuplexStream
{
    /// <summary>The maximum number of bytes that are sent at once. A system call for each record would cost more than the copy.</summary>
    private const int MaxSendBytes = 128 * 1024;

    /// <summary>
    /// Records of long data have about 16 KiB. They are sent together: with the first shorter one, or at the flush that Kestrel makes after
    /// each write.
    /// </summary>
    private const int Long = 16_000;

    private readonly ConnectionContext connection;
    private readonly Socket socket;
    private byte[]? records;
    private int length;

    private TlsTransport(ConnectionContext connection, Socket socket) : base(connection.Transport) =>
        (this.connection, this.socket) = (connection, socket);

    /// <summary>The connection as a stream. A transport without a socket is written through its pipe.</summary>
    internal static Stream Create(ConnectionContext connection) =>
        connection.Features.Get<IConnectionSocketFeature>() is { Socket: var socket }
            ? new TlsTransport(connection, socket)
            : new DuplexStream(connection.Transport);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        length == 0 && buffer.Length < Long ? SendAsync(buffer, cancellationToken) : GatherAsync(buffer, cancellationToken);

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (records is not { } full)
            return;
        var all = full.AsMemory(0, length);
        (records, length) = (null, 0);
        try
        {
            await SendAsync(all, cancellationToken);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(full);
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer) => WriteAsync(buffer.ToArray()).AsTask().GetAwaiter().GetResult();

    public override void Flush() => FlushAsync(CancellationToken.None).GetAwaiter().GetResult();

    private async ValueTask GatherAsync(ReadOnlyMemory<byte> record, CancellationToken stop)
    {
        if (length + record.Length > MaxSendBytes)
            await FlushAsync(stop);
        records ??= ArrayPool<byte>.Shared.Rent(MaxSendBytes);
        record.CopyTo(records.AsMemory(length));
        length += record.Length;
        if (record.Length < Long)
            await FlushAsync(stop);
    }

    private async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        try
        {
            while (!bytes.IsEmpty)
                bytes = bytes[await socket.SendAsync(bytes, SocketFlags.None, stop)..];
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // As with Kestrel's pipe, the writer learns from the connection's end that the client is gone, not from an exception.
            connection.Abort(new("the client has disconnected", gone));
        }
    }
}
