using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;
using static Orchestrator.Tests.Integration.Network.Ipv6World;
using static Orchestrator.Tests.Integration.Network.NamespaceClient;

namespace Orchestrator.Tests.Integration.Network;

public sealed class Ipv6PortTests
{
    private const string Host4 = "198.51.100.1";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_container_with_both_families_sees_the_address_of_each_client()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        var a = await world.ContainerAsync(
            "a", "web", Port(8080), Port(8081) with { Wildcard = IPAddress.Any }, Port(8082) with { HostIp = IPAddress.IPv6Loopback },
            Port(8083) with { Protocol = PortProtocol.Udp });
        await using var ipv4 = await NamespaceServer.StartAsync(a.NetnsPath, 80, "four");
        await using var ipv6 = await NamespaceServer.StartAsync(a.NetnsPath, 80, "six", address: "::");
        await using var udp = await NamespaceServer.StartAsync(a.NetnsPath, 80, "udp", PortProtocol.Udp, "::");

        Assert.Equal($"six {Outside}", await FetchAsync(world.OutsideNs, Host, 8080));
        Assert.Equal("four 198.51.100.2", await FetchAsync(world.OutsideNs, Host4, 8080));
        Assert.Equal("udp", Encoding.UTF8.GetString(await AskAsync(world.OutsideNs, Host, 8083, [1])));
        Assert.Equal("six fd00:1::1", await FetchAsync(a.NetnsPath, Host, 8080));
        Assert.Equal($"six {Host}", await FetchAsync(world.HostNs, Host, 8080));
        Assert.Equal("four 10.77.0.1", await FetchAsync(world.HostNs, "::1", 8080));
        Assert.Equal("four 10.77.0.1", await FetchAsync(world.HostNs, "::1", 8082));
        Assert.False(await ConnectsAsync(world.OutsideNs, Host, 8081));
        Assert.False(await ConnectsAsync(world.OutsideNs, Host, 8082));
    }

    [Fact]
    public async Task Clients_of_a_family_that_the_container_lacks_are_relayed_and_IPv6_only_on_request()
    {
        await using var world = await CreateAsync();
        world.RemoveFirewall();
        await world.AddAsync(NetworkWith("four", "10.77.0.0/24"));
        await world.AddAsync(NetworkWith("six", "fd00:1::/64"));
        var a = await world.ContainerAsync("a", "four", Port(8080), Port(8081) with { Wildcard = IPAddress.IPv6Any });
        var b = await world.ContainerAsync("b", "six", Port(8082), Port(8083) with { Protocol = PortProtocol.Udp });
        await using var ipv4 = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var ipv6 = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b", address: "::");
        await using var udp = await NamespaceServer.StartAsync(b.NetnsPath, 80, "udp", PortProtocol.Udp, "::");

        Assert.False(await ConnectsAsync(world.OutsideNs, Host, 8080));
        Assert.Equal("a 10.77.0.1", await FetchAsync(world.OutsideNs, Host, 8081));
        Assert.Equal("b fd00:1::1", await FetchAsync(world.OutsideNs, Host4, 8082));
        Assert.Equal("udp", Encoding.UTF8.GetString(await AskAsync(world.OutsideNs, Host4, 8083, [1])));

        world.Sh("ip -4 addr flush dev up0");
        await world.CrashAsync();
        await world.NewShimAsync(8080, 8081, 8082, 8083);
        await world.Networks.RecoverAsync(new HashSet<string>(["a", "b"], StringComparer.Ordinal), Stop);
        Assert.Equal("a 10.77.0.1", await FetchAsync(world.OutsideNs, Host, 8080));
    }

    [Fact]
    public async Task A_relay_passes_a_clients_reset_on_to_a_silent_backend()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("six", "fd00:1::/64"));
        var a = await world.ContainerAsync("a", "six", Port(8080));
        using HostSockets inside = new(a.NetnsPath), host = new(world.HostNs);
        using var listener = await inside.BindAsync(PortProtocol.Tcp, IPAddress.IPv6Any, 80);
        using var client = await host.CreateAsync(AddressFamily.InterNetwork, SocketType.Stream);
        using var deadline = new CancellationTokenSource(Deadline);
        await client.ConnectAsync(IPAddress.Loopback, 8080, deadline.Token);
        using var served = await listener.AcceptAsync(deadline.Token);

        client.Close(timeout: 0);
        var reset = await Assert.ThrowsAsync<SocketException>(async () => await served.ReceiveAsync(new byte[1], deadline.Token));
        Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
    }

    [Fact]
    public async Task A_services_port_balances_in_each_family()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        var (a, b) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        await using var first = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a", address: "::");
        await using var second = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b", address: "::");
        await using var ipv4 = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b");
        var table = NetworkWorld.Table(1, 8080, 80, PortProtocol.Tcp, b);
        var port = table.Ports[0];
        port = port with { Backends = [.. port.Backends, new(a.Endpoints[0].Address6!), new(b.Endpoints[0].Address6!)] };
        await world.Networks.ApplyServicesAsync(table with { Ports = [port] }, Stop);

        string[] both = [await FetchAsync(world.OutsideNs, Host, 8080), await FetchAsync(world.OutsideNs, Host, 8080)];
        Assert.Equal([$"a {Outside}", $"b {Outside}"], both.Order(StringComparer.Ordinal));
        Assert.Equal("b 198.51.100.2", await FetchAsync(world.OutsideNs, Host4, 8080));
        await world.PublishAsync(2, 8080, 80);
        Assert.False(await ConnectsAsync(world.OutsideNs, Host, 8080));
    }

    [Fact]
    public async Task A_routed_network_opens_published_ports_at_the_containers_address_and_an_unprotected_one_all()
    {
        await using var world = await CreateAsync();
        world.RemoveFirewall();
        world.Sh("ip addr add 2001:db8::7/64 dev up0 nodad preferred_lft 0");
        await world.AddAsync(NetworkWith("routed", "fd00:1::/64") with { Bridge = new() { Ipv6Mode = GatewayMode.Routed } });
        await world.AddAsync(NetworkWith("open", "fd00:2::/64") with
        {
            Bridge = new() { Ipv6Mode = GatewayMode.NatUnprotected, Ipv6Source = IPAddress.Parse("2001:db8::7") },
        });
        var a = await world.ContainerAsync("a", "routed", Port(8080), new(PortProtocol.Tcp, IPAddress.IPv6Loopback, 8081, 81));
        var b = await world.ContainerAsync("b", "open");
        await using var outside = await NamespaceServer.StartAsync(world.OutsideNs, 80, "outside", address: "::");
        await using var published = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a", address: "::");
        await using var local = await NamespaceServer.StartAsync(a.NetnsPath, 81, "a", address: "::");
        await using var other = await NamespaceServer.StartAsync(b.NetnsPath, 81, "b", address: "::");

        Assert.Equal("outside fd00:1::2", await FetchAsync(a.NetnsPath, Outside, 80));
        Assert.Equal("outside 2001:db8::7", await FetchAsync(b.NetnsPath, Outside, 80));
        Assert.Equal($"a {Outside}", await FetchAsync(world.OutsideNs, "fd00:1::2", 80));
        Assert.Equal($"b {Outside}", await FetchAsync(world.OutsideNs, "fd00:2::2", 81));
        Assert.DoesNotContain(true, await Task.WhenAll(
            ConnectsAsync(world.OutsideNs, "fd00:1::2", 81), ConnectsAsync(world.OutsideNs, Host, 8080),
            ConnectsAsync(a.NetnsPath, "fd00:2::2", 81)));
    }

    private static PortRequest Port(int hostPort) => new(PortProtocol.Tcp, null, hostPort, 80);
}
