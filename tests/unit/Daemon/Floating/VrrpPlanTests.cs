using System.Net;
using Orchestrator.Daemon.Floating;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Tests.Unit.Daemon.Floating;

public sealed class VrrpPlanTests
{
    private const uint Ethernet = 0x1003, Tunnel = 0x91;

    private static readonly HostLinks Host = new(
        [Link(2, "eth0", "", Ethernet), Link(3, "wg0", "wireguard", Tunnel), Link(4, "docker0", "bridge", Ethernet)],
        [
            Own(2, "192.168.1.11", 24), Own(2, "192.168.1.50", 32) with { IsStable = false }, Own(2, "fd00:1::11", 128),
            Own(2, "fd00:2::11", 64) with { IsStable = false }, Own(3, "10.8.0.2", 24), Own(4, "172.17.0.1", 16),
        ],
        []);

    [Theory]
    [InlineData("192.168.1.50", "192.168.1.11")]
    [InlineData("fd00:1::50", "fd00:1::11")]
    [InlineData("192.168.2.50", null)]
    [InlineData("fd00:2::50", null)]
    [InlineData("10.8.0.50", null)]
    [InlineData("172.17.0.50", null)]
    public void A_node_takes_part_only_with_a_lasting_address_on_a_LAN_of_that_subnet(string address, string? own) =>
        Assert.Equal(own, Find(address)?.Own.Address.ToString());

    [Theory]
    [InlineData("192.168.1.50", null)]
    [InlineData("192.168.1.11", "192.168.1.11 is a node's own address, on eth0")]
    [InlineData("192.168.1.0", "192.168.1.0 is the address of the subnet 192.168.1.0/24 itself")]
    [InlineData("192.168.1.255", "192.168.1.255 is the broadcast address of 192.168.1.0/24")]
    [InlineData("fd00:1::ffff:ffff", null)]
    public void An_address_with_another_use_is_not_held(string address, string? conflict) =>
        Assert.Equal(conflict, Find(address)!.Conflict);

    [Fact]
    public void A_nodes_own_address_is_never_taken_for_the_one_that_keepalived_has_added()
    {
        Assert.NotNull(FloatingSubnet.FindHeld(IPAddress.Parse("192.168.1.50"), Host.Addresses));
        Assert.Null(FloatingSubnet.FindHeld(IPAddress.Parse("192.168.1.11"), Host.Addresses));
        Assert.Null(FloatingSubnet.FindHeld(IPAddress.Parse("fd00:1::11"), Host.Addresses));
    }

    [Fact]
    public void No_two_addresses_of_a_large_subnet_share_an_election_and_none_has_the_usual_group()
    {
        var addresses = Enumerable.Range(0, 1 << 14).Select(n => new IPAddress([10, 3, (byte)(n >> 8), (byte)n])).ToList();
        Assert.Equal(addresses.Count, addresses.DistinctBy(address => (VrrpPlan.Group(address), VrrpPlan.RouterId(address))).Count());
        Assert.All(addresses, address => Assert.True(VrrpPlan.Group(address).GetAddressBytes() is [224, 0, 0, >= 151 and <= 250]));
        Assert.All(addresses, address => Assert.InRange(VrrpPlan.RouterId(address), 1u, 255u));
        Assert.Equal(IPAddress.Parse("ff12:1::50"), VrrpPlan.Group(IPAddress.Parse("fd00:1::50")));
    }

    [Fact]
    public void The_nodes_of_a_subnet_have_different_priorities_and_none_has_that_of_an_owner()
    {
        var priorities = Enumerable.Range(1, 254).Select(n => VrrpPlan.Priority(new([192, 168, 1, (byte)n])));
        Assert.Equal(Enumerable.Range(1, 254).Select(n => (uint)n), priorities.Order());
    }

    /// <summary>Nodes of different releases meet in one election, and a daemon reads the file of the former one.</summary>
    [Theory]
    [InlineData("192.168.1.50", "vrrp_mcast_group4 224.0.0.185", "192.168.1.50/32 brd 255.255.255.255 noprefixroute", 157)]
    [InlineData("fd00:1::50", "vrrp_mcast_group6 ff12:1::50", "fd00:1::50/128 preferred_lft 0 noprefixroute", 81)]
    public void The_configuration_has_the_values_on_which_all_releases_agree(string address, string group, string entry, int router)
    {
        var text = VrrpPlan.Configure(Find(address)!, new());
        var lines = text.Split('\n', StringSplitOptions.TrimEntries).ToHashSet();
        Assert.Subset(lines, new HashSet<string> { group, entry, $"virtual_router_id {router}", "interface \"eth0\"", "nopreempt" });
        Assert.Equal(IPAddress.Parse(address), VrrpPlan.ReadAddress(text));
    }

    [Theory]
    [InlineData("Keepalived v2.2.4 (08/21,2021)\nconfigure options: CFLAGS=-O2 -flto=auto", true)]
    [InlineData("Keepalived v2.2.7 (01/16,2022)\nconfigure options: CFLAGS=-O2", false)]
    [InlineData("Keepalived v2.2.8 (04/04,2023)\nconfigure options: CFLAGS=-O2 -flto=auto", false)]
    [InlineData("", false)]
    public void Only_an_old_keepalived_with_link_time_optimisation_needs_version_2(string about, bool needs) =>
        Assert.Equal(needs, VrrpPlan.NeedsVersion2(about));

    [Theory]
    [InlineData(2, "eth0")]
    [InlineData(5, "usb0")]
    public void Of_two_links_into_the_subnet_that_of_the_route_is_used(int routed, string name)
    {
        var host = new HostLinks(
            [.. Host.Links, Link(5, "usb0", "", Ethernet)], [.. Host.Addresses, Own(5, "192.168.1.111", 24)],
            [new(IPNetwork.Parse("192.168.1.0/24"), routed, null), new(IPNetwork.Parse("192.168.1.0/24"), 7 - routed, null)]);
        Assert.Equal(name, FloatingSubnet.Find(IPAddress.Parse("192.168.1.50"), host)!.Link.Name);
    }

    private static FloatingSubnet? Find(string address) => FloatingSubnet.Find(IPAddress.Parse(address), Host);

    private static LinkInfo Link(int index, string name, string kind, uint flags) => new(index, name, kind, flags, 1500, 0, "");

    private static AddressInfo Own(int link, string address, int prefix) => new(link, IPAddress.Parse(address), prefix);
}
