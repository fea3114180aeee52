using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Exchanges that one side ends early. Kestrel throws in these states if the proxy goes on as usual.</summary>
public sealed class EarlyEndTests
{
    [Fact]
    public async Task Visitors_who_leave_a_download_are_no_failure_of_the_proxy()
    {
        const int Visitors = 100;
        var body = new byte[4 << 20];
        await using var task = await FakeTask.StartAsync(async http =>
        {
            http.Response.ContentLength = body.Length;
            await http.Response.Body.WriteAsync(body);
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);

        await Parallel.ForAsync(0, Visitors, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (_, stop) =>
        {
            await using var visitor = await proxy.ConnectAsync();
            await visitor.WriteAsync("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"u8.ToArray(), stop);
            await proxy.ReadUntilAsync(visitor.Socket, "\r\n\r\n");
            visitor.Socket.Close(timeout: 0);
        });

        Assert.All(await proxy.LogAsync(Visitors), entry => Assert.DoesNotContain("the proxy has failed", entry.Error ?? ""));
    }

    [Fact]
    public async Task A_client_that_leaves_a_download_by_TLS_ends_its_request_and_its_connection()
    {
        await using var task = await FakeTask.StartAsync(async http =>
        {
            while (!http.RequestAborted.IsCancellationRequested)
                await http.Response.Body.WriteAsync(new byte[1 << 20]);
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);

        await using (var visitor = await proxy.HandshakeAsync(Host))
        {
            await visitor.WriteAsync("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"u8.ToArray(), proxy.Deadline);
            await visitor.ReadExactlyAsync(new byte[1 << 20], proxy.Deadline);
        }

        Assert.Equal("the client has closed the request", (await proxy.LogAsync(1))[0].Error);
        await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Connections == 0);
    }

    [Fact]
    public async Task A_task_that_responds_200_to_a_WebSocket_of_HTTP_2_is_named()
    {
        await using var task = await FakeTask.StartAsync(http => http.Response.WriteAsync("a page"));
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);

        await Assert.ThrowsAsync<WebSocketException>(() => StreamingTests.OpenSocketAsync(proxy, "wss", version: 2));

        var logged = (await proxy.LogAsync(1))[0];
        Assert.Equal((502, "the task responded without opening the WebSocket"), (logged.Status, logged.Error));
    }
}
