using System.Security.Authentication;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The choice of a TCP route and of its task, and the changes that an open connection outlasts.</summary>
public sealed class TcpRouteTests
{
    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task The_server_name_chooses_the_service_and_a_name_comes_before_its_wildcard(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        using var rest = new RawTask().Listen();
        await scene.ServeAsync("rest", scene.Route with { Host = "*.test" }, rest.Backend);
        await scene.TalkAsync(await scene.ConnectAsync());
        await scene.TalkAsync(await scene.ConnectAsync("Other.test", rest));
    }

    [Theory]
    [InlineData("")]
    [InlineData("unknown.test")]
    [InlineData(TestProxy.Host)]
    public async Task A_client_without_the_name_of_a_route_of_the_port_gets_no_handshake(string serverName)
    {
        await using var scene = await TcpScene.StartAsync();
        await scene.Proxy.ServeAsync(TestProxy.Secure, scene.Broker.Backend);
        await scene.Proxy.ApplyAsync(new() { Config = scene.Proxy.Config with { DefaultCertificate = "self-signed" } });
        await Assert.ThrowsAsync<AuthenticationException>(() => scene.HandshakeAsync(serverName));
        var entry = Assert.Single(await scene.Proxy.LogAsync(1));
        Assert.Equal((400, "tls", false), (entry.Status, entry.Scheme, scene.Broker.HasPending));
    }

    [Fact]
    public async Task Https_keeps_its_names_beside_a_wildcard_of_TCP_on_its_port()
    {
        await using var scene = await TcpScene.StartAsync(TcpPort.Https);
        await using var web = await FakeTask.EchoAsync();
        await scene.Proxy.ServeAsync(TestProxy.Secure, web.Backend);
        await scene.ServeAsync("broker", scene.Route with { Host = "*.test" }, scene.Broker.Backend);
        Assert.StartsWith(
            "task /", await scene.Proxy.Http.GetStringAsync($"https://{TestProxy.Host}/", scene.Proxy.Deadline), StringComparison.Ordinal);
        await scene.TalkAsync(await scene.ConnectAsync());
    }

    [Fact]
    public async Task No_request_reaches_the_task_of_a_TCP_route()
    {
        await using var scene = await TcpScene.StartAsync();
        var secure = await scene.HandshakeAsync(port: scene.Proxy.Config.HttpsPort);
        Assert.StartsWith("HTTP/1.1 404", await scene.Proxy.GetAsync("/", "", TcpScene.Host, secure), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404", await scene.Proxy.GetAsync("/", host: TcpScene.Host), StringComparison.Ordinal);
        var plain = await scene.Proxy.ConnectAsync(scene.Port);
        Assert.DoesNotContain("HTTP", await scene.Proxy.GetAsync("/", host: TcpScene.Host, connection: plain), StringComparison.Ordinal);
        Assert.False(scene.Broker.HasPending);
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task An_idle_connection_outlasts_a_renewal_other_routes_a_complete_table_and_maintenance(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var idle = await scene.ConnectAsync();
        await scene.ServeAsync("broker", scene.Route with { Allow = ["127.0.0.0/8"] }, scene.Broker.Backend);
        var renewed = await scene.ConnectAsync();
        Assert.NotEqual(idle.Client.RemoteCertificate!.GetCertHashString(), renewed.Client.RemoteCertificate!.GetCertHashString());

        await scene.ServeAsync("other", scene.Route with { Host = "other.test" });
        await scene.Proxy.ServeAsync(TestProxy.Secure);
        await scene.Proxy.ApplyAsync(new()
        {
            Complete = true, Config = scene.Proxy.Config, Certificates = [TestProxy.Certificate(TcpScene.Host)],
            Routes = [new() { ServiceId = new("broker"), Tcp = [scene.Route], IsInMaintenance = true }],
        });
        await scene.TalkAsync(idle);
        Assert.Equal("", await scene.ReadToEndAsync(await scene.HandshakeAsync()));
        Assert.Equal(503, Assert.Single(await scene.Proxy.LogAsync(1)).Status);
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_client_that_leaves_the_allow_list_loses_its_connection_and_gets_no_other(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var open = await scene.ConnectAsync();
        await scene.TalkAsync(open);
        await scene.ServeAsync("broker", scene.Route with { Allow = ["192.0.2.0/24"] }, scene.Broker.Backend);
        Assert.Equal("", await scene.ReadToEndAsync(open.Client));
        Assert.Equal("", await scene.ReadToEndAsync(await scene.HandshakeAsync()));
        Assert.Equal([200, 403], (await scene.Proxy.LogAsync(2)).Select(entry => entry.Status).Order());
        Assert.False(scene.Broker.HasPending);
    }

    [Fact]
    public async Task The_removal_of_a_route_closes_its_connections_and_its_port()
    {
        await using var scene = await TcpScene.StartAsync();
        var open = await scene.ConnectAsync();
        Assert.Equal([scene.Port], (await scene.Proxy.StatusAsync()).TcpPorts);
        await scene.Proxy.ApplyAsync(new() { Routes = [new() { ServiceId = new("broker") }] });
        Assert.Equal("", await scene.ReadToEndAsync(open.Client));
        Assert.Empty((await scene.Proxy.StatusAsync()).TcpPorts);
    }

    [Fact]
    public async Task A_withheld_route_keeps_its_clients_from_the_wildcard()
    {
        await using var scene = await TcpScene.StartAsync();
        await scene.ServeAsync("rest", scene.Route with { Host = "*.test" }, scene.Broker.Backend);
        await scene.Proxy.ApplyAsync(new() { Routes = [new() { ServiceId = new("broker"), WithheldTcp = [scene.Route] }] });
        Assert.Equal("", await scene.ReadToEndAsync(await scene.HandshakeAsync()));
        Assert.Equal((503, false), (Assert.Single(await scene.Proxy.LogAsync(1)).Status, scene.Broker.HasPending));
    }

    [Fact]
    public async Task Connections_spread_over_the_tasks_that_accept_and_count_as_one_request_each()
    {
        await using var scene = await TcpScene.StartAsync();
        using RawTask refusing = new(), second = new RawTask().Listen();
        await scene.ServeAsync("broker", scene.Route, refusing.Backend, scene.Broker.Backend, second.Backend);
        for (var i = 0; i < 4; i++)
            await scene.HandshakeAsync();
        await scene.AcceptAsync();
        await scene.AcceptAsync(second);
        await scene.Proxy.UntilAsync(async () => (await scene.Proxy.StatusAsync()).Traffic is [{ Requests: 4, Errors: 0 }]);
        Assert.Equal($":{scene.Port}", (await scene.Proxy.StatusAsync()).Traffic[0].Path);
        Assert.Equal(4, await scene.Proxy.InFlightAsync(second.Backend));
    }

    [Fact]
    public async Task A_client_waits_for_the_next_task_and_keeps_what_it_has_sent()
    {
        await using var scene = await TcpScene.StartAsync();
        await scene.ServeAsync("broker", scene.Route);
        await (await scene.HandshakeAsync()).WriteAsync("early"u8.ToArray(), scene.Proxy.Deadline);
        await scene.ServeAsync("broker", scene.Route, scene.Broker.Backend);
        Assert.Equal("early", await scene.Proxy.ReadUntilAsync(await scene.AcceptAsync(), "early"));
    }

    [Fact]
    public async Task A_client_is_closed_when_no_task_accepts_in_time()
    {
        await using var scene = await TcpScene.StartAsync(change: o => o with { BackendWait = TimeSpan.FromMilliseconds(300) });
        using var refusing = new RawTask();
        await scene.ServeAsync("broker", scene.Route, refusing.Backend);
        Assert.Equal("", await scene.ReadToEndAsync(await scene.HandshakeAsync()));
        Assert.Equal(502, Assert.Single(await scene.Proxy.LogAsync(1)).Status);
        Assert.Equal(0, await scene.Proxy.InFlightAsync(refusing.Backend));
    }

    [Fact]
    public async Task A_handover_passes_more_ports_than_one_message_holds_and_the_old_proxy_keeps_its_connections()
    {
        await using var scene = await TcpScene.StartAsync(change: o => o with { Linger = TimeSpan.Zero });
        int[] ports = [.. Enumerable.Range(0, 40).Select(_ => scene.Proxy.Reserve())];
        var many = new ServiceRoutes { ServiceId = new("many"), Tcp = [.. ports.Select(port => scene.Route with { Published = port })] };
        await scene.Proxy.ApplyAsync(
            new() { Routes = [many], Backends = [new() { ServiceId = many.ServiceId, Backends = [scene.Broker.Backend] }] });
        var old = await scene.ConnectAsync();
        var withdrawn = ports.Select(scene.Proxy.Withdraw).ToList();

        await scene.Proxy.StartProcessAsync();
        foreach (var port in ports)
            await scene.TalkAsync(await scene.ConnectAsync(port: port));
        await scene.TalkAsync(old);
        await scene.Proxy.ApplyAsync(new() { Routes = [new() { ServiceId = new("broker") }] });
        Assert.Equal("", await scene.ReadToEndAsync(old.Client));
        await scene.Proxy.Exit(0);
        withdrawn.ForEach(handle => handle.Dispose());
    }

    [Fact]
    public async Task A_restarted_proxy_serves_the_route_from_its_disk()
    {
        await using var scene = await TcpScene.StartAsync();
        await scene.Proxy.TerminateAsync(0);
        await scene.Proxy.StartProcessAsync();
        await scene.TalkAsync(await scene.ConnectAsync());
    }

    [Fact]
    public async Task The_second_call_for_a_moving_address_closes_its_connections()
    {
        await using var scene = await TcpScene.StartAsync();
        var open = await scene.ConnectAsync();
        await scene.Proxy.Control.CloseConnectionsAsync("127.0.0.1", scene.Proxy.Deadline);
        await scene.TalkAsync(open);
        await scene.Proxy.Control.CloseConnectionsAsync("127.0.0.1", scene.Proxy.Deadline);
        Assert.Equal("", await scene.ReadToEndAsync(open.Client));
    }
}
