using System.IO.Pipelines;
using System.Net.Security;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Orchestrator.Shared.Http;

/// <summary>
/// A pipe reader that continues on another thread of the pool when data arrives, not on the thread that received it, because the handler
/// may block its thread, for example while it unpacks an archive. For an endpoint whose other handlers never block
/// (<see cref="HttpHost.StartInlineAsync"/>).
/// </summary>
internal sealed class ThreadPoolPipeReader(PipeReader inner) : PipeReader
{
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var pending = inner.ReadAsync(cancellationToken);
        if (pending.IsCompleted)
            return await pending;
        var read = await pending;
        await Task.Yield();
        return read;
    }

    public override bool TryRead(out ReadResult result) => inner.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);
}

/// <summary>Puts <see cref="ThreadPoolPipeReader"/> into an endpoint's connections.</summary>
public static class ThreadPoolPipeExtensions
{
    /// <summary>
    /// Reads HTTP/1.1 connections through a <see cref="ThreadPoolPipeReader"/> and leaves HTTP/2 connections as they are. Add it after TLS,
    /// which negotiates the protocol.
    /// </summary>
    public static void UseThreadPoolForHttp11(this ListenOptions endpoint) => endpoint.Use(next => async connection =>
    {
        if (connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol.Span.SequenceEqual(
            SslApplicationProtocol.Http11.Protocol.Span) is not true)
        {
            await next(connection);
            return;
        }

        var before = connection.Transport;
        connection.Transport = new Pipes(new ThreadPoolPipeReader(before.Input), before.Output);
        await Task.Yield(); // the first request may have arrived with the end of the handshake
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = before;
        }
    });

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
