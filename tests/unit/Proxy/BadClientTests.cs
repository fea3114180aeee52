using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class BadClientTests
{
    [Theory]
    [InlineData("POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab", 400)]
    [InlineData("POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400)]
    [InlineData("POST / HTTP/1.1\r\nHost: shop.test\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: shop.test\r\nHost: other.test\r\n\r\n", 400)]
    [InlineData("GET http://other.test/ HTTP/1.1\r\nHost: shop.test\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.0\r\n\r\n", 404)]
    [InlineData("CONNECT shop.test:80 HTTP/1.1\r\nHost: shop.test:80\r\nConnection: close\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: shop.test\r\nX: HUGE", 431)]
    [InlineData("GET /HUGE", 414)]
    public async Task An_invalid_request_is_refused_ends_its_connection_and_reaches_no_task(string request, int status)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var huge = new string('x', status == 414 ? HttpFrontend.MaxRequestLineBytes : HttpFrontend.MaxHeaderBytes);

        Assert.StartsWith($"HTTP/1.1 {status}", await proxy.SendAsync(request.Replace("HUGE", huge)));
        Assert.False(task.HasPending);
    }

    [Fact]
    public async Task A_silent_client_is_closed()
    {
        await using var proxy = await StartAsync(options => options with { HandshakeTimeout = TimeSpan.FromMilliseconds(20) });

        Assert.Equal("", await proxy.SendAsync(""));
        Assert.Equal("", await proxy.SendAsync("\u0016\u0003\u0001", await proxy.ConnectAsync(proxy.Config.HttpsPort)));
    }

    [Fact]
    public async Task At_the_limit_a_slow_client_gives_way_and_a_request_in_flight_does_not()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { MaxConnections = 2 });
        await proxy.ServeAsync(Plain, task.Backend);
        var busy = proxy.GetAsync("/");
        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        var slow = proxy.SendAsync("GET / HTTP/1.1\r\nHost: sh");
        await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Connections == 2);

        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/", host: "other.test"));

        Assert.DoesNotContain("200", (await slow).Split('\r')[0]);
        await accepted.SendAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        Assert.StartsWith("HTTP/1.1 204", await busy);
    }

    [Fact]
    public async Task A_client_that_resets_stream_after_stream_loses_its_connection_and_others_go_on()
    {
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain);

        // About one flood in ten overflows Kestrel's queue of output.
        var flood = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0" + Resets(5_000);
        for (var i = 0; i < 20; i++)
            await proxy.SendAsync(flood);

        await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Connections == 0);
        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/", host: "other.test"));
    }

    [Fact]
    public void The_access_log_keeps_the_latest_entries_and_makes_text_of_what_clients_sent()
    {
        var (log, position) = (new AccessLog(), 0L);
        var path = AccessLog.Shorten("/\u001b[2J \u202e" + new string('x', 9_000));
        for (var i = 0; i <= AccessLog.MaxEntries; i++)
            log.Add(new(default, default, i, "::1", "GET", "http", "a.shop.test", path, "", "web", null, null));

        var entries = log.Read(new() { Names = ["*.shop.test"] }, ref position);

        Assert.Equal((AccessLog.MaxEntries, 1), (entries.Count, entries[0].Status));
        Assert.Matches(@"^/%1B\[2J%20%E2%80%AEx{1,512}\.\.\.$", entries[0].Path);
        Assert.Empty(log.Read(new(), ref position));
    }

    [Fact]
    public async Task The_access_log_has_no_query_and_can_be_selected_and_followed()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        foreach (var (path, count) in new[] { ("/first", 1), ("/second?token=secret", 2) })
        {
            await proxy.GetAsync(path);
            await proxy.LogAsync(count);
        }

        await using var follower =
            proxy.Control.ReadLogAsync(new() { Tail = 1, Follow = true, Names = ["web"] }, proxy.Deadline).GetAsyncEnumerator();
        Assert.True(await follower.MoveNextAsync());
        Assert.Equal(
            new AccessLogEntry
            {
                Client = "127.0.0.1", Method = "GET", Scheme = "http", Host = Host, Path = "/second", Protocol = "HTTP/1.1", Status = 200,
                Service = "web", Backend = $"127.0.0.1:{task.Backend.Port}",
            },
            follower.Current with { Time = default, Duration = default });
        await proxy.GetAsync("/unselected", host: "other.test");
        await proxy.GetAsync("/third");
        Assert.True(await follower.MoveNextAsync());
        Assert.Equal("/third", follower.Current.Path);
    }

    /// <summary>Pairs of the frames HEADERS and RST_STREAM of HTTP/2.</summary>
    private static string Resets(int count) => string.Concat(
        from i in Enumerable.Range(0, count)
        let stream = $"\0\0{(char)(((2 * i) + 1) >> 8)}{(char)(((2 * i) + 1) & 255)}"
        select $"\0\0\u000e\u0001\u0005{stream}\u0082\u0086\u0084\u0001\u0009shop.test\0\0\u0004\u0003\0{stream}\0\0\0\u0008");
}
