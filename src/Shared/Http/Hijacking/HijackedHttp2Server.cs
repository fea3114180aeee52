using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// Speaks HTTP/2 on connections that calls have taken over, because Kestrel cannot change to it on a connection that began with HTTP/1.1.
/// It has no address of its own.
/// </summary>
public sealed class HijackedHttp2Server
{
    private readonly MemoryListener listener;

    private HijackedHttp2Server(MemoryListener listener) => this.listener = listener;

    /// <inheritdoc cref="MemoryListener.StartAsync"/>
    public static async Task<HijackedHttp2Server> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate handle, ILoggerFactory logs) =>
        new(await MemoryListener.StartAsync(configure, endpoint => endpoint.Protocols = HttpProtocols.Http2, handle, logs));

    /// <summary>Serves a connection until the client closes it or the outer server stops.</summary>
    /// <param name="caller">The client, for the handler of its calls.</param>
    public async Task ServeAsync(HijackedConnection taken, ICallerFeature? caller = null)
    {
        var connection = new Connection(taken);
        connection.Features.Set(caller);
        await using var stopping = taken.Stopping.UnsafeRegister(static c => ((Connection)c!).Abort(), connection);
        await listener.AddAsync(connection);
        await connection.Ended;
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
        public PipeReader Input { get; } =
            PipeReader.Create(taken.Input.AsStream(leaveOpen: true), new(LargeBlockPool.Instance, leaveOpen: true));

        public PipeWriter Output { get; } = taken.Output;
    }
}
