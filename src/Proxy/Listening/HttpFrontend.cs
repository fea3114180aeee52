using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orchestrator.Proxy.Tcp;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// Kestrel, fed with the sockets that the proxy has accepted, so that ports can come and go while it runs. An endpoint of Kestrel speaks
/// one version of HTTP without TLS, so there is one for each, and connections of the first are passed to the second. Kestrel
/// also keeps the connections of TCP routes, so that one stop ends both kinds.
/// </summary>
internal sealed class HttpFrontend : IConnectionListenerFactory, IDisposable
{
    internal const int MaxRequestLineBytes = 16 << 10;
    internal const int MaxHeaderBytes = 64 << 10;
    internal const int MaxHeaders = 200;
    internal const int MaxStreams = 100;

    internal static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(20);
    internal static readonly TimeSpan KeepAliveTimeout = TimeSpan.FromMinutes(3);

    private const int BufferBytes = 128 << 10;

    private static readonly IPEndPoint Http1 = new(IPAddress.None, 1);
    private static readonly IPEndPoint Http2 = new(IPAddress.None, 2);

    /// <summary>Kestrel's loop runs on the thread that has accepted the socket, and passes the connection to the thread pool.</summary>
    private readonly Channel<Socket> accepted =
        Channel.CreateBounded<Socket>(new BoundedChannelOptions(64) { AllowSynchronousContinuations = true });

    private readonly SocketConnectionContextFactory transports;
    private readonly KestrelServer server;
    private readonly ConnectionSetup setup;

    internal HttpFrontend(ConnectionSetup setup, ILoggerFactory logs)
    {
        this.setup = setup;

        // Nothing on the path of a request blocks, so the thread that polls a socket can handle its request.
        transports = new(
            new() { UnsafePreferInlineScheduling = true, WaitForDataBeforeAllocatingBuffer = false, MaxReadBufferSize = BufferBytes },
            logs.CreateLogger<SocketTransportFactory>());
        var options = CreateOptions();
        ConnectionDelegate? http2 = null;
        options.Listen(Http2, endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http2;
            endpoint.Use(next => http2 = next);
        });
        options.Listen(Http1, endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http1;
            endpoint.Use(next => connection => setup.RunAsync(connection, next, http2!));
        });
        server = new(Options.Create(options), this, logs);
    }

    internal Task StartAsync(ProxyApplication application) => server.StartAsync(application, CancellationToken.None);

    /// <summary>Blocks while Kestrel is behind.</summary>
    internal void Serve(Socket socket) => accepted.Writer.WriteAsync(socket).AsTask().GetAwaiter().GetResult();

    /// <summary>Closes idle connections, lets requests finish until <paramref name="timeout"/> is cancelled, and aborts the rest.</summary>
    internal Task StopAsync(CancellationToken timeout) => server.StopAsync(timeout);

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(new Listener(endpoint, endpoint.Equals(Http1) ? accepted : Channel.CreateBounded<Socket>(1), Wrap));

    public void Dispose()
    {
        server.Dispose();
        transports.Dispose();
    }

    private ConnectionContext Wrap(Socket socket) => setup.IsOnTcpPort(socket) ? new DirectConnection(socket) : transports.Create(socket);

    private static KestrelServerOptions CreateOptions() => new()
    {
        AddServerHeader = false,

        // Every byte of a header passes unchanged.
        RequestHeaderEncodingSelector = _ => Encoding.Latin1,
        ResponseHeaderEncodingSelector = _ => Encoding.Latin1,
        Limits =
        {
            MaxRequestLineSize = MaxRequestLineBytes, MaxRequestHeadersTotalSize = MaxHeaderBytes, MaxRequestHeaderCount = MaxHeaders,
            MaxRequestBufferSize = BufferBytes, MaxRequestBodySize = null, RequestHeadersTimeout = HeadersTimeout,
            KeepAliveTimeout = KeepAliveTimeout,

            // A rate that is missed ends a whole connection of HTTP/2, without a reason. So each request has its own timeout of silence,
            // and this rate only ends the writes that no request watches.
            MinRequestBodyDataRate = null, MinResponseDataRate = new(100, ProxyOptions.DefaultStreamTimeout + TimeSpan.FromMinutes(1)),
            Http2 = { MaxStreamsPerConnection = MaxStreams, MaxRequestHeaderFieldSize = MaxHeaderBytes },
        },
    };

    private sealed class Listener(EndPoint endPoint, Channel<Socket> sockets, Func<Socket, ConnectionContext> wrap) : IConnectionListener
    {
        public EndPoint EndPoint => endPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await sockets.Reader.WaitToReadAsync(cancellationToken) && sockets.Reader.TryRead(out var socket))
            {
                try
                {
                    return wrap(socket);
                }
                catch (SocketException)
                {
                    socket.Dispose(); // the client has reset the connection already
                }
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            sockets.Writer.TryComplete();
            return ValueTask.CompletedTask;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
