using System.Net;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class VirtualRulesPlanTests
{
    private static readonly VirtualAddress Web = Address("front", 9, 2, 3);
    private static readonly VirtualAddress Api = Address("front", 10, 4);

    [Fact]
    public void Only_what_differs_is_changed()
    {
        var plan = VirtualRulesPlan.Diff([Web, Api], [Web with { Backends = [Ip(3)] }, Address("front", 11)]);
        Assert.Equal([Api], plan.Gone);
        Assert.Equal([Web], plan.Changed.Select(change => change.Before));
        Assert.Equal([Ip(11)], plan.Fresh.Select(address => address.Address));
        Assert.True(VirtualRulesPlan.Same([Web], [Address("front", 9, 2, 3)]));
        Assert.False(VirtualRulesPlan.Same([Web], [Address("front", 9, 3, 2)]));
        Assert.Equal([Ip(2), Ip(4)], VirtualRulesPlan.Lost([Web, Api], [Web with { Backends = [Ip(3)] }]));
    }

    [Fact]
    public void A_container_has_the_addresses_of_its_networks_by_the_newest_table()
    {
        var table = VirtualAddressTable.Empty.After(Table(2, Web, Address("back", 9, 5)));
        Assert.Equal([Web], table.On(["front", "other"]));
        Assert.Same(table, table.After(Table(1)));
        Assert.Same(table, table.WithoutLeaving());
    }

    [Fact]
    public void An_address_that_is_given_up_serves_a_moment_longer_unless_it_is_somebody_else_s()
    {
        var table = VirtualAddressTable.Empty.After(Table(1, Web, Api));
        var without = table.After(Table(2));
        Assert.Equal([Web, Api], without.On(["front"]));
        Assert.Empty(without.WithoutLeaving().On(["front"]));
        var taken = Table(3) with { Names = [new("front", "web.1.x", [Ip(10)])] };
        Assert.Equal([Web], without.After(taken).On(["front"]));
        Assert.Equal([Web with { Backends = [] }],
            without.After(Table(3, Web with { Backends = [] })).On(["front"]).Where(address => address.Address.Equals(Ip(9))));
    }

    private static ServiceTable Table(ulong version, params VirtualAddress[] addresses) =>
        new() { Version = version, VirtualAddresses = [.. addresses] };

    private static VirtualAddress Address(string network, byte address, params byte[] backends) =>
        new(network, Ip(address), [.. backends.Select(Ip)]);

    private static IPAddress Ip(byte last) => new([10, 0, 1, last]);
}
