using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// A connection to a task, which can prove that a request that failed has not reached the task. A task may close an idle connection
/// while a request is on its way. Its FIN acknowledges all that it had received, so a request of which no byte is acknowledged came too
/// late, and can be sent again whatever its method is. A reset without a FIN proves nothing.
/// </summary>
/// <param name="isPlainHttp1">The proof needs this: with TLS or HTTP/2, a task sends bytes that are not a response.</param>
internal sealed class BackendStream(Socket socket, bool isPlainHttp1) : AsyncForwardStream
{
    /// <summary>The kernel of a task takes at least this much without the task reading it.</summary>
    internal const int MinReceiveWindow = 16 << 10;

    private const int TcpInfo = 11;
    private const int TcpUserTimeout = 18;

    /// <summary>The offset of tcpi_bytes_acked in struct tcp_info (linux/tcp.h).</summary>
    private const int BytesAckedOffset = 120;

    /// <summary>The kernel counts the SYN as a byte.</summary>
    private long sent = 1;

    /// <summary>The bytes that were sent before the task last sent any. The bytes after them are the request without a response.</summary>
    private long sentBeforeRequest = 1;

    /// <summary>The kernel reports a reset or a timeout once. Later calls then look as if a FIN had come.</summary>
    private volatile bool hasFailed;

    private bool hasUserTimeout = true;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    /// <remarks>
    /// The end of the stream within a request is an exception. <see cref="SocketsHttpHandler"/> would otherwise repeat a request without a
    /// body by itself, also a POST, and always at the same task.
    /// </remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count;
        try
        {
            count = await socket.ReceiveAsync(buffer, SocketFlags.None, cancellationToken);
        }
        catch (SocketException failure)
        {
            throw Describe(failure);
        }

        if (count > 0)
            sentBeforeRequest = sent;
        else if (isPlainHttp1 && !buffer.IsEmpty && sent > sentBeforeRequest)
            throw DescribeClose();

        // Not before the read: SocketsHttpHandler finds a closed connection by a read that completes at once.
        if (count > 0 && PollingThread.MustYield(GetHashCode()))
            await Task.Yield();
        return count;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        sent += buffer.Length;
        try
        {
            // The user timeout also ends a connection whose window stays closed, and a task may pause while it reads an upload.
            if (hasUserTimeout && sent - sentBeforeRequest > MinReceiveWindow)
            {
                hasUserTimeout = false;
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, BitConverter.GetBytes(0));
            }

            while (!buffer.IsEmpty)
                buffer = buffer[await socket.SendAsync(buffer, SocketFlags.None, cancellationToken)..];
        }
        catch (SocketException failure)
        {
            throw Describe(failure);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            socket.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>The kernel reports a reset that follows a FIN as EPIPE, and any other as ECONNRESET.</summary>
    private IOException Describe(SocketException failure)
    {
        if (isPlainHttp1 && failure.SocketErrorCode == SocketError.Shutdown)
            return DescribeClose();
        hasFailed = true;
        return new(failure.Message, failure);
    }

    private IOException DescribeClose()
    {
        Span<byte> info = stackalloc byte[BytesAckedOffset + sizeof(long)];
        return !hasFailed && socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info) == info.Length
            && MemoryMarshal.Read<long>(info[BytesAckedOffset..]) <= sentBeforeRequest
                ? new StaleConnectionException()
                : new IOException("the task has closed the connection");
    }
}

/// <summary>The task had closed the connection before the request arrived.</summary>
internal sealed class StaleConnectionException() : IOException("the task had closed the connection before the request arrived");
