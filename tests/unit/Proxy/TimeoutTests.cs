using System.Net.Sockets;
using static Orchestrator.Tests.Unit.Proxy.DuplexTests;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The limits of silence, and the side that the log blames for it.</summary>
public sealed class TimeoutTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    [Theory]
    [InlineData(0)]
    [InlineData(600)]
    public async Task A_route_has_its_own_timeout_or_none(int seconds)
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { IdleTimeout = Short });
        await proxy.ApplyAsync(
            Service("web", [Plain, Plain with { Path = "/export", Timeout = TimeSpan.FromSeconds(seconds) }], task.Backend));
        var slow = proxy.GetAsync("/export");
        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);

        Assert.StartsWith("HTTP/1.1 504", await proxy.GetAsync("/"));
        await SendAsync(accepted, "HTTP/1.1 204 No Content\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 204", await slow);
    }

    [Fact]
    public async Task The_type_of_a_response_makes_it_a_stream()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { Timeout = TimeSpan.FromSeconds(5) }, task.Backend);
        var events = proxy.GetAsync("/");
        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await SendAsync(accepted, "HTTP/1.0 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 504", await proxy.GetAsync("/"));
        await SendAsync(accepted, "data: late\n\n");
        accepted.Shutdown(SocketShutdown.Send);

        Assert.Contains("data: late", await events);
    }

    [Fact]
    public async Task A_silent_upload_is_the_fault_of_its_client()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync(options => options with { IdleTimeout = TimeSpan.FromSeconds(2) });
        await proxy.ServeAsync(Plain, task.Backend with { IsCanary = true });
        await using var client = await proxy.ConnectAsync();

        await SendAsync(client.Socket, "PUT / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 9\r\n\r\npart");

        Assert.StartsWith("HTTP/1.1 408", await proxy.ReadUntilAsync(client.Socket, "the client's upload was silent"));
        await AssertTaskIsBlamelessAsync(proxy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_download_that_its_client_does_not_read_ends_with_that_reason(bool isTls)
    {
        await using var task = await FakeTask.StartAsync(async http =>
        {
            while (!http.RequestAborted.IsCancellationRequested)
                await http.Response.Body.WriteAsync(new byte[1 << 20]);
        });
        await using var proxy = await StartAsync(options => options with { StreamTimeout = Short });
        await proxy.ServeAsync(isTls ? Secure : Plain, task.Backend with { IsCanary = true });
        await using Stream client = isTls ? await proxy.HandshakeAsync(Host) : await proxy.ConnectAsync();

        await client.WriteAsync("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"u8.ToArray(), proxy.Deadline);

        Assert.Equal("the client has not read the response for too long", (await proxy.LogAsync(1))[0].Error);
        await AssertTaskIsBlamelessAsync(proxy);
    }

    private static async Task AssertTaskIsBlamelessAsync(TestProxy proxy)
    {
        await proxy.LogAsync(1);
        var status = await proxy.StatusAsync();
        Assert.Equal((0, 0), (status.Canaries[0].Errors, status.Traffic[0].Errors));
    }
}
