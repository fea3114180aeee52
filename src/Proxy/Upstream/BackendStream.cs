using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Upstream;

/// <summary>
/// A connection to a task, which recognizes a request that has crossed the task's close of an idle connection: the FIN acknowledges no byte
/// of it. That is no failure of the task. But it proves nothing about the request, because a task may go on reading after its FIN.
/// </summary>
/// <param name="isPlainHttp1">That needs this: with TLS or HTTP/2, a task sends bytes that are not a response.</param>
internal sealed class BackendStream(Socket socket, bool isPlainHttp1) : AsyncForwardStream
{
    /// <summary>The kernel of a task takes at least this much without the task reading it.</summary>
    internal const int MinReceiveWindow = 16 << 10;

    private const int TcpInfo = 11;

    /// <summary>The offset of tcpi_bytes_acked in struct tcp_info (linux/tcp.h).</summary>
    private const int BytesAckedOffset = 120;

    /// <summary>The kernel counts the SYN as a byte.</summary>
    private long sent = 1;

    private long sentBeforeRequest = 1;

    /// <summary>The kernel reports a reset or a timeout once. Later calls then look as if a FIN had come.</summary>
    private volatile bool hasFailed;

    /// <summary>A write that is under way may have been given the reset.</summary>
    private volatile bool isSending;

    private bool hasUserTimeout = true;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    /// <summary>The kernel has a close, or bytes, that no read has reported yet.</summary>
    internal bool HasInput => socket.Poll(0, SelectMode.SelectRead);

    internal void BeginRequest() => sentBeforeRequest = sent;

    internal void TryShutDownSending()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The connection has ended, which a read reports.
        }
    }

    /// <summary>The exception for a close before the first byte of a response.</summary>
    internal IOException DescribeClose()
    {
        Span<byte> info = stackalloc byte[BytesAckedOffset + sizeof(long)];
        return isPlainHttp1 && !isSending && !hasFailed
            && socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info) == info.Length
            && MemoryMarshal.Read<long>(info[BytesAckedOffset..]) <= sentBeforeRequest
                ? new StaleConnectionException("the task had closed the connection before the request arrived")
                : new IOException("the task has closed the connection");
    }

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

        // Not before the read: a closed connection is found by a read that completes at once.
        if (count > 0 && PollingThread.MustYield(GetHashCode()))
            await Task.Yield();
        return count;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        sent += buffer.Length;
        isSending = true;
        try
        {
            // The user timeout also ends a connection whose window stays closed, and a task may pause while it reads an upload.
            if (hasUserTimeout && sent - sentBeforeRequest > MinReceiveWindow)
            {
                hasUserTimeout = false;
                TcpKeepAlive.ClearUserTimeout(socket);
            }

            while (!buffer.IsEmpty)
                buffer = buffer[await socket.SendAsync(buffer, SocketFlags.None, cancellationToken)..];
        }
        catch (SocketException failure)
        {
            hasFailed |= failure.SocketErrorCode != SocketError.Shutdown;
            isSending = false;
            throw Describe(failure);
        }

        isSending = false;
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
}

/// <summary>The task had closed its side of the connection before the request arrived.</summary>
internal sealed class StaleConnectionException(string message) : IOException(message);
