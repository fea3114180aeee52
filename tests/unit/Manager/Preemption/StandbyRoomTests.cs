using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Preemption.RoomScene;

namespace Orchestrator.Tests.Unit.Manager.Preemption;

/// <summary>The database reserves half of its node, and has a standby copy on the only other node.</summary>
public sealed class StandbyRoomTests
{
    private readonly RoomScene room = new(2);

    public StandbyRoomTests() => room.Deploy(WithData(Service("db", 1, units: 4), copies: 1));

    private OwnedVolume Volume => room.Scene.State.Volumes["db-1"];

    private IEnumerable<ClusterProblem> Problems => VolumeProblems.List(room.Scene.State, Volume, room.Scene.Now);

    [Fact]
    public void Spare_replicas_give_way_to_a_failover()
    {
        room.Deploy(Service("web", 6, units: 2));
        Assert.Empty(Problems);
        room.Lose(Volume.Primary);
        Assert.Equal((1, 2), (room.Serving("db"), room.Serving("web")));
    }

    [Fact]
    public void Spare_replicas_give_way_to_a_drain()
    {
        var first = Volume.Primary;
        room.Deploy(Service("web", 6, units: 2));
        room.Drain(first);
        room.Run(seconds: 5);
        Assert.NotEqual(first, Volume.Primary);
        Assert.Equal((1, 2), (room.Serving("db"), room.Serving("web")));
    }

    [Fact]
    public void A_job_leaves_the_room_and_is_not_disturbed_by_the_failover()
    {
        room.Deploy(Job("batch", 8, units: 2));
        var beside = room.Live("batch").Where(task => task.NodeId == Volume.Standbys[0]).Select(task => task.Id).ToList();
        Assert.Equal((4, 2), (room.Serving("batch"), beside.Count));

        room.Lose(Volume.Primary);
        Assert.Equal(1, room.Serving("db"));
        Assert.All(beside, id => Assert.True(room.Scene.State.Tasks[id].IsServing));
    }

    [Fact]
    public void A_job_of_a_low_priority_uses_the_room_until_the_failover()
    {
        room.Deploy(Job("batch", 8, units: 2, ServicePriority.Low));
        Assert.Equal(6, room.Serving("batch"));
        room.Lose(Volume.Primary);
        Assert.Equal((1, 2), (room.Serving("db"), room.Serving("batch")));
    }

    [Fact]
    public void A_job_that_fits_nowhere_else_takes_the_room_and_is_named_without_the_advice_to_promote()
    {
        room.Deploy(Job("batch", 2, units: 6));
        Assert.Equal(1, room.Serving("batch"));
        Assert.Contains("batch.1", Problems.Single(one => one.Type == ProblemTypes.VolumeCannotFailOver).Line, StringComparison.Ordinal);

        room.Lose(Volume.Primary);
        var blocked = Problems.Single(problem => problem.Type == ProblemTypes.VolumeFailoverBlocked);
        Assert.Contains("batch.1", blocked.Line, StringComparison.Ordinal);
        Assert.DoesNotContain("promote", blocked.Line + room.Live("db").Last().Status.Err, StringComparison.Ordinal);

        room.Update("batch", spec => spec with { Orch = new() { Priority = ServicePriority.Low } });
        Assert.Equal(1, room.Serving("db"));
    }

    [Fact]
    public void A_drain_without_room_names_the_tasks_in_the_way_and_advises_the_one_without_data()
    {
        room.Deploy(WithData(Service("files", 1, units: 5)));
        room.Deploy(PlacementScene.Placed(Job("zip", 1, units: 2), new() { Constraints = ["node.hostname==host-2"] }));
        room.Drain(Volume.Primary);
        Assert.Matches("files.1, zip.1.*--priority low zip", room.Live("db").Last().Status.Err);
    }

    [Fact]
    public void A_replica_that_would_be_the_last_after_the_loss_is_in_the_way_before_it()
    {
        room.Deploy(Service("web", 2, units: 4), Job("batch", 1, units: 2));
        Assert.Contains(Problems, problem => problem.Type == ProblemTypes.VolumeCannotFailOver);
    }
}
