using System.Net;
using System.Text;
using Orchestrator.Worker.Network;
using static Orchestrator.Tests.Integration.Network.Ipv6World;
using static Orchestrator.Tests.Integration.Network.NamespaceClient;

namespace Orchestrator.Tests.Integration.Network;

public sealed class Ipv6BridgeTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Containers_reach_their_network_and_the_outside_and_are_closed_to_all_others()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        await world.AddAsync(NetworkWith("only", "fd00:2::/64"));
        await world.AddAsync(NetworkWith("inner", "fd00:3::/64") with { Internal = true });
        var (a, b) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        var (only, inner) = (await world.ContainerAsync("c", "only"), await world.ContainerAsync("d", "inner"));
        await using var outside = await NamespaceServer.StartAsync(world.OutsideNs, 80, "outside", address: "::");
        await using var neighbour = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b", address: "::");

        Assert.Equal("b fd00:1::2", await FetchAsync(a.NetnsPath, "fd00:1::3", 80));
        Assert.Equal($"outside {Host}", await FetchAsync(a.NetnsPath, Outside, 80));
        Assert.Equal($"outside {Host}", await FetchAsync(only.NetnsPath, Outside, 80));
        Assert.Null(only.Endpoints[0].Address);
        NetworkWorld.In(inner.NetnsPath, "ip", "-6", "route", "add", "default", "via", "fd00:3::1");
        Assert.DoesNotContain(true, await Task.WhenAll(
            ConnectsAsync(world.OutsideNs, "fd00:1::3", 80), ConnectsAsync(only.NetnsPath, "fd00:1::3", 80),
            ConnectsAsync(inner.NetnsPath, Outside, 80)));

        var ipv6 = await AskAsync(a.NetnsPath, "127.0.0.11", 53, NamesTests.Query("b", 28));
        Assert.Equal((1, IPAddress.Parse("fd00:1::3")), (ipv6[7], new IPAddress(ipv6[^16..])));
        var ipv4 = await AskAsync(only.NetnsPath, "127.0.0.11", 53, NamesTests.Query("c", 1));
        Assert.Equal((0, 0), (ipv4[3] & 0xf, ipv4[7]));
        var digits = string.Join('.', Convert.ToHexStringLower(IPAddress.Parse("fd00:1::3").GetAddressBytes()).Reverse());
        var pointer = await AskAsync(a.NetnsPath, "127.0.0.11", 53, NamesTests.Query($"{digits}.ip6.arpa", 12));
        Assert.Contains("\u0001b\u0003web\0", Encoding.Latin1.GetString(pointer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forwarding_and_rules_exist_only_with_an_IPv6_network_and_the_uplink_still_follows_advertisements()
    {
        const string settings = "cd /proc/sys/net/ipv6/conf; cat all/forwarding up0/forwarding up0/accept_ra; nft list tables ip6";
        await using var world = await CreateAsync();
        var before = world.Sh(settings);
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24"));
        Assert.Equal(before, world.Sh(settings));

        var chosen = await world.AddAsync(new HostNetwork { Id = "six", Name = "six", WantsIpv6 = true });
        Assert.Matches("^fd.*/64$", Assert.Single(chosen.Subnets).Prefix.ToString());
        Assert.StartsWith("1\n0\n1\n", world.Sh(settings), StringComparison.Ordinal);
        await world.Networks.RemoveNetworkAsync("six", Stop);
        Assert.Equal(before, world.Sh(settings));

        world.Sh("echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6");
        var refused = await Assert.ThrowsAsync<NetworkException>(() => world.AddAsync(NetworkWith("six", "fd00:1::/64")));
        Assert.Contains("net.ipv6.conf.all.disable_ipv6", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_daemon_adopts_the_addresses_and_repairs_what_others_remove()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        var a = await world.ContainerAsync("a", "web");
        await using var outside = await NamespaceServer.StartAsync(world.OutsideNs, 80, "outside", address: "::");
        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string>(["a"], StringComparer.Ordinal), Stop)).Failed);
        Assert.Equal(IPAddress.Parse("fd00:1::3"), (await world.ContainerAsync("b", "web")).Endpoints[0].Address6);
        await world.Networks.FollowHostAsync();
        Assert.Equal(0, (await world.Networks.CountAsync()).Repairs);

        var bridge = world.Sh("ip -o link show type bridge | cut -d: -f2").Trim();
        string[] faults =
        [
            $"nft delete table ip6 orch-{world.Id}", $"nft flush chain ip6 orch-{world.Id} postrouting", $"ip -6 addr flush dev {bridge}",
            "ip -6 route del fd00:1::/64", "echo 0 >/proc/sys/net/ipv6/conf/all/forwarding", $"ip link del {bridge}",
        ];
        foreach (var fault in faults)
        {
            world.Sh(fault);
            await world.Networks.FollowHostAsync();
            Assert.Equal($"{fault}: outside {Host}", $"{fault}: {await FetchAsync(a.NetnsPath, Outside, 80)}");
        }

        Assert.Empty(world.Conditions.Current);
    }

    [Fact]
    public async Task A_virtual_address_leads_to_the_backends_of_its_family()
    {
        await using var world = await CreateAsync();
        await world.AddAsync(NetworkWith("web", "10.77.0.0/24", "fd00:1::/64"));
        var (a, b) = (await world.ContainerAsync("a", "web"), await world.ContainerAsync("b", "web"));
        await using var first = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a", address: "::");
        await using var second = await NamespaceServer.StartAsync(b.NetnsPath, 80, "b", address: "::");
        await world.Networks.ApplyServicesAsync(Table(1, a, b), Stop);
        var client = await world.ContainerAsync("client", "web");

        string[] both = [await FetchAsync(client.NetnsPath, "fd00:1::99", 80), await FetchAsync(client.NetnsPath, "fd00:1::99", 80)];
        Assert.Equal(["a fd00:1::4", "b fd00:1::4"], both.Order(StringComparer.Ordinal));
        await world.Networks.ApplyServicesAsync(Table(2, a), Stop);
        Assert.StartsWith("a ", await FetchAsync(a.NetnsPath, "fd00:1::99", 80), StringComparison.Ordinal);
        await world.Networks.ApplyServicesAsync(Table(3), Stop);
        Assert.False(await ConnectsAsync(client.NetnsPath, "fd00:1::99", 80));

        static ServiceTable Table(ulong version, params Sandbox[] backends) => new()
        {
            Version = version,
            VirtualAddresses = [new("web", IPAddress.Parse("fd00:1::99"), [.. backends.Select(one => one.Endpoints[0].Address6!)])],
        };
    }

    [Fact]
    public async Task Under_ufw_containers_and_the_proxy_are_accepted_in_its_IPv6_table()
    {
        await using var world = await CreateAsync();
        world.RemoveFirewall();
        world.Sh("""
            ip6tables-nft-restore <<'END'
            *filter
            :INPUT DROP
            :FORWARD DROP
            :ufw6-after-logging-forward -
            -A INPUT -p ipv6-icmp -j ACCEPT
            -A FORWARD -j ufw6-after-logging-forward
            -A ufw6-after-logging-forward -j LOG
            COMMIT
            END
            """);
        var before = world.Sh("ip6tables-nft -S");
        await world.AddAsync(NetworkWith("web", "fd00:1::/64"));
        var a = await world.ContainerAsync("a", "web");
        world.Networks.Firewall.UseProxyPorts([443]);
        await world.Networks.Firewall.CheckAsync(Stop);
        await using var outside = await NamespaceServer.StartAsync(world.OutsideNs, 80, "outside", address: "::");
        await using var proxy = await NamespaceServer.StartAsync(world.HostNs, 443, "proxy", address: "::");

        Assert.Equal($"outside {Host}", await FetchAsync(a.NetnsPath, Outside, 80));
        Assert.Equal($"proxy {Outside}", await FetchAsync(world.OutsideNs, Host, 443));
        Assert.EndsWith("-j ufw6-after-logging-forward\n", world.Sh("ip6tables-nft -S FORWARD"), StringComparison.Ordinal);
        await world.Networks.RemoveAllAsync(Stop);
        Assert.Equal(before, world.Sh("ip6tables-nft -S"));
    }
}
