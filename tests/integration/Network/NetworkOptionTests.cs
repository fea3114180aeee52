using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

public sealed class NetworkOptionTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_interface_gets_its_name_and_its_sysctls_and_a_bad_one_leaves_nothing()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("a", "10.77.0.0/24", "10.77.0.1");
        await world.NetworkAsync("b", "10.78.0.0/24", "10.78.0.1");
        var box = await world.ContainerAsync("box", "a");
        var wanted = new EndpointRequest { NetworkId = "b", InterfaceName = "back.1", Sysctls = ["net.ipv4.conf.IFNAME.log_martians=1"] };

        await Assert.ThrowsAsync<NetworkException>(
            () => world.Networks.ConnectAsync("box", wanted with { Sysctls = ["net.ipv4.conf.IFNAME.nothing=1"] }, Stop));
        Assert.DoesNotContain("back.1", NetworkWorld.In(box.NetnsPath, "ip", "link"), StringComparison.Ordinal);
        await world.Networks.ConnectAsync("box", wanted, Stop);
        await world.CrashAsync();
        await world.Networks.RecoverAsync(new HashSet<string>(StringComparer.Ordinal) { "box" }, Stop);

        Assert.Equal("1\n", NetworkWorld.In(box.NetnsPath, "cat", "/proc/sys/net/ipv4/conf/back.1/log_martians"));
        NetworkWorld.In(box.NetnsPath, "busybox", "ping", "-c1", "-W5", "10.78.0.1");
    }

    [Fact]
    public async Task The_bridge_of_an_isolated_network_has_no_address()
    {
        await using var world = await NetworkWorld.CreateAsync();
        var network = new HostNetwork { Id = "n", Name = "n", Internal = true, Bridge = new() { Ipv4Mode = GatewayMode.Isolated } };
        var gateway = (await world.Networks.EnsureNetworkAsync(network, Stop)).Subnets[0].Gateway;
        var (a, b) = (await world.ContainerAsync("a", "n"), await world.ContainerAsync("b", "n"));

        NetworkWorld.In(a.NetnsPath, "busybox", "ping", "-c1", "-W5", $"{b.Endpoints[0].Address}");
        Assert.DoesNotContain($"{gateway}/", NetworkWorld.In(world.HostNs, "ip", "address"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_on_an_internal_network_publishes_to_its_own_host_alone()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("inner", "10.77.0.0/24", "10.77.0.1", isInternal: true);
        var box = await world.ContainerAsync(
            "box", "inner", new PortRequest(PortProtocol.Tcp, null, 8080, 80),
            new PortRequest(PortProtocol.Tcp, IPAddress.Loopback, 8081, 80));
        await using var server = await NamespaceServer.StartAsync(box.NetnsPath, 80, "box");

        Assert.StartsWith("box", await NamespaceClient.FetchAsync(world.HostNs, "127.0.0.1", 8081), StringComparison.Ordinal);
        Assert.StartsWith("box", await NamespaceClient.FetchAsync(world.HostNs, "127.0.0.1", 8080), StringComparison.Ordinal);
        Assert.False(await Ipv6World.ConnectsAsync(world.OutsideNs, $"{NetworkWorld.HostAddress}", 8080));
    }
}
