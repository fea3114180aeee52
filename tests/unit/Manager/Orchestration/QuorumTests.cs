using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class QuorumTests
{
    [Fact]
    public void Members_that_wait_for_each_other_all_start_at_the_first_deploy_and_after_a_power_cut()
    {
        var set = new MemberScene();
        Assert.Equal("db:1 db:1 db:1", set.Images);
        set.Tasks.ForEach(task => set.Report(task, new() { State = TaskState.Failed, Err = "task: the exit code is unknown" }));
        set.Pass(15);
        Assert.Equal(("db:1 db:1 db:1", 6), (set.Images, set.Tasks.Count));
    }

    [Fact]
    public void An_update_stops_the_next_member_when_the_former_is_ready_again()
    {
        var set = new MemberScene();
        set.Deploy("db:2", 50);
        Assert.Equal(("db:2 db:2 db:2", 2, UpdateState.Completed), (set.Images, set.MinServing, set.Service.UpdateStatus!.State));
    }

    [Fact]
    public void A_version_that_never_becomes_ready_gets_one_member_and_the_next_version_replaces_it()
    {
        var set = new MemberScene();
        set.Deploy("broken", 120);
        Assert.Equal(("db:1 db:1", UpdateState.Updating), (set.Images, set.Service.UpdateStatus!.State));
        Assert.Equal((2UL, 1UL), Counts(set));
        set.Deploy("db:2", 50);
        Assert.Equal(("db:2 db:2 db:2", 2), (set.Images, set.MinServing));
    }

    [Fact]
    public void A_member_that_falls_out_beside_a_version_that_never_becomes_ready_keeps_its_own_version_for_a_while()
    {
        var set = new MemberScene();
        set.Deploy("broken", 10);
        set.Stuck.Add(2);
        set.Pass(25);
        Assert.Equal((0UL, 3UL), Counts(set));
        set.Stuck.Clear();
        set.Pass(60);
        Assert.Equal("db:1 db:1", set.Images);
    }

    [Theory]
    [InlineData("broken")]
    [InlineData("crashing")]
    public void An_update_repairs_a_set_whose_members_are_all_broken(string image)
    {
        var set = new MemberScene(spec => Scene.WithImage(spec, image));
        set.Deploy("db:2", 30);
        Assert.Equal(("db:2 db:2 db:2", UpdateState.Completed), (set.Images, set.Service.UpdateStatus!.State));
    }

    [Fact]
    public void An_update_goes_on_when_the_old_members_break_during_it_and_no_member_serves()
    {
        var set = new MemberScene();
        set.Deploy("db:2", 3);
        set.Stuck.UnionWith([2, 3]);
        set.Pass(25);
        Assert.Single(set.Tasks, t => t.Spec.ContainerSpec!.Image == "db:2");
        set.Pass(10);
        set.Stuck.Clear();
        set.Pass(20);
        Assert.Equal("db:2 db:2 db:2", set.Images);
    }

    [Fact]
    public void An_update_stops_no_member_while_another_one_is_on_a_silent_node_and_says_so()
    {
        var set = new MemberScene();
        var node = set.Member(3).NodeId;
        set.Cut(node);
        set.Deploy("db:2", 20);
        Assert.Equal("db:1 db:1", set.Images);
        Assert.Equal("update waits for db.3 to be ready: stopping db.1 now could cost the quorum", set.Service.UpdateStatus!.Message);
        set.Heal(node);
        set.Pass(50);
        Assert.Equal(("db:2 db:2 db:2", 2), (set.Images, set.MinServing));
    }

    [Theory]
    [InlineData("bind", "/srv/db", 0)]
    [InlineData("volume", "db-{{.Task.Slot}}", 3)]
    public void Two_drains_at_once_take_one_member_at_a_time(string type, string source, int ownedVolumes)
    {
        var container = (ServiceSpec spec) =>
            spec.TaskTemplate.ContainerSpec! with { Mounts = [new() { Type = type, Source = source, Target = "/data" }] };
        var set = new MemberScene(spec => spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container(spec) } });
        Assert.Equal(ownedVolumes, set.Scene.State.Volumes.Count);
        NodeId[] drained = [set.Member(1).NodeId, set.Member(2).NodeId];
        Array.ForEach(drained, set.Drain);
        set.Pass(40);
        Assert.Equal((3, 2, 1), (set.Serving.Count, set.MinServing, set.MaxRunningInSlot));
        Assert.DoesNotContain(set.Serving, task => drained.Contains(task.NodeId));
    }

    [Fact]
    public void A_drain_and_an_update_take_turns()
    {
        var set = new MemberScene();
        set.Drain(set.Member(3).NodeId);
        set.Deploy("db:2", 70);
        Assert.Equal(("db:2 db:2 db:2", 2), (set.Images, set.MinServing));
    }

    [Fact]
    public void A_drain_waits_beyond_its_deadlines_while_another_member_is_not_ready_until_the_parallelism_allows_it()
    {
        var set = new MemberScene();
        set.Stuck.Add(1);
        set.Pass(2);
        var member = set.Member(2);
        set.Drain(member.NodeId);
        set.Pass(3);
        set.Scene.Advance(600);
        set.Pass(1);
        Assert.True(set.Scene.State.Tasks[member.Id].IsServing);
        set.Send(spec => spec with { UpdateConfig = new() { Parallelism = 2 } });
        set.Pass(1);
        Assert.False(set.Scene.State.Tasks[member.Id].IsLive);
    }

    [Fact]
    public void A_member_that_is_not_ready_during_an_election_does_not_leave_out_of_turn()
    {
        var set = new MemberScene();
        var second = set.Member(2);
        set.Drain(set.Member(1).NodeId);
        set.Drain(second.NodeId);
        set.Pass(2);
        set.Stuck.Add(2);
        set.Pass(3);
        Assert.True(set.Scene.State.Tasks[second.Id] is { IsLive: true, Status.NotReady: true });
    }

    [Fact]
    public void All_members_leave_when_every_node_is_drained()
    {
        var set = new MemberScene();
        foreach (var node in set.Scene.State.Nodes.Keys)
            set.Drain(node);
        set.Pass(3);
        Assert.DoesNotContain(set.Tasks, t => t.OccupiesNode);
    }

    [Fact]
    public void A_slot_that_never_found_a_node_holds_up_no_update()
    {
        var set = new MemberScene(spec => spec with
        {
            Mode = new() { Replicated = new() { Replicas = 6 } },
            TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 1 } },
        });
        set.Deploy("db:2", 90);
        Assert.Equal(("db:2 db:2 db:2 db:2 db:2", 4), (set.Images, set.MinServing));
    }

    [Fact]
    public void Scaling_down_removes_the_highest_members_wherever_they_run()
    {
        var set = new MemberScene(spec => spec with { Mode = new() { Replicated = new() { Replicas = 5 } } });
        set.Drain(set.Member(2).NodeId);
        set.Pass(60);
        set.Send(spec => spec with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        set.Pass(5);
        Assert.Equal([1, 2, 3], set.Serving.Select(t => t.Slot));
    }

    private static (ulong Running, ulong NotReady) Counts(MemberScene set)
    {
        var status = new ServiceStatuses(set.Scene.State).For(set.Service);
        return (status.RunningTasks, status.NotReadyTasks);
    }
}
