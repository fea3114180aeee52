using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// Connection hijacking: middleware between the socket and the HTTP server that lets a call take its connection over. Kestrel's own upgrade
/// is of no use here: it refuses requests with a body, and treats the end of the client's input as the end of the connection.
/// </summary>
public static class Hijack
{
    /// <summary>Lets the calls of this endpoint take their connections over.</summary>
    public static void UseHijack(this ListenOptions endpoint) => endpoint.Use(next => async connection =>
    {
        if (connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol.Span.SequenceEqual("h2"u8) is true)
        {
            await next(connection); // many calls share the connection, so none may take it over
            return;
        }

        await using var own = new HijackableConnection(connection);
        connection.Features.Set<IHijackFeature>(own);
        await next(own);
        await own.FinishAsync();
    });
}

/// <summary>
/// Wraps the HTTP server's connection, so that a call can hijack it. Once a call has taken it over, the server reads and writes nothing on
/// it, and it does not end before the call does.
/// </summary>
internal sealed class HijackableConnection : ConnectionContext, IHijackFeature
{
    private readonly ConnectionContext inner;
    private readonly CancellationTokenSource closed = new();
    private readonly CancellationTokenRegistration closing;
    private readonly HijackableReader reader;
    private readonly HijackableWriter writer;
    private readonly Lock guard = new();
    private HijackedConnection? taken;
    private bool ended;

    internal HijackableConnection(ConnectionContext inner)
    {
        this.inner = inner;
        reader = new HijackableReader(inner.Transport.Input);
        writer = new HijackableWriter(inner.Transport.Output);
        Transport = new Pipes(reader, writer);
        closing = inner.ConnectionClosed.UnsafeRegister(static own => ((HijackableConnection)own!).InnerClosed(), this);
    }

    public override string ConnectionId
    {
        get => inner.ConnectionId;
        set => inner.ConnectionId = value;
    }

    public override IFeatureCollection Features => inner.Features;

    public override IDictionary<object, object?> Items
    {
        get => inner.Items;
        set => inner.Items = value;
    }

    public override IDuplexPipe Transport { get; set; }

    public override EndPoint? LocalEndPoint
    {
        get => inner.LocalEndPoint;
        set => inner.LocalEndPoint = value;
    }

    public override EndPoint? RemoteEndPoint
    {
        get => inner.RemoteEndPoint;
        set => inner.RemoteEndPoint = value;
    }

    public override CancellationToken ConnectionClosed
    {
        get => closed.Token;
        set => throw new NotSupportedException("ConnectionClosed cannot be replaced: it follows the socket");
    }

    /// <summary>
    /// The server aborts for reasons of its own, above all a request body that was never read. It may not abort a connection that a call
    /// has taken over.
    /// </summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        lock (guard)
        {
            if (taken is not null)
                return;
        }

        inner.Abort(abortReason);
    }

    public bool IsTaken
    {
        get
        {
            lock (guard)
                return taken is not null;
        }
    }

    public HijackedConnection Take()
    {
        var stopping = inner.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? CancellationToken.None;
        var socket = inner.Features.Get<ITlsConnectionFeature>() is null ? inner.Features.Get<IConnectionSocketFeature>()?.Socket : null;
        var own = new HijackedConnection(inner.Transport.Input, inner.Transport.Output, stopping, socket);
        lock (guard)
        {
            if (taken is not null)
                throw new InvalidOperationException("the connection has been taken over already");
            taken = own;
        }

        reader.Leave();
        writer.Leave();
        return own;
    }

    /// <summary>
    /// Called when the server has finished with the connection. One that was taken over is closed after everything written to it has been
    /// sent.
    /// </summary>
    internal async Task FinishAsync()
    {
        if (taken is null)
            return;
        await taken.EndAsync();
        await inner.Transport.Input.CompleteAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        await closing.DisposeAsync();
        lock (guard)
        {
            ended = true;
            closed.Dispose();
        }

        await base.DisposeAsync();
    }

    /// <summary>
    /// The client has closed at least its sending side. For HTTP the client is then gone. A call that has taken the connection over goes
    /// on, because the client may still be reading.
    /// </summary>
    private void InnerClosed()
    {
        lock (guard)
        {
            if (taken is not null || ended)
                return;
        }

        closed.Cancel();
    }

    private sealed class Pipes(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input { get; } = input;

        public PipeWriter Output { get; } = output;
    }
}
