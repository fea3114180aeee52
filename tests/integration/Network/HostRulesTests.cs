using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Hosts that have other links and firewalls of their own.</summary>
public sealed class HostRulesTests
{
    private const string OtherAddress = "203.0.113.2";

    [Fact]
    public async Task Containers_make_no_router_of_the_host_and_its_operator_may()
    {
        await using var world = await NetworkWorld.CreateAsync();
        world.RemoveFirewall();
        var other = $"ox{world.Id}";
        NetworkWorld.Run("ip", "netns", "add", other);
        try
        {
            NetworkWorld.In(world.HostNs, "sh", "-ec",
                $"ip link add up1 type veth peer name up1 netns {other}; ip addr add 203.0.113.1/24 dev up1; ip link set up1 up");
            NetworkWorld.In($"/run/netns/{other}", "sh", "-ec",
                $"ip addr add {OtherAddress}/24 dev up1; ip link set up1 up; ip route add default via 203.0.113.1");
            NetworkWorld.In(world.OutsideNs, "ip", "route", "add", "203.0.113.0/24", "via", "198.51.100.1");
            await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
            var a = await world.ContainerAsync("a", "web", new PortRequest(PortProtocol.Tcp, null, 8080, 80));
            await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");

            Ping(a.NetnsPath);
            Assert.Equal("a 203.0.113.2", await NamespaceClient.FetchAsync($"/run/netns/{other}", "203.0.113.1", 8080));
            Assert.ThrowsAny<Exception>(() => Ping(world.OutsideNs, "-W1"));
            Assert.Equal("0", NetworkWorld.In(world.HostNs, "cat", "/proc/sys/net/ipv4/ip_forward").Trim());

            NetworkWorld.In(world.HostNs, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
            await world.Networks.FollowHostAsync();
            Ping(world.OutsideNs);

            NetworkWorld.In(world.HostNs, "sh", "-c", "echo 0 > /proc/sys/net/ipv4/ip_forward"); // as scripts that harden a host do
            await world.Networks.FollowHostAsync();
            Ping(a.NetnsPath);
            Assert.ThrowsAny<Exception>(() => Ping(world.OutsideNs, "-W1"));
        }
        finally
        {
            NetworkWorld.Run("ip", "netns", "del", other);
        }
    }

    [Theory]
    [InlineData("ip link add virbr7 up type bridge; for n in 1 2; do ip link set guest$n master virbr7; done", "203.0.113.2/24")]
    [InlineData("ip address add 203.0.113.254/24 dev guest1; ip address add 192.0.2.254/24 dev guest2", "192.0.2.2/24")]
    public async Task Guests_on_a_new_bridge_or_on_links_that_forwarded_before_keep_their_traffic(string connect, string second)
    {
        await using var world = await NetworkWorld.CreateAsync(bridgeCallsNetfilter: 1);
        world.RemoveFirewall();
        var isRouted = second != "203.0.113.2/24";
        try
        {
            NetworkWorld.In(world.HostNs, "sh", "-ec", $$"""
                cd /proc/sys/net/ipv4; echo 0 >ip_forward
                guest() {
                    ip netns add og$1{{world.Id}}
                    ip link add guest$1 up type veth peer name eth0 netns og$1{{world.Id}}
                    ip -n og$1{{world.Id}} address add $2 dev eth0; ip -n og$1{{world.Id}} link set eth0 up
                    ip -n og$1{{world.Id}} route add default via ${2%.*}.254
                    echo {{(isRouted ? 1 : 0)}} >conf/guest$1/forwarding
                }
                guest 1 203.0.113.1/24; guest 2 {{second}}
                """);
            await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
            NetworkWorld.In(world.HostNs, "sh", "-ec", connect);
            string[] ping = ["busybox", "ping", "-c1", second.Split('/')[0]];
            Assert.Contains("1 packets received", NetworkWorld.In($"/run/netns/og1{world.Id}", ping), StringComparison.Ordinal);
            await world.Networks.RemoveAllAsync(default);
            Assert.Contains("1 packets received", NetworkWorld.In($"/run/netns/og1{world.Id}", ping), StringComparison.Ordinal);
        }
        finally
        {
            NetworkWorld.Run("sh", "-c", $"ip netns del og1{world.Id}; ip netns del og2{world.Id}");
        }
    }

    [Fact]
    public async Task After_a_firewall_was_reloaded_containers_get_through_and_its_own_rules_hold_for_them()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.ContainerAsync("a", "web", new PortRequest(PortProtocol.Tcp, null, 8080, 80));
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await using var open = await NamespaceServer.StartAsync(world.OutsideNs, 80, "open");
        await using var shut = await NamespaceServer.StartAsync(world.OutsideNs, 81, "shut");
        await world.Networks.FollowHostAsync();
        NetworkWorld.In(world.HostNs, "sh", "-ec", """
            nft -f - <<'END'
            flush ruleset
            table inet filter {
                chain forward {
                    type filter hook forward priority 0; policy drop;
                    ct state established,related accept
                    tcp dport 81 reject with tcp reset
                }
            }
            END
            """);
        await world.Networks.FollowHostAsync();

        Assert.Equal("open 198.51.100.1", await NamespaceClient.FetchAsync(a.NetnsPath, "198.51.100.2", 80));
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8080), StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<Exception>(() => NamespaceClient.FetchAsync(a.NetnsPath, "198.51.100.2", 81));
        var rules = NetworkWorld.In(world.HostNs, "nft", "list", "table", "inet", "filter");
        await world.Networks.FollowHostAsync();
        Assert.Equal(rules, NetworkWorld.In(world.HostNs, "nft", "list", "table", "inet", "filter"));
        await world.Networks.RemoveAllAsync(default);
        Assert.DoesNotContain(world.Id, NetworkWorld.In(world.HostNs, "nft", "list", "ruleset"), StringComparison.Ordinal);
    }

    private static void Ping(string ns, params string[] timeout) =>
        NetworkWorld.In(ns, ["busybox", "ping", "-c1", .. timeout, OtherAddress]);
}
