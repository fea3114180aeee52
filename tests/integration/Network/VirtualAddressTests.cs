using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Services;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>A service's own address, as the containers on its network have it.</summary>
public sealed class VirtualAddressTests
{
    private static readonly IPAddress Service = IPAddress.Parse("10.77.0.9");
    private const string Table = "orch-services";
    private ulong version;

    [Fact]
    public async Task Requests_go_to_the_tasks_in_turn_and_each_sees_the_client_address()
    {
        await using var world = await WorldAsync();
        var (a, b) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        await using var first = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var second = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b");
        await LeadAsync(world, a, b);
        var client = await world.ContainerAsync("client", "web"); // after the table: it begins with it
        var responses = new List<string>();
        for (var i = 0; i < 10; i++)
            responses.Add(await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        Assert.Equal(5, responses.Count(response => response == $"a {client.Endpoints[0].Address}"));
        Assert.Equal(5, responses.Count(response => response == $"b {client.Endpoints[0].Address}"));
        // A service may ask for itself, and be answered by itself.
        Assert.StartsWith("a", await NamespaceClient.FetchAsync(a.NetnsPath, $"{Service}", 80));
        Assert.StartsWith("b", await NamespaceClient.FetchAsync(a.NetnsPath, $"{Service}", 80));
    }

    [Fact]
    public async Task A_change_of_many_backends_leaves_each_in_the_map_once_and_keeps_the_table()
    {
        await using var world = await WorldAsync();
        var client = await world.ContainerAsync("client", "web");
        string? table = null;
        (int First, int Count)[] ranges =
            [(0, 1), (0, 2), (0, 40), (1, 40), (10, 20), (15, 3), (9, 1), (0, 12), (0, 0), (3, 1), (4, 1), (0, 0), (0, 2)];
        foreach (var (first, count) in ranges)
        {
            IPAddress[] backends = [.. Enumerable.Range(100 + first, count).Select(last => IPAddress.Parse($"10.77.0.{last}"))];
            await LeadToAsync(world, backends);
            var rules = NetworkWorld.In(client.NetnsPath, "nft", "-a", "list", "table", "ip", Table);
            Assert.Equal(table ??= rules.Split('\n')[0], rules.Split('\n')[0]); // a table that is written again has another handle
            var elements = Regex.Matches(rules, @"\s(?<position>\d+) : (?<backend>10[.\d]+)", RegexOptions.None, NamespaceClient.Deadline);
            Assert.Equal(count == 1, rules.Contains($"{Service} : 10.77.0.{100 + first}", StringComparison.Ordinal));
            Assert.Equal(count > 1, rules.Contains($"chain to-{Service}", StringComparison.Ordinal));
            Assert.Equal(
                count < 2 ? [] : backends.Select(backend => $"{backend}"), elements.Select(e => e.Groups["backend"].Value).Order());
            Assert.Equal(
                Enumerable.Range(0, elements.Count).Select(position => $"{position}").Order(),
                elements.Select(element => element.Groups["position"].Value).Order());
            Assert.Equal(count > 1, rules.Contains($"numgen inc mod {count} map", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task No_connection_fails_while_an_address_changes_between_one_backend_and_several()
    {
        await using var world = await WorldAsync();
        var (client, a, b) =
            (await world.ContainerAsync("client", "web"), await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        await using var first = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var second = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b");
        await LeadAsync(world, a);

        var changes = ChangeAsync();
        do
            Assert.Matches("^[ab]", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        while (!changes.IsCompleted);
        await changes;

        async Task ChangeAsync()
        {
            for (var round = 0; round < 100; round++)
                await LeadAsync(world, round % 2 == 0 ? [a, b] : [a]);
        }
    }

    [Fact]
    public async Task While_nobody_answers_everybody_is_refused_at_once()
    {
        await using var world = await WorldAsync();
        var client = await world.ContainerAsync("client", "web");
        await LeadAsync(world);
        var refused = await Assert.ThrowsAsync<SocketException>(() => NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        await Assert.ThrowsAsync<SocketException>(() => NamespaceClient.AskAsync(client.NetnsPath, $"{Service}", 53, "hi"u8.ToArray()));
        // The first packet was answered.
        Assert.Matches(@"TcpExtTCPSynRetrans\s+0 ", NetworkWorld.In(client.NetnsPath, "nstat", "-asz", "TcpExtTCPSynRetrans"));

        var a = await world.ContainerAsync("a", "web");
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await LeadAsync(world, a);
        Assert.StartsWith("a", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        Assert.Contains(
            "1 packets received", NetworkWorld.In(client.NetnsPath, "busybox", "ping", "-c1", $"{Service}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backend_that_ceases_keeps_its_connections_and_loses_datagrams()
    {
        await using var world = await WorldAsync();
        var (a, b) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        await using var first = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var second = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b");
        await using var firstEcho = await NamespaceServer.StartAsync(a.NetnsPath, 53, "udp-a", PortProtocol.Udp);
        await using var secondEcho = await NamespaceServer.StartAsync(b.NetnsPath, 53, "udp-b", PortProtocol.Udp);
        await LeadAsync(world, a);
        var client = await world.ContainerAsync("client", "web");
        using var sockets = new HostSockets(client.NetnsPath);
        using var stream = await sockets.CreateAsync(AddressFamily.InterNetwork, SocketType.Stream);
        using var datagrams = await sockets.CreateAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        using var deadline = new CancellationTokenSource(NamespaceClient.Deadline);
        await stream.ConnectAsync(new IPEndPoint(Service, 80), deadline.Token);
        await datagrams.ConnectAsync(new IPEndPoint(Service, 53), deadline.Token);
        Assert.Equal("udp-a", await EchoAsync(datagrams, deadline.Token));

        await LeadAsync(world, b);
        Assert.Equal("udp-b", await EchoAsync(datagrams, deadline.Token));
        Assert.StartsWith("b", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        await stream.SendAsync("hello\n"u8.ToArray(), deadline.Token);
        Assert.StartsWith("a", await NamespaceClient.ReadToEndAsync(stream, deadline.Token));

        // A third that is added moves nobody.
        await LeadAsync(world, a, b);
        Assert.Equal("udp-b", await EchoAsync(datagrams, deadline.Token));
    }

    [Fact]
    public async Task Only_a_backend_that_got_datagrams_is_noted_for_a_search_of_flows()
    {
        await using var world = await WorldAsync();
        var a = await world.ContainerAsync("a", "web");
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var echo = await NamespaceServer.StartAsync(a.NetnsPath, 53, "udp-a", PortProtocol.Udp);
        await LeadAsync(world, a);
        var client = await world.ContainerAsync("client", "web");
        string Noted() => NetworkWorld.In(client.NetnsPath, "nft", "list", "set", "ip", "orch-services", "datagrams");

        await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80);
        Assert.DoesNotContain($"{a.Endpoints[0].Address}", Noted(), StringComparison.Ordinal);
        await NamespaceClient.AskAsync(client.NetnsPath, $"{Service}", 53, "hello"u8.ToArray());
        Assert.Contains($"{a.Endpoints[0].Address}", Noted(), StringComparison.Ordinal);

        // Only a flow's first packet is noted, so a note lasts as long as its backend.
        Assert.DoesNotContain("timeout", Noted(), StringComparison.Ordinal);
        await LeadAsync(world);
        Assert.DoesNotContain($"{a.Endpoints[0].Address}", Noted(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_that_a_dead_backend_never_answered_finds_another()
    {
        await using var world = await WorldAsync();
        var (a, client) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("client", "web"));
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        // Its neighbours know where it is, and there is nobody.
        NetworkWorld.In(client.NetnsPath, "ip", "neigh", "add", "10.77.0.99", "lladdr", "02:42:0a:4d:00:63", "dev", "eth0");
        await LeadToAsync(world, IPAddress.Parse("10.77.0.99"));
        using var sockets = new HostSockets(client.NetnsPath);
        using var socket = await sockets.CreateAsync(AddressFamily.InterNetwork, SocketType.Stream);
        var connecting = socket.ConnectAsync(Service, 80);
        await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.False(connecting.IsCompleted);
        await LeadAsync(world, a);
        await connecting.WaitAsync(NamespaceClient.Deadline, TimeProvider.System, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Containers_are_found_right_after_a_crash_whatever_was_done_to_them_meanwhile()
    {
        await using var world = await WorldAsync();
        await world.NetworkAsync("other", "10.78.0.0/24", "10.78.0.1");
        var (a, client, unrelated) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("client", "web"),
            await world.ContainerAsync("stranger", "other"));
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await LeadAsync(world, a);
        Assert.DoesNotContain(Table, NetworkWorld.In(unrelated.NetnsPath, "nft", "list", "tables"), StringComparison.Ordinal);
        NetworkWorld.In(client.NetnsPath, "nft", "delete", "table", "ip", Table);
        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string> { "a", "client", "stranger" }, default)).Failed);
        Assert.StartsWith("a", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));

        // Also if it happens while the daemon lives, from the next change on.
        NetworkWorld.In(client.NetnsPath, "nft", "flush", "ruleset");
        await LeadAsync(world);
        await Assert.ThrowsAsync<SocketException>(() => NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
    }

    [Fact]
    public async Task Addresses_come_and_go_with_a_containers_networks_and_an_address_that_is_given_up_serves_a_moment_longer()
    {
        var clock = new HeldClock();
        await using var world = await WorldAsync(clock);
        await world.NetworkAsync("other", "10.78.0.0/24", "10.78.0.1");
        var (a, client) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("client", "other"));
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await LeadAsync(world, a);
        await world.Networks.ConnectAsync("client", new EndpointRequest { NetworkId = "web" }, default);
        Assert.Equal([$"{Service}"], await NamesTests.AskAsync(client.NetnsPath, "api"));
        Assert.StartsWith("a", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));

        await world.Networks.ApplyServicesAsync(
            new ServiceTable { Version = ++version, Names = [new("web", "api", [a.Endpoints[0].Address!])] }, default);
        Assert.StartsWith("a", await NamespaceClient.FetchAsync(client.NetnsPath, $"{Service}", 80));
        clock.Release();
        await UntilGoneAsync(client);

        await LeadAsync(world, a);
        await world.Networks.DisconnectAsync("client", "web", default);
        await UntilGoneAsync(client);
    }

    private static async Task UntilGoneAsync(Sandbox container)
    {
        var began = Stopwatch.GetTimestamp();
        while (NetworkWorld.In(container.NetnsPath, "nft", "list", "tables").Contains(Table, StringComparison.Ordinal))
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < NamespaceClient.Deadline);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    private static async Task<string> EchoAsync(Socket socket, CancellationToken stop)
    {
        await socket.SendAsync("hi"u8.ToArray(), stop);
        var buffer = new byte[100];
        return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, stop));
    }

    private Task LeadAsync(NetworkWorld world, params Sandbox[] backends) =>
        LeadToAsync(world, [.. backends.Select(backend => backend.Endpoints[0].Address!)]);

    private async Task LeadToAsync(NetworkWorld world, params IPAddress[] backends) => await world.Networks.ApplyServicesAsync(
        new ServiceTable
        {
            Version = ++version, Names = [new("web", "api", [Service])], VirtualAddresses = [new("web", Service, [.. backends])],
        },
        default);

    private static async Task<NetworkWorld> WorldAsync(TimeProvider? time = null)
    {
        var world = await NetworkWorld.CreateAsync(time: time);
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        return world;
    }

    /// <summary>The moment for which a removed address still serves does not end before the test says so.</summary>
    private sealed class HeldClock : TimeProvider
    {
        private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal void Release() => released.SetResult();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => base.CreateTimer(
            dueTime == ConntrackFlusher.ResponseTimeout ? s =>
                _ = released.Task.ContinueWith(_ => callback(s), TaskScheduler.Default) : callback,
            state, dueTime, period);
    }
}
