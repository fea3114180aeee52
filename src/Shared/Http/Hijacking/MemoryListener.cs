using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>Gives an HTTP server connections that were made in this process. It has no address of its own.</summary>
internal sealed class MemoryListener : IConnectionListenerFactory, IConnectionListener
{
    private readonly Channel<ConnectionContext> waiting = Channel.CreateUnbounded<ConnectionContext>();

    private MemoryListener()
    {
    }

    public EndPoint EndPoint { get; } = new NoEndPoint();

    /// <summary>Starts a server that lasts as long as the process. It costs nothing while it has no connection.</summary>
    internal static async Task<MemoryListener> StartAsync(
        Action<KestrelServerOptions> configure, Action<ListenOptions> listen, RequestDelegate handle, ILoggerFactory logs)
    {
        var own = new MemoryListener();
        await HttpHost.StartAsync(
            options =>
            {
                configure(options);
                options.Listen(own.EndPoint, listen);
            },
            own, handle, logs, CancellationToken.None);
        return own;
    }

    /// <summary>The server disposes the connection when it has finished with it.</summary>
    internal ValueTask AddAsync(ConnectionContext connection)
    {
        connection.Features.Set<IMemoryPoolFeature>(LargeBlockPool.Instance);
        return waiting.Writer.WriteAsync(connection);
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
}
