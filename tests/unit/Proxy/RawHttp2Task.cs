using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The two ways in which a task declares a request unprocessed (RFC 9113, section 8.7).</summary>
public enum Http2Refusal
{
    ResetStream,
    GoAway,
}

/// <summary>
/// A task of HTTP/2 whose streams a test ends by hand. It reads every connection: .NET gives a new connection to its first request before
/// it puts the connection into the pool, so a request that follows quickly opens a second one.
/// </summary>
internal sealed class RawHttp2Task : IAsyncDisposable
{
    private const int PrefaceBytes = 24;
    private const byte Data = 0, Headers = 1, ResetStream = 3, Settings = 4, GoAway = 7;
    private const byte EndStream = 1, EndHeaders = 4;

    private readonly RawTask port = new RawTask().Listen();
    private readonly Channel<RequestStream> progress = Channel.CreateUnbounded<RequestStream>();
    private readonly CancellationTokenSource stopping = new();
    private readonly Task serving;
    private int heads;

    internal RawHttp2Task() => serving = ServeNextAsync();

    internal RouteBackend Backend => port.Backend;

    /// <summary>The number of requests that have begun. A task may act on the head alone.</summary>
    internal int Heads => heads;

    /// <summary>Waits for the next frame with which a stream has exactly this body.</summary>
    internal async Task<RequestStream> ReadStreamAsync(string body, bool hasEnded, CancellationToken stop) =>
        await progress.Reader.ReadAllAsync(stop).FirstAsync(stream => stream.Body == body && stream.HasEnded == hasEnded, stop);

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // it ends with the cancellation, or with a closed connection
        stopping.Dispose();
        port.Dispose();
    }

    private async Task ServeNextAsync()
    {
        var accepted = await port.AcceptAsync("", stopping.Token);
        await Task.WhenAll(ReadFramesAsync(accepted), ServeNextAsync());
    }

    private async Task ReadFramesAsync(Socket accepted)
    {
        await using var connection = new NetworkStream(accepted, ownsSocket: true);
        await connection.ReadExactlyAsync(new byte[PrefaceBytes], stopping.Token);
        await connection.WriteAsync(new byte[] { 0, 0, 0, Settings, 0, 0, 0, 0, 0 }, stopping.Token);
        for (var (head, bodies) = (new byte[9], new Dictionary<byte, string>()); ;)
        {
            await connection.ReadExactlyAsync(head, stopping.Token);
            var (payload, id) = (new byte[(head[1] << 8) | head[2]], head[8]);
            await connection.ReadExactlyAsync(payload, stopping.Token);
            if (head[3] == Headers)
                Interlocked.Increment(ref heads);
            if (head[3] != Data)
                continue;
            bodies[id] = bodies.GetValueOrDefault(id) + Encoding.ASCII.GetString(payload);
            await progress.Writer.WriteAsync(new(connection, id, bodies[id], HasEnded: head[4] == EndStream), stopping.Token);
        }
    }

    internal sealed record RequestStream(Stream Connection, byte Id, string Body, bool HasEnded)
    {
        private const byte RefusedStream = 7, Status200 = 0x88;

        internal ValueTask RefuseAsync(Http2Refusal refusal) => Connection.WriteAsync(refusal == Http2Refusal.ResetStream
            ? (byte[])[0, 0, 4, ResetStream, 0, 0, 0, 0, Id, 0, 0, 0, RefusedStream]
            : [0, 0, 8, GoAway, 0, 0, 0, 0, 0, .. new byte[8]]);

        internal ValueTask RespondAsync() =>
            Connection.WriteAsync((byte[])[0, 0, 1, Headers, EndStream | EndHeaders, 0, 0, 0, Id, Status200]);
    }
}
