using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Api;

public sealed class HostNetworkRequestTests
{
    private static readonly Dictionary<string, string> First = new() { ["router"] = "10.1.0.1" };

    [Fact]
    public void A_network_has_each_subnet_with_its_range_and_without_what_is_reserved()
    {
        var problems = new List<Problem>();
        var network = HostNetworkRequest.Plan(
            "n", With(new() { Subnet = "10.1.0.0/24", IpRange = "10.1.0.128/25", AuxiliaryAddresses = First },
                new() { Subnet = "10.2.0.0/24", Gateway = "10.2.0.9" }), problems);
        Assert.Empty(problems);
        // The first address belongs to the router.
        Assert.Equal(["10.1.0.2", "10.2.0.9"], network.Subnets.Select(s => s.Gateway.ToString()));
        Assert.Equal(IPNetwork.Parse("10.1.0.128/25"), network.Subnets[0].Range);
        Assert.Equal([IPAddress.Parse("10.1.0.1")], network.Subnets[0].Reserved!.Value);
    }

    [Fact]
    public void Default_options_reach_only_bridge_networks_that_do_not_set_them()
    {
        const string mtu = "com.docker.network.driver.mtu", ipv6 = "com.docker.network.enable_ipv6";
        var defaults = new NetworkDefaults(new Dictionary<string, string>(StringComparer.Ordinal) { [mtu] = "1400", [ipv6] = "true" });
        var own = new NetworkCreateRequest
        {
            Name = "own", EnableIpv6 = false, Options = new Dictionary<string, string>(StringComparer.Ordinal) { [mtu] = "1300" },
        };

        Assert.True(HostNetworkRequest.Plan("n", defaults.Fill(new() { Name = "plain" }), []) is { Mtu: 1400, WantsIpv6: true });
        Assert.True(HostNetworkRequest.Plan("n", defaults.Fill(own), []) is { Mtu: 1300, WantsIpv6: false });
        Assert.Empty(defaults.Fill(new() { Name = "lan", Driver = "macvlan" }).Options);
    }

    [Theory]
    [InlineData("10.1.0.0/31", "10.1.0.0 10.1.0.1")]
    [InlineData("fd00:1::/127", "fd00:1:: fd00:1::1")]
    public void A_point_to_point_subnet_gives_both_addresses_to_containers_if_it_needs_no_gateway(string subnet, string expected)
    {
        var request = With(new IpamConfig { Subnet = subnet }) with { EnableIpv6 = subnet.Contains(':', StringComparison.Ordinal) };
        var problems = new List<Problem>();
        HostNetworkRequest.Plan("n", request with { Internal = true }, problems);
        Assert.Contains("no address for a gateway", Assert.Single(problems).Message, StringComparison.Ordinal);

        problems.Clear();
        var network = HostNetworkRequest.Plan("n", request with { Internal = true, Driver = "macvlan" }, problems);
        Assert.Empty(problems);
        Assert.Null(SubnetPlan.Refuse(network, []));
        var only = network.Subnets[0];
        var first = new LocalAddressPool(only).Allocate(only.Family)!.Value;
        Assert.Equal(expected, $"{first.Address} {first.Pool.Allocate(only.Family)!.Value.Address}");
        Assert.Null(only.NextHop);
    }

    [Theory]
    [InlineData("nat", true)]
    [InlineData("isolated", false)]
    public void The_host_has_no_link_local_address_on_an_isolated_network(string mode, bool expected)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal) { ["com.docker.network.bridge.gateway_mode_ipv6"] = mode };
        var request = With(new IpamConfig { Subnet = "fd00:1::/64" }) with { EnableIpv6 = true, Internal = true, Options = options };
        Assert.Equal(expected, Ipv6Bridge.NeedsLinkLocal(HostNetworkRequest.Plan("n", request, [])));
    }

    [Fact]
    public void Every_address_that_does_not_fit_is_named()
    {
        var problems = new List<Problem>();
        HostNetworkRequest.Plan(
            "n", With(new() { Subnet = "10.1.0.0/24", IpRange = "10.2.0.0/25", Gateway = "10.1.0.1", AuxiliaryAddresses = First },
                new() { Gateway = "10.9.0.1" }), problems);
        Assert.Equal(["IPAM.Config", "IPAM.Config[0].IPRange", "IPAM.Config[0].AuxiliaryAddresses", "IPAM.Config[1].Subnet"],
            problems.Select(p => p.Where));
    }

    [Fact]
    public void A_network_takes_its_settings_from_a_configuration_network_and_no_others()
    {
        var template = With(new IpamConfig { Subnet = "10.1.0.0/24" }) with { Name = "settings", ConfigOnly = true };
        var problems = new List<Problem>();
        var request = new NetworkCreateRequest { Name = "n", ConfigFrom = new() { Network = "settings" } };
        Assert.Equal("10.1.0.0/24", ConfigFromPlan.Fill(request, template, problems).Ipam!.Config.Single().Subnet);
        Assert.Empty(problems);
        ConfigFromPlan.Fill(request with { Internal = true }, template, problems);
        ConfigFromPlan.Fill(request, template: null, problems);
        Assert.Equal(["Internal", "ConfigFrom"], problems.Select(p => p.Where));
    }

    private static NetworkCreateRequest With(params IpamConfig[] config) => new() { Name = "n", Ipam = new Ipam { Config = config } };
}
