using System.Net.Security;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>A connection to a log receiver. It is opened for the first message, and again after a failure.</summary>
internal sealed class LogConnection(LogAddress address, LogTls? tls, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private Socket? socket;
    private SecureLogStream? secure;
    private long opened;

    public LogTimeouts Timeouts { get; init; } = new();

    /// <summary>Whether there is a connection that the receiver has not closed.</summary>
    internal bool IsOpen => socket is not null && !(secure?.IsClosed ?? IsClosed(socket));

    /// <param name="message">The message, or its chunks as separate datagrams.</param>
    /// <param name="expectedAck">The acknowledgement that the receiver must send; empty: it sends none.</param>
    /// <param name="stop">Ends the call before the message is sent.</param>
    /// <exception cref="SocketException">The message was not sent completely; with TLS also an <see cref="IOException"/>.</exception>
    /// <exception cref="IOException">The receiver did not acknowledge the message.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// One side does not accept the other's certificate.
    /// </exception>
    internal async Task SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> message, ReadOnlyMemory<byte> expectedAck, CancellationToken stop)
    {
        if (!IsOpen || time.GetElapsedTime(opened) > Timeouts.MaxConnectionAge)
            Close();
        try
        {
            if (socket is null)
                (socket, opened) = (await ConnectAsync(stop), time.GetTimestamp());
            if (tls is not null)
                secure ??= await SecureAsync(socket, tls.Read(address.Host), stop);
            if (expectedAck.IsEmpty)
                secure?.Watch();
            var open = socket;
            foreach (var chunk in message)
                await WithTimeoutAsync(Timeouts.Write, soon => SendAsync(open, chunk, soon), stop);
            if (!expectedAck.IsEmpty)
                await WithTimeoutAsync(Timeouts.Ack, soon => ReceiveAsync(open, expectedAck, soon), stop);
        }
        catch
        {
            Close();
            throw;
        }
    }

    public void Dispose() => Close();

    /// <summary>
    /// Receivers send nothing but acknowledgements, which have been read. So a readable socket means that the receiver has closed the
    /// connection, and anything written after that would be lost.
    /// </summary>
    private static bool IsClosed(Socket socket) =>
        socket.SocketType == SocketType.Stream && socket.Poll(0, SelectMode.SelectRead) && socket.Available == 0;

    private void Close()
    {
        secure?.Dispose();
        socket?.Dispose();
        (secure, socket) = (null, null);
    }

    private async Task<int> SendAsync(Socket plain, ReadOnlyMemory<byte> chunk, CancellationToken stop)
    {
        if (secure is not null)
        {
            await secure.SendAsync(chunk, stop);
            return chunk.Length;
        }

        var sent = 0;
        while (sent < chunk.Length)
            sent += await plain.SendAsync(chunk[sent..], stop);
        return sent;
    }

    private async Task<int> ReceiveAsync(Socket plain, ReadOnlyMemory<byte> expectedAck, CancellationToken stop)
    {
        var got = new byte[expectedAck.Length];
        for (var count = 0; count < got.Length;)
        {
            var rest = got.AsMemory(count);
            var more = secure is null ? await plain.ReceiveAsync(rest, stop) : await secure.ReceiveAsync(rest, stop);
            if (more == 0)
                throw new IOException("the receiver closed the connection before it confirmed a line");
            count += more;
        }

        return got.AsSpan().SequenceEqual(expectedAck.Span)
            ? got.Length
            : throw new IOException("the receiver answered something other than the confirmation of the line");
    }

    private Task<SecureLogStream> SecureAsync(Socket plain, SslClientAuthenticationOptions options, CancellationToken stop) =>
        WithTimeoutAsync(ConnectTimeout, soon => SecureLogStream.OpenAsync(plain, options, soon), stop);

    private async Task<Socket> ConnectAsync(CancellationToken stop)
    {
        switch (address.Scheme)
        {
            case "tcp" or LogAddress.Tls or LogAddress.FluentdTls:
                var tcp = await WithTimeoutAsync(ConnectTimeout, soon => TcpDialer.ConnectAsync(address.Host, address.Port, soon), stop);
                tcp.NoDelay = false; // many short lines share a packet
                return tcp;
            case "udp":
                return await ConnectAsync(new Socket(SocketType.Dgram, ProtocolType.Udp), stop);
            default:
                var (first, second) = address.Scheme == "unix"
                    ? (SocketType.Stream, SocketType.Dgram)
                    : (SocketType.Dgram, SocketType.Stream);
                try
                {
                    return await ConnectAsync(new Socket(AddressFamily.Unix, first, ProtocolType.Unspecified), stop);
                }
                catch (SocketException e) when (e.SocketErrorCode == SocketError.ProtocolType)
                {
                    // /dev/log is a stream socket or a datagram socket, depending on the program that created it.
                    return await ConnectAsync(new Socket(AddressFamily.Unix, second, ProtocolType.Unspecified), stop);
                }
        }
    }

    private async Task<Socket> ConnectAsync(Socket made, CancellationToken stop)
    {
        try
        {
            return await WithTimeoutAsync(ConnectTimeout, async soon =>
            {
                if (address.Path.Length > 0)
                    await made.ConnectAsync(new UnixDomainSocketEndPoint(address.Path), soon);
                else
#pragma warning disable RS0030 // UDP has no handshake, so its addresses cannot race
                    await made.ConnectAsync(address.Host, address.Port, soon);
#pragma warning restore RS0030
                return made;
            }, stop);
        }
        catch
        {
            made.Dispose();
            throw;
        }
    }

    private async Task<T> WithTimeoutAsync<T>(TimeSpan? limit, Func<CancellationToken, Task<T>> work, CancellationToken stop)
    {
        if (limit is not { } timeout)
            return await work(stop);
        using var deadline = new Deadline(timeout, time, stop);
        try
        {
            return await work(deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }
}
