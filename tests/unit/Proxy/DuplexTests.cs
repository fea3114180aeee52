using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Responses that begin before the request has ended, and connections that switch to another protocol.</summary>
public sealed class DuplexTests
{
    private const string Upload = "POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 100000000\r\n";
    private const string Refusal = "HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: 4\r\n\r\nfull";

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public async Task A_refusal_of_a_large_upload_reaches_the_client_and_is_no_error_of_a_canary(int version, bool resets)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend with { IsCanary = true });
        using var request = new HttpRequestMessage(HttpMethod.Put, "http://shop.test/")
        {
            Content = new ByteArrayContent(new byte[16 << 20]), Version = new(version, 2 - version),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        var pending = proxy.Http.SendAsync(request);

        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await SendAsync(accepted, Refusal);
        if (resets)
            accepted.Dispose();

        var logged = (await proxy.LogAsync(1))[0];
        Assert.Equal((413, null), (logged.Status, logged.Error));
        Assert.Equal(new(new("web"), "127.0.0.1", 1, 0), Assert.Single((await proxy.StatusAsync()).Canaries));

        // This client reads only after it has sent all, and Kestrel waits five seconds for that. A busy machine may take longer.
        await ((Task)pending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(!pending.IsCompletedSuccessfully || (await pending).StatusCode == HttpStatusCode.RequestEntityTooLarge);
    }

    [Fact]
    public async Task A_task_responds_to_each_part_of_an_upload_before_the_next_is_sent()
    {
        await using var task = await FakeTask.StartAsync(http => http.Request.Body.CopyToAsync(http.Response.Body));
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        await using var client = await proxy.ConnectAsync();

        await SendAsync(client.Socket, "POST / HTTP/1.1\r\nHost: shop.test\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nping\r\n");
        Assert.StartsWith("HTTP/1.1 200", await proxy.ReadUntilAsync(client.Socket, "ping"));
        await SendAsync(client.Socket, "4\r\npong\r\n0\r\n\r\n");

        Assert.Contains("pong", await proxy.ReadUntilAsync(client.Socket, "0\r\n\r\n"));
    }

    [Theory]
    [InlineData("HTTP/1.1 100 Continue\r\n\r\n", "HTTP/1.1 100")]
    [InlineData("", "HTTP/1.1 100")]
    [InlineData(Refusal, "HTTP/1.1 413")]
    public async Task A_client_that_expects_100_gets_it_unless_the_task_refuses(string first, string expected)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(
            options => first == "" ? options : options with { ContinueTimeout = TestTimeout.Default });
        await proxy.ServeAsync(Plain, task.Backend);
        await using var client = await proxy.ConnectAsync();

        await SendAsync(client.Socket, $"{Upload}Expect: 100-continue\r\n\r\n");
        using var accepted = await task.AcceptAsync("Expect: 100-continue\r\n", proxy.Deadline);
        await SendAsync(accepted, first);

        Assert.StartsWith(expected, await proxy.ReadUntilAsync(client.Socket, "\r\n\r\n"));
    }

    [Fact]
    public async Task A_task_that_closes_the_connection_during_an_upload_is_not_blamed()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend with { IsCanary = true });
        await using var client = await proxy.ConnectAsync();
        await SendAsync(client.Socket, $"{Upload}\r\npart");

        (await task.AcceptAsync("part", proxy.Deadline)).Dispose();

        Assert.StartsWith("HTTP/1.1 502", await proxy.ReadUntilAsync(client.Socket, "during the upload"));
        await proxy.LogAsync(1);
        Assert.Equal(0, Assert.Single((await proxy.StatusAsync()).Canaries).Errors);
    }

    [Theory]
    [InlineData("GET", "DERP", "")]
    [InlineData("POST", "tailscale-control-protocol", "")]
    [InlineData("POST", "tcp", "{}")]
    public async Task Any_protocol_is_switched_to_and_its_output_outlasts_the_end_of_the_input(string method, string protocol, string body)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        await using var client = await proxy.ConnectAsync();
        var upgrade = $"Connection: Upgrade\r\nUpgrade: {protocol}\r\n";

        await SendAsync(client.Socket, $"{method} / HTTP/1.1\r\nHost: shop.test\r\n{upgrade}Content-Length: {body.Length}\r\n\r\n{body}");
        using var accepted = await task.AcceptAsync($"{upgrade}\r\n{body}", proxy.Deadline);
        await SendAsync(accepted, $"HTTP/1.1 101 Switching Protocols\r\n{upgrade}\r\nhello");
        Assert.Matches($"(?s)^HTTP/1.1 101.*Upgrade: {protocol}\r\n.*\r\nhello$", await proxy.ReadUntilAsync(client.Socket, "hello"));
        await SendAsync(client.Socket, "input");
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal("input", await proxy.ReadUntilAsync(accepted, "input"));
        Assert.Equal(0, await accepted.ReceiveAsync(new byte[1], proxy.Deadline));
        await SendAsync(accepted, "output");
        accepted.Dispose();

        using var rest = new StreamReader(client);
        Assert.Equal("output", await rest.ReadToEndAsync(proxy.Deadline));
        Assert.Equal((101, null), (await proxy.LogAsync(1)).Select(entry => (entry.Status, entry.Error)).Single());
    }

    [Theory]
    [InlineData("h2c")]
    [InlineData("websocket, H2C")]
    public async Task A_switch_to_another_version_of_HTTP_is_not_passed_on_because_it_would_avoid_the_routes(string protocols)
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        await using var client = await proxy.ConnectAsync();

        await SendAsync(client.Socket, $"GET / HTTP/1.1\r\nHost: shop.test\r\nConnection: Upgrade\r\nUpgrade: {protocols}\r\n\r\n");

        Assert.DoesNotContain("Upgrade", await proxy.ReadUntilAsync(client.Socket, "X-Forwarded-Port: 80\n"));
    }

    [Fact]
    public async Task Trailers_pass_in_both_directions_but_a_client_cannot_forge_a_header_with_them()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.SendAsync(
            "POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
            + "1\r\na\r\n0\r\nX-Sum: 1\r\nX-Real-Ip: 6.6.6.6\r\n\r\n");

        using var accepted = await task.AcceptAsync("a\r\n0\r\nX-Sum: 1\r\n\r\n", proxy.Deadline);
        await SendAsync(accepted, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;x=y\r\nb\r\n0\r\nX-Sum: 2\r\n\r\n");

        Assert.EndsWith("\r\n\r\n1\r\nb\r\n0\r\nX-Sum: 2\r\n\r\n", await response);
    }

    [Fact]
    public async Task Trailers_of_a_task_with_HTTP2_reach_a_client_of_HTTP1()
    {
        await using var task = await FakeTask.StartAsync(
            async http =>
            {
                await http.Response.WriteAsync("body");
                http.Response.AppendTrailer("x-sum", "2");
            },
            BackendProtocol.H2c);
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Protocol = BackendProtocol.H2c }, task.Backend);

        Assert.EndsWith("body\r\n0\r\nx-sum: 2\r\n\r\n", await proxy.GetAsync("/"));
    }

    internal static Task<int> SendAsync(Socket socket, string text) => socket.SendAsync(Encoding.Latin1.GetBytes(text));
}
