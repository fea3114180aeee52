using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>
/// A client that has taken its connection over with a WebSocket handshake (RFC 6455). Every message, text or binary, is a chunk of the
/// input.
/// </summary>
public sealed class WebSocketClient : IAsyncDisposable
{
    private const int ChunkSize = 16 << 10;

    /// <summary>The timeout for the client's response to the end of the output.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly WebSocket socket;
    private readonly CancellationTokenSource over;
    private readonly TimeProvider time;
    private readonly Task receiving;

    internal WebSocketClient(HijackedConnection taken, TimeProvider time)
    {
        this.time = time;
        over = new(Timeout.InfiniteTimeSpan, time);
        socket = WebSocket.CreateFromStream(new DuplexStream(new Pipes(taken)), new WebSocketCreationOptions { IsServer = true });
        var input = new Pipe();
        Connection = new HijackedConnection(input.Reader, PipeWriter.Create(new MessageStream(socket, over)), taken.Stopping);
        receiving = ReceiveAsync(input.Writer);
    }

    /// <summary>The bytes in the client's messages, and those to send to it.</summary>
    public HijackedConnection Connection { get; }

    /// <summary>Accepts the handshake and takes the connection over. Refuse a bad call before this.</summary>
    /// <exception cref="ApiException">The call is not a WebSocket handshake.</exception>
    public static async Task<WebSocketClient> TakeAsync(ApiRequest request, TimeProvider time)
    {
        var headers = request.Http.Request.Headers;
        if (headers.Upgrade is not [{ } protocol] || !protocol.Equals("websocket", StringComparison.OrdinalIgnoreCase)
            || headers.SecWebSocketKey is not [{ Length: > 0 } key])
            throw new ApiException(
                400, $"{request.Http.Request.Path} needs a WebSocket handshake: the headers Upgrade: websocket and Sec-WebSocket-Key");
        if (headers.SecWebSocketVersion is not ["13"])
            throw new ApiException(400, "only version 13 of the WebSocket protocol is supported: set Sec-WebSocket-Version: 13");
        var hijack = request.Http.Features.Get<IHijackFeature>() ?? throw new ApiException(
            501, $"{request.Http.Request.Path} takes over its connection, which this socket does not allow");
        var taken = hijack.Take();
        await taken.Output.WriteAsync(
            Encoding.ASCII.GetBytes($"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: {Accept(key)}\r\n\r\n"), CancellationToken.None);
        return new WebSocketClient(taken, time);
    }

    /// <summary>Notifies the client that the output has ended, and waits for its response.</summary>
    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(CloseTimeout, time);
        try
        {
            await Connection.Output.CompleteAsync();
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, timeout.Token);
            await receiving.WaitAsync(timeout.Token);
        }
        catch (Exception gone) when (gone is WebSocketException or IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client has left without the closing handshake, or does not answer it.
        }

        // The server reads what is left on the connection, so the reading here must have ended.
        await over.CancelAsync();
        await receiving;
        socket.Dispose();
        over.Dispose();
    }

    /// <summary>
    /// Reads until the client closes, independently of the session at the other end of the pipe: a cancelled read would abort the
    /// WebSocket, and with it the closing handshake.
    /// </summary>
    private async Task ReceiveAsync(PipeWriter input)
    {
        try
        {
            while (true)
            {
                var read = await socket.ReceiveAsync(input.GetMemory(ChunkSize), over.Token);
                if (read.MessageType == WebSocketMessageType.Close)
                    break;
                input.Advance(read.Count);
                await input.FlushAsync(over.Token);
            }
        }
        catch (Exception gone) when (gone is WebSocketException or IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client has disconnected, which ends its input too.
        }

        await input.CompleteAsync();
    }

    [SuppressMessage("Security", "CA5350:Do Not Use Weak Cryptographic Algorithms",
        Justification = "RFC 6455 prescribes SHA-1 here, where it protects nothing.")]
    private static string Accept(string key) =>
        Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));

    /// <summary>
    /// Sends each write as a message. A cancelled send would abort the WebSocket, and with it the closing handshake. So a send that has
    /// begun gets <see cref="CloseTimeout"/> to end.
    /// </summary>
    private sealed class MessageStream(WebSocket socket, CancellationTokenSource abort) : AsyncForwardStream
    {
        public override bool CanWrite => true;

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await using var cancel = cancellationToken.Register(() => abort.CancelAfter(CloseTimeout));
            await socket.SendAsync(buffer, WebSocketMessageType.Binary, endOfMessage: true, abort.Token);
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Pipes(HijackedConnection taken) : IDuplexPipe
    {
        public PipeReader Input => taken.Input;

        public PipeWriter Output => taken.Output;
    }
}
