using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Shared.Changes;

public sealed class ServiceDiffTests
{
    private static readonly PortConfig Port = new() { PublishedPort = 7001, TargetPort = 7000, Allow = ["203.0.113.7"] };

    [Theory]
    [InlineData("udp", null, "ports[7001:7000/udp].x-orch.allow")]
    [InlineData("tcp", "2001:db8::1", "ports[[2001:db8::1]:7001:7000].x-orch.allow")]
    public void The_twin_of_a_port_is_named_in_the_short_syntax(string protocol, string? address, string name)
    {
        var twin = Port with { Protocol = protocol, HostIp = address };

        var changed = new ServiceDiff(_ => null).Between(Publish(Port, twin), Publish(Port, twin with { Allow = ["private"] }));

        Assert.Equal(name, Assert.Single(changed).Name);
    }

    private static ServiceSpec Publish(params PortConfig[] ports) => new() { Name = "web", EndpointSpec = new() { Ports = ports } };
}
