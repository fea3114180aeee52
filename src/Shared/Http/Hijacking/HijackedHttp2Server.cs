using System.IO.Pipelines;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// Speaks HTTP/2 on connections that calls have taken over, because Kestrel cannot change to it on a connection that began with HTTP/1.1.
/// It has no address of its own.
/// </summary>
public sealed class HijackedHttp2Server : IConnectionListenerFactory, IConnectionListener
{
    private readonly Channel<ConnectionContext> waiting = Channel.CreateUnbounded<ConnectionContext>();

    private HijackedHttp2Server()
    {
    }

    public EndPoint EndPoint { get; } = new NoEndPoint();

    /// <summary>Starts a server that lasts as long as the process. It costs nothing while it has no connection.</summary>
    public static async Task<HijackedHttp2Server> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate handle, ILoggerFactory logs)
    {
        var own = new HijackedHttp2Server();
        await HttpHost.StartAsync(
            options =>
            {
                configure(options);
                options.Listen(own.EndPoint, endpoint => endpoint.Protocols = HttpProtocols.Http2);
            },
            own, handle, logs, CancellationToken.None);
        return own;
    }

    /// <summary>Serves a connection until the client closes it or the outer server stops.</summary>
    public async Task ServeAsync(HijackedConnection taken)
    {
        var connection = new Connection(taken);
        await using var stopping = taken.Stopping.UnsafeRegister(static c => ((Connection)c!).Abort(), connection);
        await waiting.Writer.WriteAsync(connection);
        await connection.Ended;
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await waiting.Reader.WaitToReadAsync(cancellationToken) && waiting.Reader.TryRead(out var next) ? next : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        waiting.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    private sealed class NoEndPoint : EndPoint
    {
        public override string ToString() => "connections that were taken over";
    }

    private sealed class Connection : DefaultConnectionContext
    {
        private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Connection(HijackedConnection taken) => Transport = new Pipes(taken);

        internal Task Ended => ended.Task;

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            ended.TrySetResult();
        }
    }

    /// <summary>The reader is one of its own, because the server completes it, and the outer server still reads what is left.</summary>
    private sealed class Pipes(HijackedConnection taken) : IDuplexPipe
    {
        public PipeReader Input { get; } = PipeReader.Create(taken.Input.AsStream(leaveOpen: true), new(leaveOpen: true));

        public PipeWriter Output { get; } = taken.Output;
    }
}
