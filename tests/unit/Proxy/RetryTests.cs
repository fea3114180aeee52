using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Tasks that refuse, close, hang and die.</summary>
public sealed class RetryTests
{
    private const string HeadEnd = "\r\n\r\n";

    private static readonly byte[] Ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"u8.ToArray();

    [Fact]
    public async Task A_request_with_a_long_body_that_a_task_refuses_goes_to_another_one()
    {
        using var dead = new RawTask();
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, dead.Backend, task.Backend);
        var body = new string('x', 2 * RequestBody.MaxReplayBytes);

        for (var i = 0; i < 3; i++)
        {
            using var response = await proxy.Http.PostAsync("http://shop.test/", new StringContent(body));
            Assert.EndsWith($"\n{body}", await response.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task A_request_waits_for_the_first_backend_and_then_for_its_port()
    {
        using var task = new RawTask();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain);
        var response = proxy.GetAsync("/");
        await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Connections == 1);

        await proxy.ServeAsync(Plain, task.Backend);
        using var accepted = await task.Listen().AcceptAsync(HeadEnd, proxy.Deadline);
        await accepted.SendAsync(Ok);

        Assert.EndsWith("ok", await response);
    }

    [Fact]
    public async Task The_wait_is_bounded_and_the_response_names_the_cause()
    {
        using var dead = new RawTask();
        await using var proxy = await StartAsync(options => options with { BackendWait = TimeSpan.FromMilliseconds(50) });

        await proxy.ServeAsync(Plain);
        Assert.Matches("(?s)^HTTP/1.1 503.*the service has no running task", await proxy.GetAsync("/"));
        await proxy.ServeAsync(Plain, dead.Backend);
        Assert.Matches("(?s)^HTTP/1.1 502.*cannot connect to the task: Connection refused", await proxy.GetAsync("/"));
    }

    [Theory]
    [InlineData("GET", "", true)]
    [InlineData("PUT", "body", true)]
    [InlineData("POST", "body", false)]
    [InlineData("POST", "", false)]
    public async Task A_request_that_a_task_has_read_is_only_sent_again_if_it_is_idempotent(string method, string body, bool isRepeated)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var length = body.Length > 0 ? $"\r\nContent-Length: {body.Length}" : "";
        var response = proxy.SendAsync($"{method} / HTTP/1.1\r\nHost: shop.test\r\nConnection: close{length}{HeadEnd}{body}");

        (await task.AcceptAsync(HeadEnd + body, proxy.Deadline)).Dispose();
        using var second = isRepeated ? await task.AcceptAsync(HeadEnd + body, proxy.Deadline) : null;
        second?.Send(Ok);

        Assert.StartsWith(isRepeated ? "HTTP/1.1 200" : "HTTP/1.1 502", await response);
        Assert.False(task.HasPending);
    }

    [Fact]
    public async Task A_request_that_kills_its_tasks_is_repeated_once()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.GetAsync("/");

        for (var attempt = 0; attempt < 2; attempt++)
            (await task.AcceptAsync(HeadEnd, proxy.Deadline)).Dispose();

        Assert.StartsWith("HTTP/1.1 502", await response);
        Assert.False(task.HasPending);
    }

    [Fact]
    public async Task A_request_that_crosses_the_close_of_an_idle_connection_is_sent_again_if_it_is_idempotent()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var first = proxy.GetAsync("/");
        using var idle = await task.AcceptAsync(HeadEnd, proxy.Deadline);
        await idle.SendAsync(Ok);
        await first;
        await proxy.LogAsync(1);

        DropIncoming(idle);
        var response = proxy.SendAsync("PUT / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody");
        await proxy.UntilAsync(async () => await proxy.InFlightAsync(task.Backend) == 1);
        idle.Shutdown(SocketShutdown.Send);
        using var fresh = await task.AcceptAsync($"{HeadEnd}body", proxy.Deadline);
        await fresh.SendAsync(Ok);

        Assert.StartsWith("HTTP/1.1 200", await response);
    }

    [Fact]
    public async Task A_request_to_a_host_that_has_stopped_responding_is_sent_again()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { TaskKeepAlive = new(1, 1, 1) { AlsoWhileSending = true } });
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.GetAsync("/");
        using var cut = await task.AcceptAsync(HeadEnd, proxy.Deadline);

        DropIncoming(cut);

        using var fresh = await task.AcceptAsync(HeadEnd, proxy.Deadline);
        await fresh.SendAsync(Ok);
        Assert.EndsWith("ok", await response);
    }

    [Fact]
    public async Task An_upload_has_no_user_timeout_so_that_a_task_may_pause_in_reading_it()
    {
        using var task = new RawTask().Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, task.Backend.Port!.Value);
        new ProxyOptions("unused").TaskKeepAlive.Apply(socket);
        await using var stream = new BackendStream(socket, isPlainHttp1: true);

        await stream.WriteAsync(new byte[BackendStream.MinReceiveWindow]);
        Assert.Equal(10_000, UserTimeout(socket));
        await stream.WriteAsync(new byte[1]);
        Assert.Equal(0, UserTimeout(socket));
    }

    [Theory]
    [InlineData("body", "", Http2Refusal.ResetStream)]
    [InlineData("body", "", Http2Refusal.GoAway)]
    [InlineData("bo", "dy", Http2Refusal.ResetStream)]
    [InlineData("bo", "dy", Http2Refusal.GoAway)]
    public async Task A_POST_whose_HTTP2_stream_the_task_refuses_is_sent_once_more(string start, string rest, Http2Refusal refusal)
    {
        await using var task = new RawHttp2Task();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Protocol = BackendProtocol.H2c }, task.Backend);
        var client = await proxy.ConnectAsync();
        var response = proxy.SendAsync(
            $"POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\nContent-Length: 4{HeadEnd}{start}", client);

        await (await task.ReadStreamAsync(start, hasEnded: rest == "", proxy.Deadline)).RefuseAsync(refusal);
        if (rest != "")
        {
            await task.ReadStreamAsync(start, hasEnded: false, proxy.Deadline);
            await client.WriteAsync(Encoding.ASCII.GetBytes(rest), proxy.Deadline);
        }

        await (await task.ReadStreamAsync("body", hasEnded: true, proxy.Deadline)).RespondAsync();
        Assert.StartsWith("HTTP/1.1 200", await response);
        Assert.Equal(2, task.Heads);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_is_stale_only_if_the_task_had_closed_it_before_the_request_arrived(bool closesFirst)
    {
        using var task = new RawTask().Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, task.Backend.Port!.Value);
        await using var stream = new BackendStream(socket, isPlainHttp1: true);
        using var accepted = await task.AcceptAsync("", CancellationToken.None);

        if (closesFirst)
            accepted.Dispose();
        Assert.Equal(closesFirst, socket.Poll(closesFirst ? TestTimeout.Default : TimeSpan.Zero, SelectMode.SelectRead));
        await stream.WriteAsync("x"u8.ToArray());
        if (!closesFirst)
        {
            await accepted.ReceiveAsync(new byte[1]);
            accepted.Dispose();
        }

        var failure = await Record.ExceptionAsync(async () => Assert.Equal(0, await stream.ReadAsync(new byte[1])))
            ?? stream.DescribeClose();
        Assert.IsType<IOException>(failure, exactMatch: false);
        Assert.Equal(closesFirst, failure is StaleConnectionException);
    }

    [Theory]
    [InlineData("Content-Length: 10\r\n\r\npart")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n4\r\npart\r\n")]
    public async Task A_response_that_a_task_breaks_off_is_cut_for_the_client_and_counts_as_an_error(string rest)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var pending = proxy.Http.GetStreamAsync("http://shop.test/");
        using var accepted = await task.AcceptAsync(HeadEnd, proxy.Deadline);
        await accepted.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\n{rest}"));
        await using var body = await pending;

        accepted.Dispose();

        await Assert.ThrowsAnyAsync<IOException>(() => body.CopyToAsync(Stream.Null, proxy.Deadline));
        Assert.Equal("the task broke off its response", (await proxy.LogAsync(1))[0].Error);
        Assert.Equal(1, (await proxy.StatusAsync()).Traffic[0].Errors);
    }

    [Theory]
    [InlineData("SSH-2.0-OpenSSH\r\n")]
    [InlineData("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab")]
    public async Task A_response_that_is_not_valid_becomes_502(string text)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.GetAsync("/");

        using var accepted = await task.AcceptAsync(HeadEnd, proxy.Deadline);
        await accepted.SendAsync(Encoding.ASCII.GetBytes(text));

        Assert.StartsWith("HTTP/1.1 502", await response);
    }

    [Fact]
    public async Task A_task_that_hangs_gives_504()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { IdleTimeout = TimeSpan.FromMilliseconds(50) });
        await proxy.ServeAsync(Plain, task.Backend);

        Assert.StartsWith("HTTP/1.1 504", await proxy.GetAsync("/"));
    }

    [Fact]
    public async Task A_service_that_hangs_gets_a_bounded_number_of_requests_and_the_others_go_on()
    {
        using var hanging = new RawTask().Listen();
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync(options => options with { MaxServiceRequests = 1 });
        await proxy.ServeAsync(Plain, hanging.Backend);
        await proxy.ApplyAsync(Service("other", [Plain with { Host = "other.test" }], task.Backend));
        var held = proxy.GetAsync("/");
        using var accepted = await hanging.AcceptAsync(HeadEnd, proxy.Deadline);

        Assert.StartsWith("HTTP/1.1 503", await proxy.GetAsync("/"));
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", host: "other.test"));
        await accepted.SendAsync(Ok);
        Assert.EndsWith("ok", await held);
    }

    /// <summary>TCP_USER_TIMEOUT in milliseconds (tcp(7)).</summary>
    internal static int UserTimeout(Socket socket)
    {
        var value = new byte[sizeof(int)];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, 18, value);
        return BitConverter.ToInt32(value);
    }

    /// <summary>Attaches a filter that accepts no packet, so a request stays on its way (SO_ATTACH_FILTER, socket(7)).</summary>
    private static unsafe void DropIncoming(Socket socket)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a filter on a TCP socket needs root in newer kernels");
        var returnZero = 6UL;
        socket.SetRawSocketOption(1, 26, MemoryMarshal.AsBytes<nint>([1, (nint)(&returnZero)]));
    }
}
