using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Api;

namespace Orchestrator.Tests.Unit.Worker.Api;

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
