using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class ShownPortsTests
{
    [Theory]
    [InlineData(null, false, false, "0.0.0.0 8080")]
    [InlineData("::", false, false, "0.0.0.0 8080, :: 8080")]
    [InlineData(null, true, false, "0.0.0.0 8080, :: 8080")]
    [InlineData("::", true, false, ":: 8080")]
    [InlineData("0.0.0.0", true, false, "0.0.0.0 8080")]
    [InlineData(null, true, true, "0.0.0.0 8080, :: 0")]
    public void A_port_is_shown_for_each_family_in_which_it_is_open(string? wildcard, bool hasIpv6, bool isRouted, string shown)
    {
        var endpoint = new StoredEndpoint("id", "web", "10.0.0.2", 24, "10.0.0.1", "")
        {
            Gateway6 = hasIpv6 ? "fd00::1" : null, IsRouted6 = isRouted,
        };
        var ports = ShownPorts.List([new StoredPort("tcp", null, 8080, 80) { Wildcard = wildcard }], [endpoint]);
        Assert.Equal(shown, string.Join(", ", ports.Select(port => $"{port.HostIp} {port.HostPort}")));
    }
}
