using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Tasks;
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

    [Fact]
    public void The_update_of_a_global_service_leaves_out_a_paused_node_until_it_is_active()
    {
        web.Run(Global());
        SetAvailability(NodeAvailability.Pause);
        web.Deploy("web:2");
        Assert.Equal((UpdateState.Completed, "web:1 web:2 web:2"), (web.State, web.Images));

        SetAvailability(NodeAvailability.Active);
        web.Pass(20);
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2"), (web.State, web.Images));
    }

    [Fact]
    public void A_new_task_that_a_node_had_before_its_pause_takes_over()
    {
        web.Run(Global());
        web.Deploy("web:2", seconds: 0);
        SetAvailability(NodeAvailability.Pause);
        web.Pass(60);
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2"), (web.State, web.Images));
    }

    [Fact]
    public void A_replica_that_cannot_leave_its_paused_node_holds_up_no_other()
    {
        var spec = Scene.Spec("web", 3);
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } });
        SetAvailability(NodeAvailability.Pause);
        web.Deploy("web:2");
        Assert.Equal((UpdateState.Updating, "web:1 web:2 web:2"), (web.State, web.Images));
    }

    private void SetAvailability(NodeAvailability availability) => web.SetNode(1, node => node with { Availability = availability });

    private static ServiceSpec Global() => Scene.Spec("web") with { Mode = new() { Global = new() } };
}
