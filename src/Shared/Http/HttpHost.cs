using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Orchestrator.Shared.Http;

/// <summary>Kestrel and one handler, without ASP.NET's configuration and dependency injection. Starts in milliseconds.</summary>
public sealed class HttpHost : IAsyncDisposable
{
    private readonly KestrelServer server;

    private HttpHost(KestrelServer server) => this.server = server;

    /// <summary>Listens on the endpoints that <paramref name="configure"/> adds.</summary>
    public static Task<HttpHost> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate handle, ILoggerFactory logs, CancellationToken stop) =>
        // Inline scheduling would be faster, but a handler that reads an archive would block the very thread that receives its bytes. A 4
        // KiB buffer for each connection saves a zero-byte read before every read.
        StartAsync(configure, new SocketTransportOptions { WaitForDataBeforeAllocatingBuffer = false }, handle, logs, stop);

    /// <summary>
    /// Like <see cref="StartAsync(Action{KestrelServerOptions}, RequestDelegate, ILoggerFactory, CancellationToken)"/>, for handlers that
    /// never block their thread (see <see cref="ThreadPoolPipeExtensions"/> for those that do). A request is handled by the thread that
    /// received it, and its response is sent by the thread that wrote it.
    /// </summary>
    public static Task<HttpHost> StartInlineAsync(
        Action<KestrelServerOptions> configure, RequestDelegate handle, ILoggerFactory logs, CancellationToken stop) =>
        StartAsync(configure, new SocketTransportOptions { UnsafePreferInlineScheduling = true }, handle, logs, stop);

    private static Task<HttpHost> StartAsync(
        Action<KestrelServerOptions> configure, SocketTransportOptions transport, RequestDelegate handle, ILoggerFactory logs,
        CancellationToken stop) =>
        StartAsync(configure, new SocketTransportFactory(Options.Create(transport), logs), handle, logs, stop);

    /// <summary>Serves the connections of another transport.</summary>
    internal static async Task<HttpHost> StartAsync(
        Action<KestrelServerOptions> configure, IConnectionListenerFactory transport, RequestDelegate handle, ILoggerFactory logs,
        CancellationToken stop)
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        configure(options);
        var kestrel = new KestrelServer(Options.Create(options), transport, logs);
        try
        {
            await kestrel.StartAsync(new Application(handle), stop);
        }
        catch
        {
            kestrel.Dispose();
            throw;
        }

        return new(kestrel);
    }

    /// <summary>
    /// Accepts no more connections, lets calls finish until <paramref name="timeout"/> is cancelled, and then aborts the others.
    /// </summary>
    public Task StopAsync(CancellationToken timeout) => server.StopAsync(timeout);

    public ValueTask DisposeAsync()
    {
        server.Dispose();
        return ValueTask.CompletedTask;
    }

    private sealed class Application(RequestDelegate handle) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => handle(context);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
            // Contexts are not pooled.
        }
    }
}
