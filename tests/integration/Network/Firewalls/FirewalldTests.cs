using System.Net;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>A firewalld whose table no other program can change.</summary>
public sealed class FirewalldTests
{
    [Fact]
    public async Task The_links_are_put_into_a_zone_also_after_a_reload_and_taken_out_at_the_end()
    {
        FakeFirewalld.SkipWithoutBus();
        await using var world = await FirewallWorld.CreateAsync();
        var (host, links) = (world.Host, $"or{world.Host.Id}+");
        await world.JoinAsync(encrypted: true);
        var container = await host.ContainerAsync("a", "web");
        await using var outside = await NamespaceServer.StartAsync(host.OutsideNs, 80, "outside");
        using var firewalld = new FakeFirewalld(host);
        await firewalld.ReloadAsync();

        Assert.Equal("4790/udp esp outbound", await world.CheckAsync()); // its bus does not answer yet
        Assert.EndsWith(
            "firewall-cmd --permanent --zone=public --add-protocol=esp && firewall-cmd --reload", world.Messages.ElementAt(1),
            StringComparison.Ordinal);
        await firewalld.ListenAsync();
        Assert.Equal("esp", await world.CheckAsync());
        Assert.Equal("outside 198.51.100.1", await NamespaceClient.FetchAsync(container.NetnsPath, "198.51.100.2", 80));

        await firewalld.ReloadAsync();
        world.Run("ip link add lan0 type bridge");
        await NamedAsync(host, "own0", "10.78.0.1");
        await NamedAsync(host, "lan0", "10.79.0.1");
        Assert.Equal("esp outbound lan0", await world.CheckAsync());
        Assert.Equal([links, "own0"], firewalld.Zones.Keys);
        Assert.Equal(
            "rule priority=\"32047\" family=\"ipv4\" port port=\"4790\" protocol=\"udp\" accept", Assert.Single(firewalld.RichRules));

        await host.Networks.RemoveNetworkAsync("own0", TestContext.Current.CancellationToken);
        await world.CheckAsync();
        Assert.Equal([links], firewalld.Zones.Keys);
        Assert.Empty((await host.Networks.RemoveAllAsync(TestContext.Current.CancellationToken)).Failed);
        Assert.Empty(firewalld.Zones.Keys.Concat(firewalld.RichRules));

        firewalld.Zones[links] = "work";
        await host.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        Assert.Equal("outbound", await world.CheckAsync());
        Assert.Equal("work", firewalld.Zones[links]);
    }

    [Fact]
    public async Task The_proxys_ports_are_open_while_it_listens_on_them()
    {
        FakeFirewalld.SkipWithoutBus();
        await using var world = await FirewallWorld.CreateAsync();
        using var firewalld = new FakeFirewalld(world.Host);
        await firewalld.ReloadAsync();
        world.Host.Networks.Firewall.UseProxyPorts([80, 443]);
        Assert.Contains("443/tcp", await world.CheckAsync(), StringComparison.Ordinal);

        await firewalld.ListenAsync();
        Assert.DoesNotContain("/tcp", await world.CheckAsync(), StringComparison.Ordinal);
        world.Host.Networks.Firewall.UseProxyPorts([80]);
        await world.CheckAsync();
        Assert.Equal("rule priority=\"32047\" port port=\"80\" protocol=\"tcp\" accept", Assert.Single(firewalld.RichRules));
    }

    private static Task<HostNetwork> NamedAsync(NetworkWorld host, string bridge, string gateway) => host.Networks.EnsureNetworkAsync(
        new HostNetwork
        {
            Id = bridge, Name = bridge, Bridge = new() { Name = bridge },
            Subnets = [new Subnet(IPNetwork.Parse(gateway[..^1] + "0/24"), IPAddress.Parse(gateway))],
        },
        TestContext.Current.CancellationToken);
}
