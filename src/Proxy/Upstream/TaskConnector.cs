using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Upstream;

/// <summary>Opens the channels to one port of a task, in the protocol that each request needs.</summary>
internal sealed class TaskConnector(IPEndPoint endPoint, bool isTls, ProxyOptions options) : IDisposable
{
    private static readonly TimeSpan IdleHttp2Timeout = TimeSpan.FromSeconds(3);

    private readonly Lock guard = new();
    private readonly ConnectionPool pool = new();
    private readonly string origin = $"{(isTls ? "https" : "http")}://{endPoint}";
    private HttpMessageInvoker? http2;

    /// <summary>The task has chosen HTTP/2 in a TLS handshake.</summary>
    private volatile bool prefersHttp2;

    /// <param name="own">The connections of one client, in place of the shared ones.</param>
    /// <exception cref="ConnectFailedException">There is no connection.</exception>
    internal ValueTask<TaskChannel> OpenAsync(TaskRequest request, ConnectionPool? own, MonotonicClock clock)
    {
        var wantsHttp2 = isTls ? prefersHttp2 && own is null : request.Route.Protocol == BackendProtocol.H2c || request.IsGrpc;
        if (wantsHttp2 && request.Upgrade is null)
            return new(OpenHttp2(clock));
        var kept = (own ?? pool).TryTake(isTls ? request.ServerName : null, request.IsIdempotent, clock);
        return kept is null ? new(ConnectAsync(request, own, clock)) : new(kept);
    }

    /// <summary>A connection for a TCP route. It has no user timeout, because its task may pause in reading for any time.</summary>
    /// <exception cref="ConnectFailedException">There is no connection.</exception>
    internal async Task<Socket> OpenTcpAsync(TimeProvider time)
    {
        using var deadline = new Deadline(options.ConnectTimeout, time, CancellationToken.None);
        try
        {
            return await ConnectSocketAsync(TcpKeepAlive.ForClients, deadline.Token);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            throw new ConnectFailedException(failure);
        }
    }

    public void Dispose()
    {
        pool.Dispose();
        http2?.Dispose();
    }

#pragma warning disable CA5359, MA0039 // A task's address comes from the cluster, and no authority signs it.
    private static SslClientAuthenticationOptions AnyCertificate() => new() { RemoteCertificateValidationCallback = (_, _, _, _) => true };
#pragma warning restore CA5359, MA0039

    private Http2Stream OpenHttp2(MonotonicClock clock)
    {
        lock (guard)
        {
            http2 ??= new(CreateHttp2Handler());
            return new(http2, origin, clock);
        }
    }

    private SocketsHttpHandler CreateHttp2Handler()
    {
        var handler = HttpHandlers.Over(async (_, stop) => await OpenSocketAsync(isPlainHttp1: false, stop));
        (handler.ConnectTimeout, handler.PooledConnectionIdleTimeout) = (options.ConnectTimeout, IdleHttp2Timeout);
        (handler.EnableMultipleHttp2Connections, handler.MaxResponseDrainSize, handler.SslOptions) = (true, 0, AnyCertificate());
        handler.RequestHeaderEncodingSelector = Http2Stream.SelectHeaderEncoding;
        handler.ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        return handler;
    }

    private async Task<TaskChannel> ConnectAsync(TaskRequest request, ConnectionPool? own, MonotonicClock clock)
    {
        using var deadline = new Deadline(options.ConnectTimeout, clock.Time, CancellationToken.None);
        Stream? stream = null;
        try
        {
            var socket = await OpenSocketAsync(isPlainHttp1: !isTls, deadline.Token);
            if (!isTls)
                return new Http1Connection(socket, socket, own ?? pool, clock);
            var (tls, settings) = (new SslStream(socket), AnyCertificate());
            (stream, settings.TargetHost) = (tls, request.ServerName);
            settings.ApplicationProtocols = request.Upgrade is null && own is null
                ? [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11]
                : [SslApplicationProtocol.Http11];
            await tls.AuthenticateAsClientAsync(settings, deadline.Token);
            if (tls.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2)
            {
                prefersHttp2 = true;
                return OpenHttp2(clock);
            }

            stream = null;
            return new Http1Connection(socket, tls, own ?? pool, clock) { ServerName = settings.TargetHost };
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException or AuthenticationException or IOException)
        {
            throw new ConnectFailedException(failure);
        }
        finally
        {
            await (stream?.DisposeAsync() ?? default);
        }
    }

    private async Task<BackendStream> OpenSocketAsync(bool isPlainHttp1, CancellationToken stop) =>
        new(await ConnectSocketAsync(options.TaskKeepAlive, stop), isPlainHttp1);

    private async Task<Socket> ConnectSocketAsync(TcpKeepAlive keepAlive, CancellationToken stop)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            SetDscp(RoutePorts.ProxyDscp);
            await socket.ConnectAsync(endPoint, stop);
            SetDscp(0);
            keepAlive.Apply(socket);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        void SetDscp(int value)
        {
            if (endPoint.AddressFamily == AddressFamily.InterNetwork)
                socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.TypeOfService, value << 2);
        }
    }
}

/// <summary>No byte of the request has left the proxy.</summary>
internal sealed class ConnectFailedException(Exception cause) : IOException(cause.Message, cause);
