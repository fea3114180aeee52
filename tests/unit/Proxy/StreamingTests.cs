using System.IO.Pipelines;
using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Each side waits for the other, so these tests would never end through a proxy that buffers.</summary>
public sealed class StreamingTests
{
    private static readonly HttpRoute Both = Secure with { Schemes = RouteSchemes.Both };

    [Theory]
    [InlineData("http", 1, BackendProtocol.Http)]
    [InlineData("http", 2, BackendProtocol.Http)]
    [InlineData("https", 1, BackendProtocol.H2c)]
    [InlineData("https", 2, BackendProtocol.Https)]
    public async Task Each_protocol_of_a_client_reaches_each_protocol_of_a_task(string scheme, int version, BackendProtocol protocol)
    {
        await using var task = await FakeTask.EchoAsync(protocol: protocol);
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both with { Protocol = protocol }, task.Backend);
        using var request = Request(HttpMethod.Post, scheme, version);
        request.Content = new StringContent("body");

        using var response = await proxy.Http.SendAsync(request);

        Assert.Equal(version, response.Version.Major);
        Assert.Matches($"(?si)^task /\n.*X-Forwarded-Proto: {scheme}\n.*body$", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("ws", 1)]
    [InlineData("wss", 1)]
    [InlineData("wss", 2)]
    public async Task A_WebSocket_carries_messages_and_its_close(string scheme, int version)
    {
        await using var task = await FakeTask.StartAsync(EchoSocketAsync);
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both, task.Backend);

        using var socket = await OpenSocketAsync(proxy, scheme, version);

        await AssertEchoAsync(socket, proxy.Deadline);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "done", proxy.Deadline);
        Assert.Equal("bye", socket.CloseStatusDescription);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_gRPC_call_streams_in_both_directions_and_ends_with_its_trailers(string scheme)
    {
        await using var task = await FakeTask.StartAsync(EchoCallAsync, BackendProtocol.H2c);
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both, task.Backend);
        var (sent, buffer) = (new Pipe(), new byte[4]);

        using var response = await CallAsync(proxy, scheme, sent.Reader);

        var received = await response.Content.ReadAsStreamAsync();
        foreach (var message in new[] { "ping", "pong" })
        {
            await sent.Writer.WriteAsync(Encoding.ASCII.GetBytes(message));
            await received.ReadExactlyAsync(buffer, proxy.Deadline);
            Assert.Equal(message, Encoding.ASCII.GetString(buffer));
        }

        await sent.Writer.CompleteAsync();
        Assert.Equal(0, await received.ReadAsync(buffer, proxy.Deadline));
        Assert.Equal(["0"], response.TrailingHeaders.GetValues("grpc-status"));
    }

    [Fact]
    public async Task A_request_that_calls_itself_gRPC_has_the_limit_of_the_body_too()
    {
        await using var task = await FakeTask.EchoAsync(protocol: BackendProtocol.H2c);
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both with { MaxBody = 3 }, task.Backend);

        using var response = await CallAsync(proxy, "http", PipeReader.Create(new MemoryStream("1234"u8.ToArray())));

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Fact]
    public async Task The_headers_and_each_part_of_a_response_arrive_before_the_next_and_the_task_learns_that_its_client_left()
    {
        var (hasHeaders, left) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var task = await FakeTask.StartAsync(async http =>
        {
            await using var registration = http.RequestAborted.Register(left.SetResult);
            await http.Response.Body.FlushAsync();
            await hasHeaders.Task;
            await http.Response.WriteAsync("data: 1\n");
            await left.Task;
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both, task.Backend);

        using (var reader = new StreamReader(await proxy.ConnectAsync()))
        {
            await reader.BaseStream.WriteAsync("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"u8.ToArray());
            Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(proxy.Deadline));
            hasHeaders.SetResult();
            while (await reader.ReadLineAsync(proxy.Deadline) is var line and not "data: 1")
                Assert.NotNull(line);
        }

        await left.Task.WaitAsync(proxy.Deadline);
    }

    [Fact]
    public async Task An_upload_above_the_default_limit_of_Kestrel_arrives()
    {
        await using var task = await FakeTask.StartAsync(async http =>
        {
            await http.Request.Body.CopyToAsync(Stream.Null);
            await http.Response.WriteAsync($"{http.Request.ContentLength}");
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both, task.Backend);

        using var response = await proxy.Http.PutAsync("http://shop.test/", new ByteArrayContent(new byte[31_000_000]));

        Assert.Equal("31000000", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Bodies_of_many_TLS_records_arrive_unchanged_in_both_directions(int version)
    {
        await using var task = await FakeTask.StartAsync(async http =>
        {
            using var received = new MemoryStream();
            await http.Request.Body.CopyToAsync(received);
            await http.Response.Body.WriteAsync(received.ToArray());
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Both, task.Backend);
        var body = RandomNumberGenerator.GetBytes(3_000_001);
        using var request = Request(HttpMethod.Post, "https", version);
        request.Content = new ByteArrayContent(body);

        using var response = await proxy.Http.SendAsync(request, proxy.Deadline);

        Assert.Equal(SHA256.HashData(body), SHA256.HashData(await response.Content.ReadAsByteArrayAsync(proxy.Deadline)));
    }

    internal static async Task<ClientWebSocket> OpenSocketAsync(TestProxy proxy, string scheme, int version)
    {
        var socket = new ClientWebSocket();
        (socket.Options.HttpVersion, socket.Options.HttpVersionPolicy) = (new(version, 2 - version), HttpVersionPolicy.RequestVersionExact);
        await socket.ConnectAsync(new($"{scheme}://shop.test/"), proxy.Http, proxy.Deadline);
        return socket;
    }

    internal static async Task AssertEchoAsync(WebSocket socket, CancellationToken stop)
    {
        var buffer = new byte[16];
        await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, stop);
        Assert.Equal("hello", Encoding.ASCII.GetString(buffer, 0, (await socket.ReceiveAsync(buffer, stop)).Count));
    }

    /// <summary>Echoes the messages of a WebSocket, and responds to other requests with "ok".</summary>
    internal static async Task EchoSocketAsync(HttpContext http)
    {
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            await http.Response.WriteAsync("ok");
            return;
        }

        var key = Encoding.ASCII.GetBytes(http.Request.Headers.SecWebSocketKey + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
        http.Response.Headers.SecWebSocketAccept = Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.SHA1, key));
        http.Response.Headers.Upgrade = "websocket";
        using var socket = WebSocket.CreateFromStream(await upgrade.UpgradeAsync(), new() { IsServer = true });
        var buffer = new byte[16];
        while (await socket.ReceiveAsync(buffer, CancellationToken.None) is { MessageType: not WebSocketMessageType.Close } message)
            await socket.SendAsync(buffer[..message.Count], message.MessageType, message.EndOfMessage, CancellationToken.None);
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "bye", CancellationToken.None);
    }

    private static async Task EchoCallAsync(HttpContext http)
    {
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.FlushAsync();
        await http.Request.Body.CopyToAsync(http.Response.Body);
        http.Response.AppendTrailer("grpc-status", "0");
    }

    private static async Task<HttpResponseMessage> CallAsync(TestProxy proxy, string scheme, PipeReader body)
    {
        var request = Request(HttpMethod.Post, scheme, 2);
        request.Content = new DuplexContent(body) { Headers = { ContentType = new("application/grpc") } };
        return await proxy.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private static HttpRequestMessage Request(HttpMethod method, string scheme, int version) => new(method, $"{scheme}://shop.test/")
    {
        Version = new(version, 2 - version), VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    private sealed class DuplexContent(PipeReader body) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var (source, buffer) = (body.AsStream(), new byte[16]);
            await stream.FlushAsync();
            while (await source.ReadAsync(buffer) is > 0 and var count)
            {
                await stream.WriteAsync(buffer.AsMemory(0, count));
                await stream.FlushAsync();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
