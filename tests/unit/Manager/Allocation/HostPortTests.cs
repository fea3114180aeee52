using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

public sealed class HostPortTests
{
    [Fact]
    public void Tasks_whose_host_port_has_no_number_share_a_node_and_the_cluster_chooses_none()
    {
        var scene = new Scene();
        scene.Create(Scene.Publishing(Scene.Spec("web", 3), new PortConfig { PublishMode = "host", TargetPort = 80 }));
        scene.Settle();
        Assert.Equal(0, scene.State.Services.Values.Single().Endpoint.Ports.Single().PublishedPort);
        Assert.Equal([TaskState.Assigned, TaskState.Assigned, TaskState.Assigned], scene.Tasks.Select(t => t.Status.State));
    }
}
