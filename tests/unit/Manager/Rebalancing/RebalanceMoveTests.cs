using Orchestrator.Manager.Api;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Rebalancing;

/// <summary>The leader carries out the moves. The services begin on host-1, and host-2 joins.</summary>
public sealed class RebalanceMoveTests
{
    private readonly PlacementScene scene = new(1);

    private IEnumerable<RebalanceMoveState> States => scene.Moves.Select(move => move.State);

    [Fact]
    public void A_task_starts_before_it_stops_and_says_why_it_has_moved()
    {
        Begin(Scene.Spec("web", 4));
        var before = scene.State.Rebalance;
        scene.Finish();
        Assert.Equal([2, 2], scene.Spread());
        Assert.Equal((4, 1), (scene.MinServing("web"), scene.MaxMoving));
        Assert.Equal(
            "rebalanced from host-1: host-1 had 4 of its tasks, host-2 had 0",
            scene.State.Tasks.OnNode(Id(2)).MinBy(task => task.CreatedAt)!.Replaces!.Reason);
        Assert.Equal(["done", "done"], ClusterEvents.MoveChanges(before, scene.State.Rebalance!).Select(e => e.Actor.Attributes["state"]));
    }

    [Fact]
    public void Few_tasks_of_the_cluster_move_at_a_time()
    {
        Begin([.. Enumerable.Range(1, 14).Select(i => Scene.Spec($"s{i}"))]);
        scene.Finish();
        Assert.Equal([7, 7], scene.Spread());
        Assert.Equal(MoveStartPlan.MinParallelMoves, scene.MaxMoving);
    }

    [Theory]
    [InlineData("rejected")]
    [InlineData("hangs")]
    [InlineData("crashes")]
    public void A_new_task_that_does_not_come_up_leaves_the_old_one_and_ends_the_moves_of_its_service(string fault)
    {
        scene.Fault = task => task.NodeId != Id(2) ? null
            : fault == "rejected" ? TaskState.Rejected
            : fault == "hangs" ? TaskState.Preparing
            : task.Status.State == TaskState.Running ? TaskState.Failed : null;
        Begin(Scene.Spec("web", 4));
        var old = scene.Scene.Tasks.Select(task => task.Id).ToList();
        scene.Finish();
        scene.Pass(20);
        Assert.Equal([RebalanceMoveState.Failed, RebalanceMoveState.Skipped], States);
        Assert.Equal(old, scene.Scene.Tasks.Where(task => task.IsServing).Select(task => task.Id));
        Assert.Single(scene.State.Tasks.OnNode(Id(2)));
        var automatic = new RebalanceScope { Failures = scene.State.Rebalance!.Failures };
        Assert.Empty(RebalancePlan.Plan(scene.State, automatic, scene.Scene.Now, scene.Scene.Ids).Moves);
    }

    [Fact]
    public void A_failed_move_uses_up_no_restart_of_its_slot()
    {
        scene.Fault = task => task.NodeId == Id(2) ? TaskState.Rejected : null;
        Begin(With(Scene.Spec("web", 2), task => task with { RestartPolicy = new() { MaxAttempts = 1 } }));
        scene.Finish();
        scene.Fault = task => task.Id == scene.Moves[0].TaskId ? TaskState.Failed : null;
        scene.Pass(10);
        Assert.Equal(2, scene.Spread().Sum());
    }

    [Fact]
    public void A_target_that_fails_or_an_update_ends_the_moves_without_a_failure()
    {
        Begin(Scene.Spec("web", 4));
        scene.Pass(1);
        scene.Cut(2);
        scene.Finish();
        Assert.Equal([RebalanceMoveState.Skipped, RebalanceMoveState.Skipped], States);
        scene.Heal(2);
        scene.Pass(2);
        scene.Begin();
        scene.Pass(1);
        scene.Scene.Update(scene.Named("web").Id, spec => Scene.WithImage(spec, "web:2"));
        scene.Finish();
        Assert.Equal([RebalanceMoveState.Skipped, RebalanceMoveState.Skipped], States);
        Assert.Empty(scene.State.Rebalance!.Failures);
    }

    [Fact]
    public void The_moves_wait_for_a_node_that_restarts()
    {
        Begin(Scene.Spec("web", 4));
        scene.Cut(2);
        scene.Pass(20);
        scene.Heal(2);
        scene.Finish();
        Assert.Equal([2, 2], scene.Spread());
    }

    [Fact]
    public void A_cancelled_run_finishes_only_the_moves_that_have_begun_and_a_second_run_is_refused_until_then()
    {
        Begin(Scene.Spec("web", 4));
        scene.Pass(1);
        Assert.NotNull(scene.Do(new BeginRebalance("other", scene.Moves, IsAutomatic: true) { At = scene.Scene.Now }));
        Assert.Null(scene.Do(new CancelRebalance { At = scene.Scene.Now }));
        scene.Finish();
        Assert.Equal([RebalanceMoveState.Done, RebalanceMoveState.Skipped], States);
        Assert.Equal([3, 1], scene.Spread());
    }

    [Fact]
    public void Members_move_with_their_data_one_at_a_time()
    {
        scene.Run(Mounting(Scene.Spec("db", 3), "data-{{.Task.Slot}}"));
        scene.Join(2, 3);
        scene.Begin(withData: true);
        scene.Finish();
        Assert.Equal([RebalanceMoveState.Done, RebalanceMoveState.Done], States);
        Assert.Equal([1, 1, 1], scene.Spread());
        Assert.Equal((2, 1), (scene.MinServing("db"), scene.MaxRunningInSlot));
        Assert.Equal(3, scene.State.Volumes.Values.DistinctBy(volume => volume.Primary).Count());
        Assert.StartsWith("rebalanced from host-1", scene.State.Tasks.OnNode(Id(2)).Single().Replaces!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_copy_that_fails_is_cancelled_and_its_task_serves_on()
    {
        scene.Run(Mounting(Scene.Spec("db", 2), "data-{{.Task.Slot}}"));
        scene.Join(2);
        scene.CopiesFail = true;
        scene.Begin(withData: true);
        scene.Finish();
        scene.Pass(3);
        Assert.Contains("no space", Assert.Single(scene.Moves).Error, StringComparison.Ordinal);
        Assert.Equal(2, scene.MinServing("db"));
        Assert.All(scene.State.Volumes.Values, volume => Assert.Null(volume.Move));
    }

    [Fact]
    public void A_task_that_keeps_its_address_never_runs_twice()
    {
        scene.Scene.Network("back");
        scene.Run(Scene.On(Scene.Spec("db", 2), "back") with { Orch = new() { StableAddresses = true } });
        var addresses = Addresses();
        scene.Join(2);
        scene.Begin(withData: true);
        scene.Finish();
        Assert.Equal([1, 1], scene.Spread());
        Assert.Equal((1, addresses), (scene.MaxRunningInSlot, Addresses()));

        string Addresses() =>
            string.Join(' ', scene.Scene.Tasks.Where(t => t.IsServing).Select(t => t.NetworksAttachments[0].Addresses[0]));
    }

    [Fact]
    public void A_node_gets_tasks_by_itself_when_it_has_been_ready_for_a_minute()
    {
        scene.Run(Scene.Spec("web", 4));
        scene.Join(2);
        var timer = new RebalanceTimer();
        Assert.Equal((0, 2), (Step(timer, 0), Step(timer, 60)));
    }

    [Fact]
    public void A_node_that_fails_again_and_again_waits_longer_each_time()
    {
        scene.Run(Scene.Spec("web", 4));
        scene.Join(2);
        var timer = new RebalanceTimer();
        Step(timer, 0);
        for (var i = 0; i < 10; i++)
        {
            scene.Cut(2);
            Step(timer, 10);
            scene.Heal(2);
            Assert.Equal((0, 0), (Step(timer, 0), Step(timer, 100)));
        }

        Assert.Equal((0, 2), (Step(timer, 25 * 60), Step(timer, 6 * 60)));
    }

    private int Step(RebalanceTimer timer, int afterSeconds)
    {
        scene.Scene.Advance(afterSeconds);
        return timer.Step(scene.State, scene.Scene.Now, scene.Scene.Ids).Count;
    }

    private void Begin(params ServiceSpec[] specs)
    {
        scene.Run(specs);
        scene.Join(2);
        scene.Begin();
    }
}
