using System.Net;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class SubnetPlanTests
{
    [Theory]
    [InlineData("bridge", "10.0.0.0/24", "10.0.0.1", null)]
    [InlineData("overlay", "10.0.0.0/24", "10.0.0.1", null)]
    [InlineData(
        "weave", "10.0.0.0/24", "10.0.0.1", "network web: driver 'weave' is not available on this host; use bridge, macvlan or overlay")]
    [InlineData("bridge", "10.0.0.0/24", "10.0.1.1", "network web: gateway 10.0.1.1 is outside of subnet 10.0.0.0/24")]
    [InlineData("bridge", "fd00::/64", "fd00::1", null)]
    [InlineData("bridge", "fd00::/127", "fd00::1", "network web: subnet fd00::/127 has an unsupported size; use /8 to /126")]
    [InlineData("bridge", "10.0.0.0/31", "10.0.0.1", "network web: subnet 10.0.0.0/31 has an unsupported size; use /8 to /30")]
    [InlineData("bridge", "10.9.0.0/16", "10.9.0.1", "network web: subnet 10.9.0.0/16 overlaps the host's route 10.9.8.0/24 on eth1")]
    [InlineData("bridge", "10.9.8.128/25", "10.9.8.129", "network web: subnet 10.9.8.128/25 overlaps the host's route 10.9.8.0/24 on eth1")]
    public void An_unavailable_subnet_is_refused_with_a_message(string driver, string subnet, string gateway, string? sentence)
    {
        var network = new HostNetwork
        {
            Id = "n", Name = "web", Driver = driver, Subnets = [new Subnet(IPNetwork.Parse(subnet), IPAddress.Parse(gateway))],
        };
        Assert.Equal(sentence, SubnetPlan.Refuse(network, [new(IPNetwork.Parse("10.9.8.0/24"), "the host's route 10.9.8.0/24 on eth1")]));
    }

    [Fact]
    public void An_IPv6_subnet_comes_from_the_hosts_own_range_or_from_a_pool_of_any_size()
    {
        var first = SubnetPlan.ChooseIpv6([], [], "host")!.Prefix;
        Assert.Matches("^fd.*/64$", first.ToString());
        Assert.NotEqual(first, SubnetPlan.ChooseIpv6([], [], "other")?.Prefix);
        Assert.NotEqual(first, SubnetPlan.ChooseIpv6([new(first, "a")], [], "host")?.Prefix);
        SubnetRange[] pools = [new(IPNetwork.Parse("10.8.0.0/15"), 16), new(IPNetwork.Parse("fd00::/16"), 112)];
        Assert.Equal(
            IPNetwork.Parse("fd00:8000::/112"), SubnetPlan.ChooseIpv6([new(IPNetwork.Parse("fd00::/17"), "a")], pools, "")?.Prefix);
    }

    [Theory]
    [InlineData("2001:db8::/64", true)]
    [InlineData("2001:db8:0:0:1::/80", false)]
    [InlineData("fe80::/64", false)]
    public void A_network_may_take_a_part_of_the_uplinks_IPv6_range(string subnet, bool isExcluded) => Assert.Equal(
        isExcluded, new TakenRange(IPNetwork.Parse("2001:db8::/64"), "eth0") { IsDivisible = true }.Excludes(IPNetwork.Parse(subnet)));

    [Fact]
    public void The_operators_pools_replace_the_defaults()
    {
        SubnetRange[] pools = [new(IPNetwork.Parse("10.8.0.0/15"), 16), new(IPNetwork.Parse("172.30.0.0/16"), 24)];
        Assert.Equal(IPNetwork.Parse("10.8.0.0/16"), SubnetPlan.Choose([], pools)?.Prefix);
        Assert.Equal(IPNetwork.Parse("10.9.0.0/16"), SubnetPlan.Choose([new(IPNetwork.Parse("10.8.3.0/24"), "a")], pools)?.Prefix);
        Assert.Equal(IPNetwork.Parse("172.30.1.0/24"),
            SubnetPlan.Choose([new(IPNetwork.Parse("10.0.0.0/8"), "a"), new(IPNetwork.Parse("172.30.0.0/24"), "b")], pools)?.Prefix);
        Assert.Null(SubnetPlan.Choose([new(IPNetwork.Parse("10.0.0.0/8"), "a")], pools[..1]));
    }

    [Fact]
    public void Defaults_step_over_what_is_taken()
    {
        TakenRange[] taken = [new(IPNetwork.Parse("172.16.0.0/12"), "a"), new(IPNetwork.Parse("192.168.1.0/24"), "b")];
        Assert.Equal(new Subnet(IPNetwork.Parse("192.168.16.0/20"), IPAddress.Parse("192.168.16.1")), SubnetPlan.Choose(taken, []));
        Assert.Null(SubnetPlan.Choose([new(IPNetwork.Parse("0.0.0.0/0"), "all")], []));
    }

    [Fact]
    public void A_route_for_everything_takes_no_addresses_also_when_it_comes_in_parts()
    {
        Assert.All(["0.0.0.0/0", "0.0.0.0/1", "128.0.0.0/1", "8.0.0.0/7"],
            route => Assert.False(SubnetPlan.IsTaken(IPNetwork.Parse(route))));
        Assert.All(["10.0.0.0/8", "10.0.0.7/32"], route => Assert.True(SubnetPlan.IsTaken(IPNetwork.Parse(route))));
    }

    [Fact]
    public void Only_the_widest_ranges_are_reported_to_managers()
    {
        Assert.Equal(
            ["10.0.0.0/16", "172.20.0.0/16", "192.168.1.0/24"],
            Reported("192.168.1.7/32", "172.20.0.0/16", "10.0.3.0/24", "192.168.1.0/24", "10.0.0.0/16", "172.20.0.0/16"));
        var many = Reported([.. Enumerable.Range(0, 1000).Select(i => $"10.{i / 256}.{i % 256}.4/32"), "192.168.0.0/16"]);
        Assert.Equal((256, "192.168.0.0/16"), (many.Count, many[^1]));

        static List<string> Reported(params string[] routes) =>
            [.. SubnetPlan.Widest(routes.Select(r => new TakenRange(IPNetwork.Parse(r), "a route"))).Select(r => r.Prefix.ToString())];
    }

    [Fact]
    public void Link_names_fit_and_differ_between_instances()
    {
        var (one, other) = (new LinkNames("0a1b2c"), new LinkNames("0a1b2d"));
        Assert.Equal(15, one.Bridge("network").Length);
        Assert.Equal(15, one.Veth("container", 12).Length);
        Assert.NotEqual(one.Bridge("network"), other.Bridge("network"));
        Assert.Equal("02420A000102", LinkNames.Mac(IPAddress.Parse("10.0.1.2")).ToString());
    }
}
