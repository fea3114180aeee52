using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Api;

namespace Orchestrator.Tests.Unit.Worker.Engine.Api;

public sealed class RequestedFamiliesTests
{
    [Theory]
    [InlineData(null, true, "fd00:1::/64", "")]
    [InlineData(false, true, "fe80::/64", "")]
    [InlineData(null, null, "fd00:1::/64", "EnableIPv6")]
    [InlineData(false, true, "10.1.0.0/16", "EnableIPv4")]
    [InlineData(false, false, "", "EnableIPv4")]
    [InlineData(null, true, "ff02::/64", "IPAM.Config[0].Subnet")]
    [InlineData(null, true, "::ffff:10.0.0.0/104", "IPAM.Config[0].Subnet")]
    [InlineData(null, true, "fd00::/127", "IPAM.Config[0].Subnet")]
    public void A_subnet_needs_its_family_and_a_unicast_range(bool? ipv4, bool? ipv6, string subnet, string fields)
    {
        var problems = new List<Problem>();
        var ipam = new Ipam { Config = [new IpamConfig { Subnet = subnet }] };
        HostNetworkRequest.Plan(
            "id", new NetworkCreateRequest { Name = "lan", EnableIpv4 = ipv4, EnableIpv6 = ipv6, Ipam = ipam }, problems);
        Assert.Equal(fields, string.Join(' ', problems.Select(problem => problem.Where)));
    }
}
