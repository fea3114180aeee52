using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Standbys;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class ShutdownTests : FailoverScene
{
    [Fact]
    public void The_volumes_of_a_task_move_to_their_standby()
    {
        Deploy();
        Announce(First, StopStage.Handover);
        Assert.Equal((First, Second, Second), (Running.NodeId, Volume.Move!.Target, Log.Move!.Target));
        Assert.False(IsReady(First));

        ReportBoth(new() { Number = 1, IsCaughtUp = true });
        Assert.False(IsReady(First));
        Announce(Second, new PlannedStop { FailoverSuspendedAt = Scene.Now, IsUnfenced = true });
        ReportBoth(new() { Number = 1, IsCaughtUp = true, IsComplete = true });
        Assert.Equal((Second, VolumeOriginKind.Move), (Running.NodeId, Log.Origin.Kind));
        Assert.True(IsReady(First));
    }

    [Fact]
    public void A_task_with_an_uncopied_volume_runs_to_the_last_stage_and_waits_for_its_node()
    {
        Deploy(log: "orch.copies=0");
        Announce(First, StopStage.Handover);
        Assert.Equal((First, null), (Running.NodeId, Volume.Move));
        Assert.True(IsReady(First));

        Announce(First, StopStage.Tasks);
        Lose();
        Run(seconds: 600);
        Assert.Empty(Serving("db"));
        Announce(First, stop: null);
        Assert.Equal((First, 1UL), (Running.NodeId, Volume.Epoch));
    }

    [Theory]
    [InlineData("orch.copies=0", 15)]
    [InlineData("orch.copies=1", 60)]
    public void A_database_gets_its_signal_before_a_provider_cuts_the_power_however_long_the_handover_takes(string log, int seconds)
    {
        Deploy(log: log);
        Announce(First, StopStage.Handover);
        var status = Scene.State.Nodes[First].Status;
        Assert.Empty(StopReplyPlan.Plan(Scene.State, First, status.Stop, status.ShutdownAt!.Value.AddSeconds(seconds - 1))!.DueTasks);
        Assert.Equal(
            [Running.Id], StopReplyPlan.Plan(Scene.State, First, status.Stop, status.ShutdownAt.Value.AddSeconds(seconds))!.DueTasks);
    }

    [Fact]
    public void A_move_that_does_not_end_in_time_is_taken_back_when_the_node_returns()
    {
        Deploy();
        Announce(First, StopStage.Handover);
        Announce(First, StopStage.Tasks);
        Assert.Empty(Serving("db"));
        Lose();
        Announce(First, stop: null);
        Assert.Equal((First, 1UL, null), (Running.NodeId, Volume.Epoch, Volume.Move));
    }

    [Fact]
    public void A_stopped_daemon_keeps_its_volumes_until_it_has_ended_the_suspension()
    {
        Deploy();
        Announce(First, new PlannedStop { Stage = StopStage.Daemon, FailoverSuspendedAt = Scene.Now, IsUnfenced = true });
        Lose();
        Assert.Equal((First, 1UL), (Running.NodeId, Volume.Epoch));
        Assert.Contains("may still run", Problems, StringComparison.Ordinal);

        Announce(First, stop: null);
        Copy(Volume, Log);
        Lose();
        Assert.Equal(Second, Running.NodeId);
    }

    [Fact]
    public void A_suspension_that_lasts_on_a_ready_node_is_a_problem()
    {
        Deploy();
        Announce(First, new PlannedStop { FailoverSuspendedAt = Scene.Now, IsUnfenced = true });
        Assert.DoesNotContain("cannot fail over", Problems, StringComparison.Ordinal);

        Announce(First, new PlannedStop { FailoverSuspendedAt = Scene.Now.AddMinutes(-1), IsUnfenced = true });
        Assert.Contains("cannot fail over: node host-1 is up, but has not resumed", Problems, StringComparison.Ordinal);

        Announce(First, stop: null);
        Assert.DoesNotContain("cannot fail over", Problems, StringComparison.Ordinal);
    }

    [Fact]
    public void A_primary_learns_when_planned_stops_end_both_sources_of_its_lease()
    {
        Deploy();
        Announce(Second, StopStage.Daemon);
        Assert.Null(StopReplyPlan.Plan(Scene.State, First, null, Scene.Now));
        Assert.True(IsReady(Second));

        Announce(First, StopStage.Daemon); // the only manager
        Assert.True(StopReplyPlan.Plan(Scene.State, First, null, Scene.Now)!.LosesLeases);
        Assert.False(IsReady(Second));
    }

    [Fact]
    public void The_rules_of_the_last_release_store_no_stop()
    {
        Announce(Second, new PlannedStop { Stage = StopStage.Handover }, rules: 8);
        Assert.True(Scene.State.Nodes[Second].Status is { ShutdownAt: null, Stop: null });
    }

    [Fact]
    public void Only_services_that_the_shutdown_has_displaced_move_back_with_rebalancing_off()
    {
        Set(Third, NodeAvailability.Pause);
        Scene.Create(Scene.Spec("uneven", 4));
        Run();
        Set(Third, NodeAvailability.Active);
        Scene.Create(Scene.Spec("web", 6));
        Run();
        Announce(Third, StopStage.Handover);
        Assert.Equal(6, Serving("web").Count(task => task.NodeId != Third));

        Announce(Third, stop: null);
        var timer = new ReturnTimer();
        Assert.Empty(timer.Step(Scene.State, Scene.Now, Scene.Ids));
        Scene.Now = timer.Next!.Value;
        Do(new BeginRebalance("run", timer.Step(Scene.State, Scene.Now, Scene.Ids), IsAutomatic: true) { At = Scene.Now });
        Run(seconds: 10);
        Assert.Equal(["web", "web"], Scene.Tasks.Where(task => task.IsServing && task.NodeId == Third).Select(task => task.ServiceName));
        Assert.Empty(timer.Step(Scene.State, Scene.Now, Scene.Ids));
        Assert.Null(timer.Next);
    }

    private bool IsReady(NodeId node) => StopReplyPlan.IsReady(Scene.State, Scene.State.Nodes[node], Scene.Now);

    private void Announce(NodeId node, StopStage stage) => Announce(node, new PlannedStop { Stage = stage });

    private void Announce(NodeId node, PlannedStop? stop, int rules = 9)
    {
        Scene.Do(new RegisterNode(node, Scene.State.Nodes[node].Description!, "") { At = Scene.Now, Stop = stop, Rules = rules });
        Run();
    }

    private void ReportBoth(MoveProgress progress)
    {
        Scene.Report(Log, Log.Status with { Move = progress });
        ReportMove(progress);
    }
}
