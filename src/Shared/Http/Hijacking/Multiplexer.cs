using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// Serves many connections to an API over one. That one speaks HTTP/2, and each of its streams carries the bytes of an HTTP/1.1 connection:
/// the API's calls cannot be streams themselves, because attach and exec take their connections over.
/// </summary>
public static class Multiplexer
{
    private const int MaxConnections = 10_000;

    /// <summary>The window of ssh. A smaller one would slow down uploads from far away.</summary>
    private const int StreamWindow = 2 << 20;

    /// <summary>So large that streams whose programs do not read hold up no other.</summary>
    private const int ConnectionWindow = 1 << 30;

    /// <summary>A command may pause for any time. With an infinite timeout, Kestrel ends an HTTP/2 connection within a second.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromDays(365);

    /// <param name="configure">Sets the API's limits.</param>
    public static async Task<HijackedHttp2Server> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate serve, ILoggerFactory logs)
    {
        var api = await MemoryListener.StartAsync(configure, Listen, serve, logs);
        return await HijackedHttp2Server.StartAsync(
            server =>
            {
                configure(server);
                server.Limits.KeepAliveTimeout = IdleTimeout;
                server.Limits.Http2.MaxStreamsPerConnection = MaxConnections;
                server.Limits.Http2.InitialStreamWindowSize = StreamWindow;
                server.Limits.Http2.InitialConnectionWindowSize = ConnectionWindow;
            },
            http => new StreamConnection().RunAsync(http, api), logs);

        static void Listen(ListenOptions endpoint)
        {
            endpoint.Protocols = HttpProtocols.Http1;
            endpoint.UseHijack();
        }
    }

    /// <summary>Behaves like a socket: the end of the request's body ends the input, and the output goes on.</summary>
    private sealed class StreamConnection : DefaultConnectionContext
    {
        /// <summary>A writer that paused after each block would change threads with the reader as often.</summary>
        private static readonly PipeOptions Buffers = new(
            LargeBlockPool.Instance, pauseWriterThreshold: 4 * LargeBlockPool.BlockBytes,
            resumeWriterThreshold: 2 * LargeBlockPool.BlockBytes, useSynchronizationContext: false);

        private readonly Pipe input = new(Buffers);
        private readonly Pipe output = new(Buffers);
        private readonly CancellationTokenSource closed = new(); // not disposed: it has no timer, and outlives the server's use

        internal async Task RunAsync(HttpContext http, MemoryListener api)
        {
            Transport = new Pipes(input.Reader, output.Writer);
            ConnectionClosed = closed.Token;
            Features.Set(http.Features.Get<ICallerFeature>());
            using var over = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
            var receiving = ReceiveAsync(http.Request.BodyReader, over.Token);
            await api.AddAsync(this);
            await CopyAsync(output.Reader, http.Response.BodyWriter, over.Token);
            await output.Reader.CompleteAsync();
            await over.CancelAsync();
            await receiving;
        }

        public override void Abort(ConnectionAbortedException abortReason) => output.Reader.CancelPendingRead();

        public override async ValueTask DisposeAsync()
        {
            await input.Reader.CompleteAsync();
            await output.Writer.CompleteAsync();
            await base.DisposeAsync();
        }

        private static async Task CopyAsync(PipeReader from, PipeWriter to, CancellationToken over)
        {
            try
            {
                await from.CopyToAsync(to, over);
            }
            catch (Exception gone) when (gone is OperationCanceledException or IOException)
            {
                // One side has aborted the connection, and the other sees its end.
            }
        }

        private async Task ReceiveAsync(PipeReader body, CancellationToken over)
        {
            await CopyAsync(body, input.Writer, over);
            await input.Writer.CompleteAsync();
            await closed.CancelAsync();
        }

        private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
    }
}
