using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>
/// The HTTP server over real sockets, with a call that takes its connection and echoes in capitals until the client has closed its side.
/// </summary>
public sealed class HijackTests : IAsyncLifetime
{
    private static readonly CancellationToken None = CancellationToken.None;
    private readonly string path = Path.Combine(Path.GetTempPath(), $"orch-hijack-{Guid.NewGuid():N}.sock");
    private readonly TaskCompletionSource cut = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HttpHost host = null!;

    public async ValueTask InitializeAsync()
    {
        var router = new ApiRouter("test", TimeProvider.System, NullLogger<ApiRouter>.Instance);
        router.Map("GET", "/plain", Permission.Admin, r => r.ReplyAsync(new ErrorReply { Message = "plain" }));
        router.Map("POST", "/refused", Permission.Admin, _ => throw new ApiException(409, "not now"));
        router.Map("POST", "/taken", Permission.Admin, TakenAsync);
        router.Map("POST", "/raw", Permission.Admin, RawAsync);
        router.Map("GET", "/socket", Permission.Admin, SocketAsync);
        router.Map("POST", "/spec", Permission.Admin, async r => await r.ReplyAsync(await r.BodyAsync<ExecStartRequest>()));
        router.Map("POST", "/curt", Permission.Admin,
            async r => await (await r.HijackAsync(LogFraming.Raw)).Output.WriteAsync("<end>"u8.ToArray(), None));
        host = await HttpHost.StartAsync(
            server => server.ListenUnixSocket(path, endpoint =>
            {
                endpoint.Protocols = HttpProtocols.Http1;
                endpoint.UseHijack();
            }),
            router.DispatchAsync, NullLoggerFactory.Instance, None);
    }

    public async ValueTask DisposeAsync()
    {
        await host.DisposeAsync();
        File.Delete(path);
    }

    private async Task TakenAsync(ApiRequest request)
    {
        if (request.Http.Request.ContentLength > 0)
            await request.BodyAsync<ExecStartRequest>();
        var client = await request.HijackAsync(LogFraming.Multiplexed);
        try
        {
            while (true)
            {
                var read = await client.Input.ReadAsync(client.Stopping);
                foreach (var segment in read.Buffer)
                    await client.Output.WriteAsync(
                        Encoding.ASCII.GetBytes(Encoding.ASCII.GetString(segment.Span).ToUpperInvariant()), None);
                client.Input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                    break;
            }

            await client.Output.WriteAsync("<end>"u8.ToArray(), None);
        }
        catch (OperationCanceledException)
        {
            cut.SetResult();
        }
    }

    /// <summary>Hijacks the connection with the body still in it, as a proxy does, and sends a large response at once.</summary>
    private static async Task RawAsync(ApiRequest request)
    {
        var client = request.Http.Features.GetRequiredFeature<IHijackFeature>().Take();
        var read = await client.Input.ReadAtLeastAsync(4, None);
        var body = Encoding.ASCII.GetString(read.Buffer);
        client.Input.AdvanceTo(read.Buffer.End);
        await client.Output.WriteAsync(new byte[2_000_000], None);
        await client.Output.WriteAsync(Encoding.ASCII.GetBytes($"<{body}>"), None);
    }

    /// <summary>Echoes in capitals until the client closes or says "bye".</summary>
    private static async Task SocketAsync(ApiRequest request)
    {
        await using var socket = await WebSocketClient.TakeAsync(request, TimeProvider.System);
        var client = socket.Connection;
        while (true)
        {
            var read = await client.Input.ReadAsync(client.Stopping);
            var text = Encoding.ASCII.GetString(read.Buffer);
            client.Input.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted || text == "bye")
                return;
            await client.Output.WriteAsync(Encoding.ASCII.GetBytes(text.ToUpperInvariant()), None);
        }
    }

    [Theory]
    [InlineData(WebSocketMessageType.Text)]
    [InlineData(WebSocketMessageType.Binary)]
    public async Task A_web_socket_carries_bytes_both_ways_and_ends_with_its_handshake(WebSocketMessageType type)
    {
        using var invoker = new HttpMessageInvoker(
            new SocketsHttpHandler { ConnectCallback = async (_, _) => new NetworkStream(await DialAsync(), ownsSocket: true) });
        using var client = new ClientWebSocket();
        await client.ConnectAsync(new Uri("ws://orch/socket"), invoker, None);
        var buffer = new byte[64];
        foreach (var word in (string[])["one", "two"])
        {
            await client.SendAsync(Encoding.ASCII.GetBytes(word), type, endOfMessage: true, None);
            var response = await client.ReceiveAsync(buffer, None);
            Assert.Equal((WebSocketMessageType.Binary, word.ToUpperInvariant()),
                (response.MessageType, Encoding.ASCII.GetString(buffer, 0, response.Count)));
        }

        await client.SendAsync("bye"u8.ToArray(), type, endOfMessage: true, None);
        Assert.Equal(WebSocketMessageType.Close, (await client.ReceiveAsync(buffer, None)).MessageType);
        Assert.Equal(WebSocketCloseStatus.NormalClosure, client.CloseStatus);
        await client.CloseAsync(WebSocketCloseStatus.NormalClosure, null, None);
    }

    [Fact]
    public async Task A_call_that_is_no_web_socket_handshake_is_refused()
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, "GET /socket HTTP/1.1\r\nHost: x\r\n\r\n");
        Assert.Contains("needs a WebSocket handshake", await ReceiveTextAsync(socket, "Key"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_body_left_to_the_hijacking_handler_does_not_cut_the_response_off()
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, "POST /raw HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nbody");
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, None); // the response waits in pipes by now
        Assert.EndsWith("<body>", await ReceiveTextAsync(socket, "<body>"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Content-Length: 209715200\r\n\r\n{")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n900000\r\n{")]
    public async Task A_json_body_past_the_limit_is_refused_with_the_limit_while_the_client_still_sends(string head)
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, "POST /spec HTTP/1.1\r\nHost: x\r\n" + head);
        var sending = SendOnAsync(socket);
        var response = await ReceiveTextAsync(socket, "call takes\"}");
        Assert.StartsWith("HTTP/1.1 413 ", response, StringComparison.Ordinal);
        Assert.Contains(
            """{"message":"the request's body is larger than 8 MB, the most that this call takes"}""", response, StringComparison.Ordinal);
        // Until the server closes the connection.
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task Clients_that_say_nothing_or_end_in_the_middle_do_not_hold_up_others()
    {
        var silent = new List<Socket>();
        for (var i = 0; i < 200; i++)
        {
            silent.Add(await DialAsync());
            using var broken = await DialAsync();
            await SendTextAsync(broken, "POST /spec HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{");
        }

        using var socket = await DialAsync();
        await SendTextAsync(socket, "GET /plain HTTP/1.1\r\nHost: x\r\n\r\n");
        Assert.Contains("plain", await ReceiveTextAsync(socket, "}"), StringComparison.Ordinal);
        silent.ForEach(one => one.Dispose());
    }

    [Fact]
    public async Task A_client_that_is_still_sending_reads_the_end_and_not_a_reset()
    {
        for (var i = 0; i < 100; i++)
        {
            using var socket = await DialAsync();
            await SendTextAsync(socket, Post("/curt", "{}", upgrade: true));
            var sending = SendOnAsync(socket);
            Assert.EndsWith("\r\n\r\n<end>", await ReceiveTextAsync(socket, "never"), StringComparison.Ordinal);
            await sending;
        }
    }

    /// <summary>Says more than a socket holds, until nobody takes it.</summary>
    private static async Task SendOnAsync(Socket socket)
    {
        try
        {
            while (true)
                await socket.SendAsync(new byte[100_000], None);
        }
        catch (SocketException refused)
        {
            Assert.Equal(SocketError.Shutdown, refused.SocketErrorCode);
        }
    }

    private async Task<Socket> DialAsync()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), None);
        return socket;
    }

    private static Task SendTextAsync(Socket socket, string text) => socket.SendAsync(Encoding.ASCII.GetBytes(text), None).AsTask();

    private static async Task<string> ReceiveTextAsync(Socket socket, string until)
    {
        using var limit = new CancellationTokenSource(TestTimeout.Default, TimeProvider.System);
        var heard = "";
        var buffer = new byte[1 << 18];
        while (!heard.Contains(until, StringComparison.Ordinal))
        {
            var count = await socket.ReceiveAsync(buffer, limit.Token);
            if (count == 0)
                break;
            heard += Encoding.ASCII.GetString(buffer, 0, count);
        }

        return heard;
    }

    private static string Post(string to, string body, bool upgrade) =>
        $"POST {to} HTTP/1.1\r\nHost: x\r\n{(upgrade ? "Connection: Upgrade\r\nUpgrade: tcp\r\n" : "")}Content-Length: {body.Length}\r\n\r\n{body}";

    [Theory]
    [InlineData("{}")]
    [InlineData("")]
    public async Task The_response_still_arrives_after_the_end_of_the_clients_input(string body)
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, Post("/taken", body, upgrade: true));
        var head = await ReceiveTextAsync(socket, "\r\n\r\n");
        Assert.StartsWith(
            "HTTP/1.1 101 UPGRADED\r\nContent-Type: application/vnd.docker.multiplexed-stream\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n",
            head, StringComparison.Ordinal);
        await SendTextAsync(socket, "hello");
        Assert.Equal("HELLO", await ReceiveTextAsync(socket, "HELLO"));
        await SendTextAsync(socket, " world");
        socket.Shutdown(SocketShutdown.Send);
        Assert.Equal(" WORLD<end>", await ReceiveTextAsync(socket, "never"));
    }

    [Fact]
    public async Task Calls_before_it_on_the_connection_and_refusals_are_answered_as_ever()
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, "GET /plain HTTP/1.1\r\nHost: x\r\n\r\n");
        Assert.Contains("200 OK", await ReceiveTextAsync(socket, "\"plain\"}"), StringComparison.Ordinal);
        await SendTextAsync(socket, Post("/v1.50/refused", "{}", upgrade: true));
        Assert.Contains("409 Conflict", await ReceiveTextAsync(socket, "not now"), StringComparison.Ordinal);
        await SendTextAsync(socket, Post("/taken", """{"Tty":""", upgrade: true));
        Assert.Contains("400 Bad Request", await ReceiveTextAsync(socket, "not valid JSON"), StringComparison.Ordinal);
        await SendTextAsync(socket, Post("/v1.41/taken", "{}", upgrade: true) + "sent along");
        var head = await ReceiveTextAsync(socket, "SENT ALONG");
        Assert.Contains("Content-Type: application/vnd.docker.raw-stream\r\n", head, StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\nSENT ALONG", head, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_asks_for_no_upgrade_gets_200_and_the_bytes()
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, Post("/taken", "{}", upgrade: false) + "abc");
        var response = await ReceiveTextAsync(socket, "ABC");
        Assert.StartsWith("HTTP/1.1 200 OK\r\nContent-Type: application/vnd.docker.raw-stream\r\n", response, StringComparison.Ordinal);
        socket.Shutdown(SocketShutdown.Send);
        Assert.Equal("<end>", await ReceiveTextAsync(socket, "never"));
    }

    [Fact]
    public async Task A_server_that_stops_notifies_handlers_of_hijacked_connections()
    {
        using var socket = await DialAsync();
        await SendTextAsync(socket, Post("/taken", "{}", upgrade: true));
        await ReceiveTextAsync(socket, "\r\n\r\n");
        socket.Shutdown(SocketShutdown.Send); // from here on only the server's own word can end it early
        await ReceiveTextAsync(socket, "<end>");
        using var waiting = await DialAsync();
        await SendTextAsync(waiting, Post("/taken", "{}", upgrade: true));
        await ReceiveTextAsync(waiting, "\r\n\r\n");
        using var timeout = new CancellationTokenSource(TestTimeout.Default, TimeProvider.System);
        await host.StopAsync(timeout.Token);
        await cut.Task.WaitAsync(TestTimeout.Default, TimeProvider.System, None);
        Assert.False(timeout.IsCancellationRequested);
    }
}
