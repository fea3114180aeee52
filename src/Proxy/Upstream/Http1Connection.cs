using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Proxy.Upstream;

/// <summary>
/// A connection of HTTP/1.1 to a task. Unlike <see cref="SocketsHttpHandler"/>, it reads the response while it sends the body, so a task
/// may refuse an upload early (RFC 9112, section 9.5) or respond as it reads. This part sends.
/// </summary>
/// <param name="stream">The socket's stream, or TLS on it.</param>
internal sealed partial class Http1Connection(BackendStream socket, Stream stream, ConnectionPool pool, MonotonicClock clock)
    : TaskChannel(clock)
{
    private bool isHeadRequest;
    private bool sendsChunks;
    private bool hasRequestEnd;
    private volatile bool isAborted;

    /// <summary>The name in the TLS handshake; null without TLS.</summary>
    internal string? ServerName { get; init; }

    internal TimeSpan IdleSince { get; private set; }

    private MonotonicClock Clock { get; } = clock;

    internal override void Begin(TaskRequest request)
    {
        var headers = request.Headers;
        socket.BeginRequest();
        (isHeadRequest, sendsChunks, hasRequestEnd) = (request.Method == "HEAD", request.HasBody && headers.ContentLength is null, false);
        (state, hasResponseBytes, Trailers) = (BodyState.Head, false, null);
        Append(request.Method, " ", request.Path, request.Query);
        Append(" HTTP/1.1\r\n"u8);
        AppendFields(headers);
        if (request.Upgrade is { } protocols)
            Append("Connection: Upgrade\r\nUpgrade: ", protocols, "\r\n");
        else if (HopByHop.Lists(headers.TE.ToString(), "trailers"))
            Append("Connection: TE\r\nTE: trailers\r\n"u8);
        if (sendsChunks)
            Append("Transfer-Encoding: chunked\r\n"u8);
        else if (headers.ContentLength is null && request.Method is "POST" or "PUT" or "PATCH")
            Append("Content-Length: 0\r\n"u8);
        Append("\r\n"u8);
    }

    internal override void Write(ReadOnlySequence<byte> part)
    {
        if (part.IsEmpty)
            return;
        if (sendsChunks)
            Append(part.Length.ToString("x", CultureInfo.InvariantCulture), "\r\n");
        base.Write(part);
        if (sendsChunks)
            Append("\r\n"u8);
    }

    internal override bool TryAddEnd(IHeaderDictionary? trailers)
    {
        hasRequestEnd = true;
        if (!sendsChunks)
            return trailers is null;
        Append("0\r\n"u8);
        if (trailers is not null)
            AppendFields(trailers);
        Append("\r\n"u8);
        return true;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    internal override async ValueTask FlushAsync()
    {
        try
        {
            if (!Output.IsEmpty)
                await stream.WriteAsync(Output, CancellationToken.None);
        }
        catch
        {
            hasRequestEnd = false;
            throw;
        }
        finally
        {
            ClearOutput();
        }
    }

    /// <summary>After a switch of protocols, parts are sent as they are.</summary>
    internal void BeginTunnel() => sendsChunks = false;

    /// <summary>Ends the sending direction of a tunnel.</summary>
    internal void ShutDownSending() => socket.TryShutDownSending();

    internal override void Abort()
    {
        isAborted = true;
        socket.Dispose();
    }

    internal override void Release()
    {
        OnSilence = null;
        if (isAborted || !hasRequestEnd || state != BodyState.Complete || parser.Closes || start < end)
        {
            Dispose();
            return;
        }

        // This read shows a close, or bytes that nobody asked for, without a further system call. It is also that of the next response.
        Shrink();
#pragma warning disable CA2012 // it is consumed once, by the next receive; a Task would be one allocation for each request
        readAhead = stream.ReadAsync(small, CancellationToken.None);
#pragma warning restore CA2012
        hasReadAhead = true;
        IdleSince = Clock.Now;
        pool.Return(this);
    }

    public override void Dispose()
    {
        base.Dispose();
        if (!isAborted)
            socket.TryShutDownSending(); // .NET resets a connection that it closes during a read
        socket.Dispose();
        stream.Dispose();
    }

    private protected override void Expire()
    {
        if (pool.TryRemove(this))
            Dispose();
        else
            base.Expire();
    }

    private void AppendFields(IHeaderDictionary headers)
    {
        foreach (var (name, values) in headers)
        {
            for (var i = HopByHop.Includes(name) ? values.Count : 0; i < values.Count; i++)
                AppendField(name, values[i]!);
        }
    }

    private void AppendField(string name, string value)
    {
        var line = Reserve(name.Length + value.Length + 4);
        Encoding.Latin1.GetBytes(name, line);
        Encoding.Latin1.GetBytes(value, line[(name.Length + 2)..]);
        (line[name.Length], line[name.Length + 1], line[^2], line[^1]) = ((byte)':', (byte)' ', (byte)'\r', (byte)'\n');
    }

    private void Append(params ReadOnlySpan<string> texts)
    {
        foreach (var text in texts)
            Encoding.Latin1.GetBytes(text, Reserve(text.Length));
    }
}
