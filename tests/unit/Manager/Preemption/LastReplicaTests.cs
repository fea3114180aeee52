using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Manager.Preemption.RoomScene;

namespace Orchestrator.Tests.Unit.Manager.Preemption;

/// <summary>No service here states a priority.</summary>
public sealed class LastReplicaTests
{
    private readonly RoomScene room = new(1);

    [Fact]
    public void A_last_replica_preempts_spare_replicas_and_a_second_one_waits()
    {
        room.Deploy(Service("web", 4, units: 2), Service("api", 2, units: 2));
        Assert.Equal(["web.4"], room.Preempted);
        Assert.Equal((3, 1), (room.Serving("web"), room.Serving("api")));
    }

    [Fact]
    public void Previews_give_way_before_spare_replicas_and_only_to_a_last_replica()
    {
        room.DeployPreview(WithData(Service("pr", 1, units: 2)));
        room.Deploy(Service("web", 4, units: 2));
        Assert.Empty(room.Preempted);

        room.Deploy(Service("api", 1, units: 2));
        Assert.Equal(["pr.1"], room.Preempted);
    }

    [Fact]
    public void Every_service_keeps_one_replica_also_against_several_preemptors_at_once()
    {
        room.Deploy(Service("web", 2, units: 4));
        room.Scene.Create(Service("a", 1, units: 4));
        room.Deploy(Service("b", 1, units: 4));
        Assert.Equal((1, 1), (room.Serving("web"), room.Serving("a") + room.Serving("b")));
    }

    [Fact]
    public void The_replica_that_serves_is_the_one_that_stays()
    {
        room.Scene.Create(Service("web", 2, units: 4));
        room.Settle();
        room.Scene.Report(room.Live("web").Last(), TaskState.Running);
        room.Deploy(Service("api", 1, units: 4));
        Assert.Equal(["web.1"], room.Preempted);
    }

    [Fact]
    public void Jobs_global_tasks_and_replicas_with_data_keep_their_room()
    {
        room.Deploy(Job("batch", 2, units: 1), WithData(Service("shard", 2, units: 2)));
        room.Deploy(Service("agent", 1, units: 2) with { Mode = new() { Global = new() } }, Service("api", 1, units: 1));
        Assert.Equal((0, 0), (room.Serving("api"), room.Preempted.Count()));
    }

    [Fact]
    public void A_job_and_a_new_replica_with_data_preempt_nothing()
    {
        room.Deploy(WithData(Service("shard", 1, units: 2)), Service("web", 3, units: 2), Job("batch", 1, units: 2));
        room.Update("shard", spec => spec with { Mode = new() { Replicated = new() { Replicas = 2 } } });
        Assert.Empty(room.Preempted);
    }

    [Fact]
    public void An_update_takes_the_room_of_its_own_old_task()
    {
        room.Deploy(Service("api", 1, units: 2) with { UpdateConfig = new() { Order = "start-first" } }, Service("web", 3, units: 2));
        room.Update("api", spec => Scene.WithImage(spec, "api:2"));
        Assert.Equal("api:2", room.Live("api").Single(task => task.IsServing).Spec.ContainerSpec!.Image);
        Assert.Empty(room.Preempted);
    }

    [Fact]
    public void A_last_replica_that_crashes_keeps_its_room_from_those_that_wait()
    {
        room.Deploy(Service("api", 1, units: 2), Service("web", 4, units: 2));
        room.Scene.Report(room.Live("api").Single(), TaskState.Failed);
        room.Run();
        Assert.Equal((1, 3, 0), (room.Serving("api"), room.Serving("web"), room.Preempted.Count()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_last_replica_gets_room_when_its_node_is_lost_or_drained(bool isLost)
    {
        var two = new RoomScene(2);
        two.Deploy(Service("api", 1, units: 4), Service("web", 6, units: 2));
        var node = two.Live("api").Single().NodeId;
        if (isLost)
            two.Lose(node);
        else
            two.Drain(node);
        Assert.NotEqual(node, two.Live("api").Single(task => task.IsServing).NodeId);
        Assert.Equal(2, two.Preempted.Count());
    }
}
