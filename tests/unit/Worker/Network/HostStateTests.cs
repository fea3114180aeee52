using System.Net;
using System.Net.NetworkInformation;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;
using System.Net.Sockets;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class HostStateTests
{
    private readonly HostState state = new();

    public HostStateTests()
    {
        Add("b", isInternal: false);
        Add("a", isInternal: false);
        Add("inside", isInternal: true);
    }

    [Fact]
    public void The_default_route_prefers_priority_then_name_and_never_an_internal_network()
    {
        Assert.Equal("a", WayOut(("b", 0), ("a", 0), ("inside", 9)));
        Assert.Equal("b", WayOut(("b", 1), ("a", 0)));
        Assert.Null(WayOut(("inside", 0)));
    }

    [Fact]
    public void A_published_port_leads_to_the_address_with_the_default_route()
    {
        state.Sandboxes["c1"] = Container([("inside", 0), ("b", 0)], new BoundPort(PortProtocol.Tcp, null, 80, 8080));
        var ports = state.WantedPorts(PortTable.Empty, AddressFamily.InterNetwork).Table.Ports;
        Assert.Equal([IPAddress.Parse("10.0.0.3")], Assert.Single(ports[new HostPort(PortProtocol.Tcp, 80)]).Backends);
    }

    [Fact]
    public void The_holder_of_a_port_is_named_only_where_addresses_meet()
    {
        var (one, other) = (IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2"));
        state.Sandboxes["c1"] = Container([], new BoundPort(PortProtocol.Tcp, one, 80, 8080));
        Assert.Equal("port 80/tcp is already published by container web (c1)", state.PublishedBy(PortProtocol.Tcp, null, 80));
        Assert.Null(state.PublishedBy(PortProtocol.Tcp, other, 80));
        Assert.Null(state.PublishedBy(PortProtocol.Udp, one, 80));
    }

    [Fact]
    public void A_removed_network_leaves_no_released_addresses()
    {
        state.FormerOwners[("a", IPAddress.Loopback)] = ("c1", 0);
        state.FormerOwners[("b", IPAddress.Loopback)] = ("c1", 1);
        state.RemoveNetwork("a");
        Assert.Equal(["b"], state.FormerOwners.Keys.Select(left => left.Network));
    }

    [Fact]
    public void A_released_address_is_remembered_only_while_its_former_link_exists()
    {
        var names = new LinkNames("abc123");
        state.FormerOwners[("a", IPAddress.Loopback)] = ("c1", 0);
        state.FormerOwners[("b", IPAddress.Loopback)] = ("c1", 1);
        state.PruneFormerOwners(names, link => link == names.Veth("c1", 1));
        Assert.Equal(["b"], state.FormerOwners.Keys.Select(left => left.Network));
    }

    private string? WayOut(params (string Network, int Priority)[] endpoints)
    {
        var file = Container(endpoints);
        return state.DefaultRouteEndpoint(file.Request.Endpoints, file.Sandbox.Endpoints)?.NetworkId;
    }

    private void Add(string id, bool isInternal)
    {
        var subnet = new Subnet(IPNetwork.Parse("10.0.0.0/24"), IPAddress.Parse("10.0.0.1"));
        state.Networks[id] = new(
            new HostNetwork { Id = id, Name = id, Subnets = [subnet], Internal = isInternal }, "br0", 7, 1500,
            new LocalAddressPool(subnet));
    }

    /// <summary>Its addresses are 10.0.0.2, 10.0.0.3 and so on.</summary>
    private static SandboxFile Container((string Network, int Priority)[] endpoints, params BoundPort[] ports) => new(
        new()
        {
            Id = "c1", Hostname = "web",
            Endpoints = [.. endpoints.Select(e => new EndpointRequest { NetworkId = e.Network, GatewayPriority = e.Priority })],
        },
        new()
        {
            NetnsPath = "/ns", Ports = [.. ports], ResolvConf = "",
            Endpoints =
            [
                .. endpoints.Select((e, i) => new EndpointInfo
                {
                    NetworkId = e.Network, InterfaceName = EndpointInfo.Name(i),
                    Address = new IPAddress([10, 0, 0, (byte)(i + 2)]), PrefixLength = 24,
                    Gateway = IPAddress.Parse("10.0.0.1"), Mac = PhysicalAddress.None,
                }),
            ],
        },
        DnsPort: 40000);
}
