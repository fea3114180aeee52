using System.Net;
using Orchestrator.Daemon.Identity;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class OwnAddressTests
{
    private static readonly NodeIdentity Worker = new()
    {
        NodeId = new("n"), ClusterId = "c", Address = "192.0.2.7", ClusterAddr = "192.0.2.7:4377", ListenAddr = "192.0.2.7:4377",
        DataPathAddr = "10.0.0.7", Worker = true,
    };

    [Fact]
    public void A_worker_that_comes_back_with_other_addresses_names_those()
    {
        var before = OwnAddressPlan.Follow(Worker, Host("192.0.2.7", "10.0.0.7"), () => null);
        Assert.Equal(("eth0", "eth1"), (before.AddressLink, before.DataPathLink));
        var now = OwnAddressPlan.Follow(before, Host("192.0.2.99", "10.0.0.99"), () => IPAddress.Parse("192.0.2.99"));
        Assert.Equal(("192.0.2.99", "192.0.2.99:4377", "192.0.2.99:4377", "10.0.0.99"),
            (now.Address, now.ClusterAddr, now.ListenAddr, now.DataPathAddr));
        Assert.Equal(now, OwnAddressPlan.Follow(now, Host("192.0.2.99", "10.0.0.99"), () => null));
    }

    [Fact]
    public void If_the_interface_is_gone_the_way_to_the_managers_counts()
    {
        var before = OwnAddressPlan.Follow(Worker, Host("192.0.2.7", "10.0.0.7"), () => null);
        Assert.Equal("198.51.100.3",
            OwnAddressPlan.Follow(before, [("wlan0", IPAddress.Parse("198.51.100.3"))], () => IPAddress.Parse("198.51.100.3")).Address);
        Assert.Equal("192.0.2.7", OwnAddressPlan.Follow(before, [], () => null).Address); // no network yet
    }

    [Fact]
    public void A_link_that_the_operator_named_is_never_replaced_by_another()
    {
        var before = OwnAddressPlan.Follow(Worker with { IsAddressNamed = true }, Host("192.0.2.7", "10.0.0.7"), () => null);
        var open = IPAddress.Parse("198.51.100.3");
        Assert.Equal(before, OwnAddressPlan.Follow(before, [("wlan0", open)], () => open));
    }

    [Fact]
    public void A_link_that_comes_back_takes_the_place_of_its_substitute()
    {
        var open = ("wlan0", IPAddress.Parse("198.51.100.3"));
        var before = OwnAddressPlan.Follow(Worker, Host("192.0.2.7", "10.0.0.7"), () => null);
        var without = OwnAddressPlan.Follow(OwnAddressPlan.Follow(before, [open], () => open.Item2), [open], () => open.Item2);
        Assert.Equal(("198.51.100.3", "10.0.0.7"), (without.Address, without.DataPathAddr));
        Assert.Equal(
            before with { FormerAddr = without.ClusterAddr },
            OwnAddressPlan.Follow(without, [open, .. Host("192.0.2.7", "10.0.0.7")], () => open.Item2));
    }

    [Fact]
    public void An_address_that_the_host_never_had_stays() => Assert.Equal(
        "192.0.2.7", OwnAddressPlan.Follow(Worker, Host("172.16.0.2", "10.0.0.7"), () => IPAddress.Parse("172.16.0.2")).Address);

    [Fact]
    public void A_manager_follows_its_own_link_but_not_to_another_link_or_a_link_local_address()
    {
        var manager = OwnAddressPlan.Follow(Worker with { Worker = false }, Host("192.0.2.7", "10.0.0.7"), () => null);
        var moved = OwnAddressPlan.Follow(manager, Host("192.0.2.99", "10.0.0.7"), () => null);
        Assert.Equal(("192.0.2.99:4377", "192.0.2.7:4377"), (moved.ClusterAddr, moved.FormerAddr));

        var open = IPAddress.Parse("198.51.100.3");
        Assert.Equal(manager, OwnAddressPlan.Follow(manager, [("wlan0", open)], () => open));
        Assert.Equal(manager, OwnAddressPlan.Follow(manager, Host("169.254.3.4", "10.0.0.7"), () => null));
    }

    [Fact]
    public void A_named_address_is_used_whenever_any_link_has_it()
    {
        var named = OwnAddressPlan.Follow(Worker with { IsAddressNamed = true }, Host("192.0.2.7", "10.0.0.7"), () => null);
        (string, IPAddress)[] both = [.. Host("192.0.2.99", "10.0.0.7"), ("br0", IPAddress.Parse("192.0.2.7"))];
        Assert.Equal(named, OwnAddressPlan.Follow(named, both, () => null));

        var without = OwnAddressPlan.Follow(named, Host("192.0.2.99", "10.0.0.7"), () => null);
        Assert.Equal("192.0.2.99", without.Address);
        Assert.Equal(named with { FormerAddr = without.ClusterAddr }, OwnAddressPlan.Follow(without, both, () => null));
    }

    [Fact]
    public void The_manager_whose_address_this_host_has_got_is_another_node()
    {
        Assert.False(Worker.IsSelf(new() { NodeId = new("other"), Address = Worker.ClusterAddr }));
        Assert.True(Worker.IsSelf(new() { NodeId = Worker.NodeId, Address = "192.0.2.8:4377" }));
    }

    private static (string Interface, IPAddress Address)[] Host(string first, string second) =>
        [("eth0", IPAddress.Parse(first)), ("eth1", IPAddress.Parse(second))];
}
