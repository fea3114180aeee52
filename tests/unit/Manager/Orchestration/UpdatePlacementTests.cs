using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The nodes on which an update leaves a service's tasks.</summary>
public sealed class UpdatePlacementTests
{
    private readonly DeployScene web = new(3);

    [Theory]
    [InlineData("start-first", 3ul, 1ul)]
    [InlineData("start-first", 6ul, 2ul)]
    [InlineData("stop-first", 6ul, 2ul)]
    public void An_update_keeps_the_spread(string order, ulong replicas, ulong parallelism)
    {
        web.Run(Scene.Spec("web", replicas) with { UpdateConfig = new() { Order = order, Parallelism = parallelism } });
        web.Deploy("web:2");
        Assert.Equal(UpdateState.Completed, web.State);
        Assert.All(web.Serving.CountBy(t => t.NodeId), node => Assert.Equal((int)replicas / 3, node.Value));
    }

    [Theory]
    [InlineData("start-first")]
    [InlineData("stop-first")]
    public void A_global_service_desires_one_task_for_each_node_during_an_update(string order)
    {
        web.Run(Global() with { UpdateConfig = new() { Order = order, Parallelism = 1 } });
        web.Deploy("web:2", seconds: 0);
        Assert.Equal(4, web.Scene.Tasks.Count(t => t.IsLive));
        Assert.Equal(3ul, new ServiceStatuses(web.Scene.State).For(web.Service).DesiredTasks);
    }

    private static ServiceSpec Global() => Scene.Spec("web") with { Mode = new() { Global = new() } };
}
