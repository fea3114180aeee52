using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Orchestrator.Proxy.Tcp;
using Orchestrator.Proxy.Telemetry;

namespace Orchestrator.Proxy.Listening;

/// <summary>A connection's first steps: the limit, the PROXY header, TLS, and the choice of a TCP route or of HTTP's version.</summary>
internal sealed class ConnectionSetup(ProxyParts parts, ProxyOptions options)
{
    /// <summary>The time that the aborted requests of a closed connection get to end.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    private readonly ServedTable table = parts.Table;
    private readonly ConnectionTable connections = parts.Connections;
    private readonly TimeProvider time = parts.Clock.Time;
    private readonly TcpForwarder tcp = new(parts, options);

    private static ReadOnlySpan<byte> Http2Preface => "PRI "u8;

    /// <summary>Whether no client of the socket's port speaks HTTP.</summary>
    internal bool IsOnTcpPort(Socket socket) => !table.Routes.Tcp.IsEmpty && table.IsTcpPort(((IPEndPoint)socket.LocalEndPoint!).Port);

    internal async Task RunAsync(ConnectionContext connection, ConnectionDelegate http1, ConnectionDelegate http2)
    {
        var client = new ClientConnection(connection, connections);
        if (connections.TryAdd(client) is not { } entry)
            return;
        try
        {
            var (socket, closed) = (connection.Transport, connection.ConnectionClosed);
            connection.Features.Set(client);
            connection.Transport = new YieldingTransport(socket);
            await ServeAsync(connection, client, http1, http2);
            if (connection is not DirectConnection)
                await SendRestAsync(socket, client, closed);
        }
        finally
        {
            connections.Remove(entry);
        }
    }

    private async Task ServeAsync(ConnectionContext connection, ClientConnection client, ConnectionDelegate http1, ConnectionDelegate http2)
    {
        var isTls = connection is DirectConnection || client.LocalPort == table.Settings.HttpsPort;
        await using var tls = isTls ? new ClientTls(connection) : null;
        if (await NegotiateAsync(connection, client, tls) is not { } isHttp2)
            return;
        if (client.TcpRoute is { } route)
        {
            await tcp.ServeAsync(client, route, tls!);
            return;
        }

        connection.ConnectionId = KestrelRefusals.ToConnectionId(isTls ? "https" : "http", client.PeerText);
        using var transport = client.Http1 = isHttp2 ? null : new(connection);
        await (isHttp2 ? AbandonAfterCloseAsync(http2(connection), connection.ConnectionClosed) : http1(connection));
    }

    /// <summary>
    /// Waits until the client has read the last response, for which Kestrel has no timeout. The connection stays in the table during the
    /// wait, so the limit of connections can close it.
    /// </summary>
    private async Task SendRestAsync(IDuplexPipe socket, ClientConnection client, CancellationToken closed)
    {
        await socket.Input.CompleteAsync();
        await socket.Output.CompleteAsync();
        await Task.Delay(ProxyOptions.DefaultStreamTimeout, time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!closed.IsCancellationRequested)
            client.Abort("the client has not read the response for too long");
    }

    /// <summary>
    /// After a flood of resets, Kestrel may never finish a closed connection of HTTP/2. It would keep its memory and its place in the
    /// table, and the proxy could not exit.
    /// </summary>
    private async Task AbandonAfterCloseAsync(Task serving, CancellationToken closed)
    {
        await serving.WaitAsync(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await serving.WaitAsync(CloseTimeout, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (serving.IsCompleted)
            await serving;
    }

    /// <summary>Returns whether the client speaks HTTP/2; null if it has failed or left.</summary>
    private async Task<bool?> NegotiateAsync(ConnectionContext connection, ClientConnection client, ClientTls? tls)
    {
        using var deadline = new CancellationTokenSource(options.HandshakeTimeout, time);
        try
        {
            // The header is required of a listed address and never read from another: a guess would let clients name any address.
            if (table.Settings.ProxyProtocolFrom.Contains(client.Peer))
                client.AcceptProxyHeader(await ReadProxyHeaderAsync(connection.Transport.Input, deadline.Token));
            if (tls is null)
                return await StartsWithPrefaceAsync(connection.Transport.Input, deadline.Token);
            await tls.HandshakeAsync(client, table, time.GetUtcNow(), deadline.Token);
            return tls.IsHttp2;
        }
        catch (Exception failure) when (failure is InvalidDataException or AuthenticationException)
        {
            var isTcp = connection is DirectConnection || client.TcpRoute is not null;
            var reason = failure is InvalidDataException ? failure.Message
                : isTcp && client.ServerName == "" ? "the client has sent no server name, which a TCP route needs"
                : isTcp && client is { ServerName: not null, TcpRoute: null } ? "no TCP route has this server name and port"
                : client is { ServerName: not null, Certificate: null } ? "the server name has no certificate"
                : "the TLS handshake failed";
            var scheme = isTcp ? TcpForwarder.Scheme : tls is null ? "http" : "https";
            parts.AccessLog.Add(
                AccessRecord.Refusal(time.GetUtcNow(), client.PeerText, scheme, AccessLog.Shorten(client.ServerName ?? ""), reason));
            return null;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            // Health checks and port scans connect and send nothing.
            return null;
        }
    }

    private static async Task<IPAddress?> ReadProxyHeaderAsync(PipeReader input, CancellationToken stop)
    {
        while (true)
        {
            var read = await input.ReadAsync(stop);
            var start = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, ProxyProtocol.MaxHeaderBytes)).ToArray();
            if (ProxyProtocol.Parse(start, out var client) is > 0 and var length)
            {
                input.AdvanceTo(read.Buffer.GetPosition(length));
                return client;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted)
                throw new EndOfStreamException();
        }
    }

    /// <summary>Without TLS, a client of HTTP/2 begins with its preface (RFC 9113, section 3.3). gRPC's clients do so.</summary>
    private static async Task<bool> StartsWithPrefaceAsync(PipeReader input, CancellationToken stop)
    {
        var read = await input.ReadAtLeastAsync(Http2Preface.Length, stop);
        var isHttp2 = new SequenceReader<byte>(read.Buffer).IsNext(Http2Preface);
        input.AdvanceTo(read.Buffer.Start);
        return isHttp2;
    }
}
