using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Listening;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>One client's requests harm neither a task nor another client.</summary>
public sealed class ClientInputTests
{
    [Fact]
    public async Task A_connection_that_one_client_has_logged_in_serves_only_that_client()
    {
        var loggedIn = "";
        await using var task = await FakeTask.StartAsync(http =>
        {
            loggedIn = http.Request.Headers.Authorization.Count > 0 ? http.Connection.Id : loggedIn;
            return http.Response.WriteAsync(http.Connection.Id == loggedIn ? "ann" : "nobody");
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        using var login = new HttpRequestMessage(HttpMethod.Get, "http://shop.test/");
        login.Headers.Authorization = new("Negotiate", "YW5u");
        using var response = await proxy.Http.SendAsync(login);
        await proxy.LogAsync(1);

        Assert.Contains("nobody", await proxy.GetAsync("/"), StringComparison.Ordinal);
        Assert.Equal("ann", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_POST_is_not_repeated_after_a_close_behind_which_the_task_may_read()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.SendAsync("POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody");

        using var accepted = await task.AcceptAsync("", proxy.Deadline);
        accepted.Shutdown(SocketShutdown.Send);

        Assert.StartsWith("HTTP/1.1 502", await response);
        Assert.False(task.HasPending);
    }

    [Theory]
    [InlineData("Content-Type: application/grpc\r\n")]
    [InlineData("Connection: Upgrade\r\nUpgrade: nothing\r\n")]
    public async Task A_protocol_that_only_the_client_wants_does_not_count_against_a_canary(string headers)
    {
        await using var task = await FakeTask.StartAsync(http =>
        {
            if (http.Request.Headers.Upgrade.Count > 0)
                http.Abort();
            return Task.CompletedTask;
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend with { IsCanary = true });

        for (var i = 0; i <= BackendHealth.FailuresToEject; i++)
            Assert.StartsWith("HTTP/1.1 502", await proxy.GetAsync("/", headers));

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/"));
        Assert.Equal(0, (await proxy.StatusAsync()).Canaries.Single().Errors);
    }

    [Fact]
    public async Task Streams_that_were_served_and_then_cancelled_leave_their_connection_open()
    {
        await using var task = await FakeTask.StartAsync(async http =>
        {
            await http.Response.WriteAsync(http.Request.Path == "/" ? "" : "data: hello\n\n");
            if (http.Request.Path != "/")
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted);
        });
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);
        var (handler, connections) = (proxy.Handler(), 0);
        handler.PlaintextStreamFilter = (context, _) =>
        {
            connections++;
            return new(context.PlaintextStream);
        };
        using var cdn = new HttpClient(handler) { DefaultRequestVersion = new(2, 0) };

        for (var i = 0; i < ClientConnection.MaxCancelled + 20; i++)
            (await cdn.GetAsync("https://shop.test/events", HttpCompletionOption.ResponseHeadersRead)).Dispose();

        await cdn.GetStringAsync("https://shop.test/");
        Assert.Equal(1, connections);
    }

    [Fact]
    public async Task A_client_that_gives_up_on_a_service_without_a_working_task_is_an_error_of_the_route()
    {
        using var dead = new RawTask();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, dead.Backend);
        await using (var client = await proxy.ConnectAsync())
        {
            await client.WriteAsync(Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"), proxy.Deadline);
            await proxy.UntilAsync(async () => (await proxy.StatusAsync()).Ejections.Count > 0);
        }

        Assert.Equal(499, (await proxy.LogAsync(1))[0].Status);
        Assert.Equal(1, (await proxy.StatusAsync()).Traffic[0].Errors);
    }
}
