using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Drivers;

namespace Orchestrator.Tests.Unit.Worker.Network.Drivers;

public sealed class PluginResponseTests
{
    private static readonly PhysicalAddress Mac = PhysicalAddress.Parse("02:42:0a:05:00:02");
    private static readonly EndpointInfo Endpoint = new()
    {
        NetworkId = "n", InterfaceName = "eth1", Address = IPAddress.Parse("10.5.0.2"), PrefixLength = 24,
        Gateway = IPAddress.Parse("10.5.0.1"), Mac = Mac,
    };

    [Fact]
    public void An_interface_gets_the_name_the_gateway_and_the_routes_that_the_driver_wants()
    {
        var joined = PluginResponsePlan.Joined(Endpoint, new()
        {
            InterfaceName = new("veth7", "cali"),
            Gateway = "169.254.1.1",
            StaticRoutes = [new("169.254.1.1/32", 1, ""), new("10.9.0.0/16", 0, "10.5.0.7"), new("fd00::/8", 1, ""), null],
        });
        Assert.Equal(
            ("veth7", "cali1", "169.254.1.1", false), (joined.HostLink, joined.InterfaceName, $"{joined.Gateway}", joined.NeedsDefaultGateway));
        Assert.Equal([new(IPNetwork.Parse("169.254.1.1/32"), null), new(IPNetwork.Parse("10.9.0.0/16"), IPAddress.Parse("10.5.0.7"))],
            joined.Routes);
    }

    [Fact]
    public void Orch_gives_a_default_route_only_if_the_driver_names_none_and_does_not_object()
    {
        var link = new DriverLinkName("veth7", "eth");
        Assert.True(PluginResponsePlan.Joined(Endpoint, new() { InterfaceName = link }).NeedsDefaultGateway);
        Assert.False(PluginResponsePlan.Joined(Endpoint, new() { InterfaceName = link, DisableGatewayService = true }).NeedsDefaultGateway);
        Assert.False(
            PluginResponsePlan.Joined(Endpoint, new() { InterfaceName = link, StaticRoutes = [new("0.0.0.0/0", 1, "")] })
                .NeedsDefaultGateway);
        var byRoute = PluginResponsePlan.Joined(Endpoint, new() { InterfaceName = link, StaticRoutes = [new("0.0.0.0/0", 0, "10.5.0.9")] });
        Assert.Equal(("10.5.0.9", false, 0), ($"{byRoute.Gateway}", byRoute.NeedsDefaultGateway, byRoute.Routes.Length));
    }

    [Fact]
    public void A_response_that_cannot_be_used_is_refused_with_the_member_that_is_wrong()
    {
        Assert.Equal("the driver named no interface for the container (InterfaceName.SrcName)", Refused(new()));
        Assert.Equal("'eth 1' cannot begin the name of an interface (InterfaceName.DstPrefix)",
            Refused(new() { InterfaceName = new("v", "eth 1") }));
        Assert.Equal("the driver answered 'here', which is not an IPv4 address (Gateway)",
            Refused(new() { InterfaceName = new("v", "e"), Gateway = "here" }));
        Assert.Equal(
            "the driver wants a route to '10.0.0.0', which is not a range such as 10.1.2.0/24 (StaticRoutes)",
            Refused(new() { InterfaceName = new("v", "e"), StaticRoutes = [new("10.0.0.0", 1, null)] }));
    }

    [Fact]
    public void The_driver_chooses_a_MAC_only_if_the_user_has_none_and_never_another_address()
    {
        Assert.Equal(Mac, PluginResponsePlan.Created(Endpoint, null, new() { MacAddress = "02:42:0a:05:00:02" }).Mac);
        Assert.Equal(PhysicalAddress.None, PluginResponsePlan.Created(Endpoint, null, new()).Mac);
        Assert.Equal(Mac, PluginResponsePlan.Created(Endpoint, Mac, new() { Address = "10.5.0.2/24" }).Mac);
        Assert.Throws<PluginException>(() => PluginResponsePlan.Created(Endpoint, Mac, new() { MacAddress = "02:42:0a:05:00:03" }));
        Assert.Throws<PluginException>(() => PluginResponsePlan.Created(Endpoint, null, new() { Address = "10.5.0.3/24" }));
    }

    private static string Refused(DriverJoinResponse response) =>
        Assert.Throws<PluginException>(() => PluginResponsePlan.Joined(Endpoint, response)).Message;
}
