using System.Net;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class AddressChoiceTests
{
    private static readonly Subnet First = new(IPNetwork.Parse("10.1.0.0/24"), IPAddress.Parse("10.1.0.1"));
    private static readonly Subnet Second = new(IPNetwork.Parse("10.2.0.0/16"), IPAddress.Parse("10.2.0.1"));
    private readonly NetworkState network = new(
        new HostNetwork { Id = "n", Name = "front", Subnets = [First, Second] }, "br0", 7, 1500, new LocalAddressPool(First, Second));

    [Fact]
    public void An_interface_without_a_requested_address_gets_the_next_free_one()
    {
        var (pool, endpoint) = Choose(null);
        Assert.Equal(("eth3", "10.1.0.2", 24, "10.1.0.1"),
            (endpoint.InterfaceName, $"{endpoint.Address}", endpoint.PrefixLength, $"{endpoint.Gateway}"));
        Assert.True(pool.IsUsed(endpoint.Address!));
    }

    [Fact]
    public void An_address_in_a_further_subnet_gets_that_subnet_s_gateway()
    {
        var (_, endpoint) = Choose("10.2.3.4");
        Assert.Equal((16, "10.2.0.1"), (endpoint.PrefixLength, $"{endpoint.Gateway}"));
    }

    [Theory]
    [InlineData("10.3.0.4", "container web: address 10.3.0.4 is not a host address of 10.1.0.0/24 and 10.2.0.0/16 (network front)")]
    [InlineData("::1", "container web: address ::1 is not a host address of 10.1.0.0/24 and 10.2.0.0/16 (network front)")]
    [InlineData("10.2.0.1", "container web: address 10.2.0.1 is the gateway of network front")]
    [InlineData("10.1.0.9", "address 10.1.0.9 of network front is in use by container db")]
    public void An_address_that_cannot_be_used_is_refused_with_the_reason(string address, string reason) =>
        Assert.Equal(reason, Assert.Throws<NetworkException>(() => Choose(address)).Message);

    private (LocalAddressPool Pool, EndpointInfo Endpoint) Choose(string? address) => AddressChoice.Choose(
        "web", new EndpointRequest { NetworkId = "n", Address = address is null ? null : IPAddress.Parse(address) },
        network with { Pool = network.Pool.Reserve(IPAddress.Parse("10.1.0.9")) }, index: 3, _ => "container db");
}
