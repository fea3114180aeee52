using Orchestrator.Server.Demo;

namespace Orchestrator.Tests.Unit.Server;

public sealed class DemoTests
{
    [Theory]
    [InlineData(0, "0.0.0.0:2377", 4789u)]
    [InlineData(2377, "0.0.0.0:2477", 4889u)]
    public void On_a_node_of_another_cluster_the_demo_takes_other_ports(int taken, string address, uint tunnels)
    {
        var request = DemoCommand.PlanInit(port => port != taken);
        Assert.Equal((address, tunnels), (request.ListenAddr, request.DataPathPort));
    }
}
