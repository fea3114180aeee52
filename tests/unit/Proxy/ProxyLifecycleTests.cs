using System.Net.WebSockets;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Control;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Drains, handovers, restarts and changed ports.</summary>
public sealed class ProxyLifecycleTests
{
    [Fact]
    public async Task A_drain_waits_for_the_request_of_a_removed_backend_and_its_idle_connections_are_closed()
    {
        using var task = new RawTask().Listen();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var response = proxy.GetAsync("/");
        using var accepted = await task.AcceptAsync("\r\n\r\n", proxy.Deadline);

        await proxy.ServeAsync(Plain);
        var drained = proxy.Control.DrainAsync(task.Backend.Address, proxy.Deadline);

        Assert.Equal(1, await proxy.InFlightAsync(task.Backend));
        Assert.False(drained.IsCompleted);
        await accepted.SendAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        await drained;
        Assert.StartsWith("HTTP/1.1 204", await response);
        Assert.Equal(0, await accepted.ReceiveAsync(new byte[1], proxy.Deadline));
    }

    [Theory]
    [InlineData("ws", 1)]
    [InlineData("wss", 1)]
    [InlineData("wss", 2)]
    public async Task A_WebSocket_outlasts_two_handovers_and_counts_in_a_drain(string scheme, int version)
    {
        await using var task = await FakeTask.StartAsync(StreamingTests.EchoSocketAsync);
        await using var proxy = await StartAsync(options => options with { Linger = TimeSpan.Zero });
        await proxy.ServeAsync(Secure with { Schemes = RouteSchemes.Both }, task.Backend);
        using var socket = await StreamingTests.OpenSocketAsync(proxy, scheme, version);
        await using var idle = await proxy.ConnectAsync();
        await idle.WriteAsync("GET / HTTP/1.1\r\nHost: other.test\r\n\r\n"u8.ToArray());
        await proxy.LogAsync(1);

        await proxy.StartProcessAsync();
        await proxy.StartProcessAsync();

        // The first proxy closes its idle connection when it stops.
        await idle.CopyToAsync(Stream.Null, proxy.Deadline);
        await StreamingTests.AssertEchoAsync(socket, proxy.Deadline);
        Assert.Equal(1, await proxy.InFlightAsync(task.Backend));
        Assert.Contains("ok", await proxy.GetAsync("/"));
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", proxy.Deadline);
        socket.Dispose();
        await proxy.Control.DrainAsync(task.Backend.Address, proxy.Deadline);
        await proxy.Exit(0);
    }

    [Fact]
    public async Task A_stop_also_ends_a_former_proxy_that_lingers()
    {
        await using var proxy = await StartAsync(options => options with { Linger = TimeSpan.FromDays(1) });
        await proxy.Http.GetAsync("http://shop.test/");
        await proxy.StartProcessAsync();

        await proxy.Control.StopAsync(proxy.Deadline);

        await proxy.Exit(0);
        await proxy.Exit(1);
    }

    [Fact]
    public async Task After_a_handover_an_open_connection_gets_the_changes_and_is_asked_to_close()
    {
        await using var before = await FakeTask.EchoAsync("before");
        await using var after = await FakeTask.EchoAsync("after");
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, before.Backend);
        await proxy.Http.GetStringAsync("http://shop.test/logged");
        await proxy.LogAsync(1);

        await proxy.StartProcessAsync();
        await proxy.ServeAsync(Plain, after.Backend);

        using var response = await proxy.Http.GetAsync("http://shop.test/");
        Assert.True(response.Headers.ConnectionClose);
        Assert.StartsWith("after", await response.Content.ReadAsStringAsync());
        await proxy.Exit(0);
        Assert.Equal("/logged", (await proxy.LogAsync(1))[0].Path);
    }

    [Fact]
    public async Task No_POST_and_no_change_fails_during_handovers()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain, task.Backend);
        var handovers = HandOverAsync();

        await Task.WhenAll(Enumerable.Range(0, 3).Select(async client =>
        {
            do
            {
                using var response = await proxy.Http.PostAsync("http://shop.test/", new StringContent("body"));
                Assert.EndsWith("body", await response.Content.ReadAsStringAsync());
                if (client == 0)
                    await proxy.ServeAsync(Plain, task.Backend);
            }
            while (!handovers.IsCompleted);
        }));
        await handovers;

        async Task HandOverAsync()
        {
            for (var i = 0; i < 3; i++)
                await proxy.StartProcessAsync();
        }
    }

    [Fact]
    public async Task A_proxy_goes_on_if_its_successor_dies_before_it_serves()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();

        await proxy.CallAsync(new(ControlCall.Handover));

        await proxy.ServeAsync(Plain, task.Backend);
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/"));
    }

    [Fact]
    public async Task A_proxy_starts_with_its_stored_table_unless_the_daemon_has_stopped_it()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);
        await proxy.TerminateAsync(0);

        await proxy.StartProcessAsync();

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", connection: await proxy.HandshakeAsync(Host)));
        await proxy.Control.StopAsync(proxy.Deadline);
        await proxy.Exit(1);
        Assert.All(Directory.GetFiles(proxy.Folder, "table.*"), file => Assert.Equal(0, new FileInfo(file).Length));

        // A child process of another test holds the control socket from its fork until its exec.
        await proxy.UntilAsync(async () =>
        {
            using var connection = await ControlConnection.ConnectAsync(proxy.Folder, proxy.Deadline);
            return connection is null;
        });
        Assert.Null(await proxy.Control.StatusAsync(proxy.Deadline));
        await Assert.ThrowsAsync<ProxyNotRunningException>(() => proxy.ServeAsync(Plain));
    }

    [Fact]
    public async Task A_port_that_is_taken_is_reported_and_is_served_when_the_daemon_brings_it()
    {
        await using var proxy = await StartAsync();
        var port = proxy.Reserve();
        using var taken = proxy.Withdraw(port);

        await proxy.ApplyAsync(new() { Config = proxy.Config with { HttpPort = port } });

        var status = await proxy.StatusAsync();
        Assert.Equal((null, proxy.Config.HttpsPort), (status.HttpPort, status.HttpsPort));
        Assert.StartsWith($"the proxy cannot listen on port {port}: Address already in use", Assert.Single(status.Problems));
        Assert.Equal(port, (await proxy.CallAsync(new(ControlCall.Listen), taken)).Status!.HttpPort);
        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/", connection: await proxy.ConnectAsync(port)));
    }
}
