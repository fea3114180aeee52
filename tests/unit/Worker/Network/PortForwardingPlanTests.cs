using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class PortForwardingPlanTests
{
    private static readonly IPAddress A = IPAddress.Parse("10.0.0.2");
    private static readonly IPAddress B = IPAddress.Parse("10.0.0.3");
    private static readonly IPAddress Host = IPAddress.Parse("192.0.2.1");

    [Fact]
    public void The_same_ports_change_nothing()
        => Assert.True(PortForwardingPlan.Diff(
            PortForwardingPlan.Desired([], [Service(80, A, B)]), PortForwardingPlan.Desired([], [Service(80, A, B)])).IsEmpty);

    [Fact]
    public void New_ports_are_added_changed_ones_replaced_and_ended_ones_removed()
    {
        var plan = PortForwardingPlan.Diff(
            PortForwardingPlan.Desired([], [Service(80, A), Service(81, A), Service(82, A)]),
            PortForwardingPlan.Desired([], [Service(81, A), Service(82, A, B), Service(83, B)]));
        Assert.Equal([80], plan.Remove.Select(port => port.Port));
        Assert.Equal([82], plan.Replace.Select(change => change.Port.Port));
        Assert.Equal([83], plan.Add.Select(change => change.Port.Port));
    }

    [Fact]
    public void A_target_for_one_address_comes_before_the_one_for_all_and_containers_before_services()
    {
        var ports = PortForwardingPlan.Desired([(A, new BoundPort(PortProtocol.Tcp, Host, 80, 8080))], [Service(80, B)]);
        Assert.Equal([Host, null], ports[new HostPort(PortProtocol.Tcp, 80)].Select(target => target.HostIp));
        ports = PortForwardingPlan.Desired([(A, new BoundPort(PortProtocol.Tcp, null, 80, 8080))], [Service(80, B)]);
        Assert.Equal([A], Assert.Single(ports[new HostPort(PortProtocol.Tcp, 80)]).Backends);
    }

    [Fact]
    public void A_service_on_one_address_stands_beside_others_of_its_number_and_yields_to_a_container_there()
    {
        var other = IPAddress.Parse("192.0.2.9");
        var ports = PortForwardingPlan.Desired(
            [(A, new BoundPort(PortProtocol.Tcp, Host, 80, 8080))],
            [Service(80, B) with { HostIp = Host }, Service(80, B) with { HostIp = other }, Service(80, A, B)]);
        Assert.Equal(
            [(Host, A), (other, B), (null, A)], ports[new HostPort(PortProtocol.Tcp, 80)]
                .Select(target => (target.HostIp, target.Backends[0])));
    }

    [Fact]
    public void A_backend_keeps_its_own_port_when_another_is_ejected_and_a_change_of_it_replaces_the_rule()
    {
        var port = Service(80) with { Backends = [new(A), new(B) { TargetPort = 81 }] };
        var left = EjectionPlan.WithoutEjected(new ServiceTable { Version = 1, Ports = [port] }, [A]);
        Assert.Equal(81, Assert.Single(PortTarget.From(left.Ports[0]).BackendPorts));
        Assert.Single(
            PortForwardingPlan.Diff(PortForwardingPlan.Desired([], [Service(80, A, B)]), PortForwardingPlan.Desired([], [port])).Replace);
    }

    [Fact]
    public void Tcp_and_udp_of_one_number_are_two_ports()
    {
        var ports = PortForwardingPlan.Desired([], [Service(80, A), Service(80, B) with { Protocol = PortProtocol.Udp }]);
        Assert.Equal(["80/tcp", "80/udp"], ports.Keys.Select(port => port.ToString()));
    }

    private static PublishedPort Service(int port, params IPAddress[] backends) => new()
    {
        ServiceId = "s", ServiceName = "web", Protocol = PortProtocol.Tcp, Port = port, TargetPort = 8080,
        Backends = [.. backends.Select(ip => new Backend(ip))],
    };
}
