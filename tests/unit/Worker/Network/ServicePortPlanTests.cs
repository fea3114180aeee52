using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class ServicePortPlanTests
{
    private static readonly IPAddress Host = IPAddress.Parse("192.0.2.1");

    [Fact]
    public void Only_ports_that_are_not_published_yet_are_fresh()
    {
        var plan = ServicePortPlan.Build(Table(Port("web", 80), Port("api", 81)), [Port("web", 80)], []);
        Assert.Equal([81], plan.Fresh.Select(port => port.Port));
        Assert.Empty(plan.Conflicts);
    }

    [Fact]
    public void A_port_that_another_service_or_a_container_has_is_a_conflict_with_its_holder_named()
    {
        var plan = ServicePortPlan.Build(
            Table(Port("web", 80), Port("api", 80) with { HostIp = Host }, Port("db", 5432),
                Port("sig", 90) with { Protocol = PortProtocol.Sctp }),
            [], [Container(5432)]);
        Assert.Equal([80], plan.Fresh.Select(port => port.Port));
        Assert.Equal(
            [
                "port 80/tcp is already published by service web; service api is not published there",
                "port 5432/tcp is already published by container shell (0123456789ab); service db is not published there",
                "port 90: sctp is not supported; use tcp or udp; service sig is not published there",
            ],
            plan.Conflicts.Select(conflict => conflict.Reason));
    }

    [Fact]
    public void A_refused_port_is_published_only_if_it_was_before()
    {
        var table = Table(Port("web", 80), Port("api", 81), Port("late", 80));
        var refused = table.Ports.Select(ServicePortPlan.Held).ToHashSet();
        Assert.Equal(["web"], ServicePortPlan.Accept(table, [Port("web", 80)], refused).Select(port => port.ServiceName));
        Assert.Equal(["web", "api"], ServicePortPlan.Accept(table, [], ImmutableHashSet<HeldPort>.Empty).Select(port => port.ServiceName));
    }

    [Fact]
    public void Every_port_can_be_published()
    {
        var table = Table([.. Enumerable.Range(1, 65_535).Select(port => Port("web", port))]);
        Assert.Equal([1], ServicePortPlan.Build(table, table.Ports[1..], []).Fresh.Select(port => port.Port));
        Assert.Equal(65_535, ServicePortPlan.Accept(table, table.Ports, table.Ports.Select(ServicePortPlan.Held).ToHashSet()).Length);
    }

    private static ServiceTable Table(params PublishedPort[] ports) => new() { Version = 1, Ports = [.. ports] };

    private static PublishedPort Port(string service, int port) =>
        new() { ServiceId = service, ServiceName = service, Protocol = PortProtocol.Tcp, Port = port, TargetPort = port, Backends = [] };

    private static SandboxFile Container(int port) => new(
        new() { Id = "0123456789abcdef", Hostname = "shell" },
        new() { NetnsPath = "/ns", Endpoints = [], Ports = [new(PortProtocol.Tcp, null, port, port)], ResolvConf = "" },
        DnsPort: 40000);
}
