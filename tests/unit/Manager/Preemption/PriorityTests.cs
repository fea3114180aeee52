using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Shared.Model.ServicePriority;
using static Orchestrator.Tests.Unit.Manager.Preemption.RoomScene;

namespace Orchestrator.Tests.Unit.Manager.Preemption;

public sealed class PriorityTests
{
    private readonly RoomScene room = new(1);

    [Theory]
    [InlineData(Low, Normal, 2)]
    [InlineData(Normal, High, 2)]
    [InlineData(Normal, Normal, 0)]
    [InlineData(High, Normal, 0)]
    public void A_job_gives_way_only_to_a_higher_priority(ServicePriority job, ServicePriority service, int preempted)
    {
        room.Deploy(Job("batch", 4, units: 2, job), Service("api", 2, units: 2, service));
        Assert.Equal((preempted, 4 - preempted), (room.Serving("api"), room.Serving("batch")));
    }

    [Fact]
    public void Victims_wait_with_the_preemptors_name_and_return_by_themselves()
    {
        room.Deploy(WithData(Service("report", 1, units: 6, Low)), Service("api", 1, units: 4));
        var waiting = room.Live("report").Single();
        Assert.Equal(("api.1", nameof(ProblemTypes.TaskLacksResources)), (waiting.PreemptedBy, waiting.Status.Cause));

        room.Remove("api");
        Assert.Equal(1, room.Serving("report"));
    }

    [Fact]
    public void Victims_stop_when_the_preemptor_is_prepared_and_it_starts_when_all_have_ended()
    {
        room.Deploy(Service("batch", 2, units: 4, Low));
        var victims = room.Live("batch").ToList();
        room.Scene.Create(Service("api", 1, units: 8));
        room.Settle();
        Assert.Equal((2, TaskState.Assigned), (room.Serving("batch"), room.Live("api").Single().Status.State));

        room.Scene.Report(room.Live("api").Single(), TaskState.Ready);
        room.Settle();
        Assert.Equal((0, nameof(ProblemTypes.TaskPreempts)), (room.Serving("batch"), room.Live("api").Single().Status.Cause));

        room.Scene.Report(victims[0], TaskState.Shutdown);
        room.Settle();
        Assert.Equal(TaskState.Ready, room.Live("api").Single().DesiredState);
        Assert.All(room.Live("batch"), task => Assert.False(task.OccupiesNode));

        room.Scene.Report(victims[1], TaskState.Shutdown);
        room.Settle();
        Assert.Equal(TaskState.Running, room.Live("api").Single().DesiredState);
    }

    [Fact]
    public void A_preemptor_that_its_node_rejects_stops_nothing()
    {
        room.Deploy(Service("batch", 2, units: 4, Low));
        room.Scene.Create(Service("api", 1, units: 8));
        for (var attempt = 0; attempt < 3; attempt++)
        {
            room.Settle();
            room.Scene.Report(room.Live("api").Single(), TaskState.Rejected);
            room.Scene.Advance(10);
        }

        room.Settle();
        Assert.Equal(2, room.Serving("batch"));
        Assert.Empty(room.Preempted);
    }

    [Fact]
    public void A_preemptor_that_cannot_start_holds_only_its_own_room_and_is_named()
    {
        room.Deploy(Service("batch", 1, units: 4, Low), Service("db", 1, units: 9));
        room.Deploy(Service("stuck", 1, units: 6) with { Orch = new() { Priority = High, DependsOn = [new() { Service = "db" }] } });
        room.Deploy(Service("small", 2, units: 2));
        Assert.Equal((0, 1, 1), (room.Serving("stuck"), room.Serving("batch"), room.Serving("small")));
        Assert.Contains("stuck.1", room.Live("small").Last().Status.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "a.1")]
    [InlineData(2, "c.1")]
    [InlineData(3, "d.1")]
    [InlineData(5, "a.1 d.1")]
    public void As_few_and_as_small_tasks_as_possible_give_way(int units, string victims)
    {
        room.Deploy(Service("a", 1, 1, Low), Service("b", 1, 1), Service("c", 1, 2, Low), Service("d", 1, 4, Low));
        room.Deploy(Service("api", 1, units));
        Assert.Equal(victims, string.Join(' ', room.Preempted));
    }

    [Fact]
    public void The_lowest_priority_gives_way_first_even_if_that_takes_more_tasks()
    {
        room.Deploy(Job("batch", 2, units: 2, Low), Service("web", 1, units: 4), Service("db", 1, units: 4, High));
        Assert.Equal(["batch.1", "batch.2"], room.Preempted);
    }

    [Fact]
    public void Nothing_gives_way_to_a_task_that_would_not_fit_then()
    {
        room.Deploy(Service("batch", 1, units: 2, Low), Service("web", 1, units: 4, High), Service("db", 1, units: 6, High));
        room.Deploy(PlacementScene.Placed(Service("api", 1, units: 4, High), new() { Constraints = ["node.role==worker"] }));
        Assert.Empty(room.Preempted);
    }

    [Fact]
    public void A_task_that_is_stopping_spares_the_others()
    {
        room.Deploy(Service("old", 1, units: 4), Service("batch", 1, units: 4, Low));
        room.Scene.Do(new RemoveService(room.Scene.State.ServiceIndex.Named("old")!.Id) { At = room.Scene.Now });
        room.Deploy(Service("api", 1, units: 4));
        Assert.Equal((1, 0), (room.Serving("api"), room.Preempted.Count()));
    }

    [Fact]
    public void A_changed_priority_takes_effect_and_replaces_no_task()
    {
        room.Deploy(Job("batch", 2, units: 4), Service("api", 1, units: 4));
        var kept = room.Live("batch").First();
        room.Update("batch", spec => spec with { Orch = new() { Priority = Low } });
        Assert.Equal((1, true), (room.Serving("api"), room.Scene.State.Tasks[kept.Id].IsServing));
    }

    [Theory]
    [InlineData(Normal, 0)]
    [InlineData(Low, 1)]
    public void A_program_with_a_single_attempt_gives_way_only_by_its_own_low_priority(ServicePriority priority, int preempted)
    {
        var job = Job("charge", 1, units: 8, priority);
        room.Deploy(job with { TaskTemplate = job.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } } });
        room.Deploy(Service("api", 1, units: 4, High));
        Assert.Equal(preempted, room.Serving("api"));

        room.Remove("api");
        Assert.Equal(1, room.Serving("charge"));
    }

    [Fact]
    public void A_service_keeps_the_last_replica_of_what_it_depends_on()
    {
        room.Deploy(WithData(Service("db", 1, units: 4)));
        room.Deploy(Service("api", 3, units: 2) with { Orch = new() { Priority = High, DependsOn = [new() { Service = "db" }] } });
        Assert.Equal((1, 2), (room.Serving("db"), room.Serving("api")));
    }

    [Fact]
    public void A_preview_preempts_nothing_whatever_its_priority()
    {
        room.Deploy(Service("batch", 4, units: 2, Low));
        room.DeployPreview(Service("pr", 1, units: 2, High));
        Assert.Equal((4, 0), (room.Serving("batch"), room.Serving("pr")));
    }

    [Fact]
    public void Beside_a_manager_of_the_last_release_the_key_is_refused_and_nothing_is_preempted()
    {
        var old = Scene.NodeOf(2, NodeRole.Manager);
        room.Scene.Do(new JoinNode(old with
        {
            Spec = old.Spec with { Availability = NodeAvailability.Drain },
            Description = old.Description! with { Engine = new() { EngineVersion = "0.15.0" } },
        }) { At = room.Scene.Now });
        room.Scene.Do(new SetManager(old.Id, "10.0.0.2:2377") { At = room.Scene.Now });
        Assert.True(ApplyRules.InForce(room.Scene.State) < ApplyRules.Newest);

        var create = new CreateService(new("id"), Service("api", 1, units: 1, High)) { At = room.Scene.Now };
        Assert.Equal("Orch.Priority", Preflight.Check(room.Scene.State, create)!.Problems.Single().Where);
        room.Deploy(Service("web", 4, units: 2), Service("api", 1, units: 2));
        Assert.Empty(room.Preempted);
    }
}
