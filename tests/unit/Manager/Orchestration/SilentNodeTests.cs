using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class SilentNodeTests
{
    private static readonly NodeId One = new("node-1");
    private static readonly NodeId Two = new("node-2");
    private readonly Scene scene = new(2);

    [Fact]
    public void A_node_that_is_back_in_time_keeps_its_tasks_that_get_no_stand_in()
    {
        Run(Scene.Spec("web", 2) with { UpdateConfig = new() { Order = "stop-first" } });
        var before = Ids();
        MissHeartbeats();
        scene.Advance(26);
        scene.Settle();
        Assert.Equal(before, Ids());
        Return();
        Assert.Equal(before, Ids());
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Running, t.DesiredState));
    }

    [Fact]
    public void After_thirty_seconds_without_a_heartbeat_the_tasks_run_elsewhere()
    {
        Run(Scene.Spec("web", 2));
        MissHeartbeats();
        scene.Advance(28);
        scene.Settle();
        scene.Obey(One);
        scene.Settle();
        Assert.Equal(2, scene.Tasks.Count(t => t.DesiredState == TaskState.Running && t.NodeId == One));
        Assert.Equal(TaskState.Shutdown, scene.Tasks.Single(t => t.NodeId == Two).DesiredState);
    }

    [Fact]
    public void The_time_is_the_one_that_the_operator_chose()
    {
        Run(Scene.Spec("web", 2));
        var swarm = scene.State.Swarm!;
        Assert.Null(
            scene.Do(
                new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Dispatcher = new() { NodeLostAfter = TimeSpan.FromSeconds(5) } })
                {
                    At = scene.Now, Rules = ApplyRules.Newest,
                }).Outcome.Refusal);
        MissHeartbeats();
        scene.Advance(3);
        scene.Settle();
        Assert.Equal(2, scene.Tasks.Count(t => t.NodeId == One));
    }

    [Fact]
    public void Managers_of_older_releases_replace_at_once_and_so_do_the_others_in_their_cluster()
    {
        Run(Scene.Spec("web", 2));
        scene.Do(new SetNodeState(Two, NodeState.Down, "", scene.Now) { At = scene.Now, Rules = 0 });
        scene.Settle();
        Assert.Equal(2, scene.Tasks.Count(t => t.NodeId == One));
    }

    [Fact]
    public void A_task_that_only_this_node_may_run_is_not_replaced()
    {
        Run(Constrained("node.hostname==host-2"));
        var before = Ids();
        MissHeartbeats();
        scene.Advance(3600);
        scene.Settle();
        Assert.Equal(before, Ids());
        Return();
        Assert.Equal((before[0], TaskState.Running), (Assert.Single(scene.Tasks).Id, scene.Tasks[0].DesiredState));
    }

    [Fact]
    public void A_task_that_finds_no_capacity_elsewhere_runs_on_when_its_node_is_back()
    {
        var big = new ResourceRequirements { Reservations = new() { MemoryBytes = 700L << 20 } };
        Run(Scene.Spec("web", 2) with { TaskTemplate = Scene.Spec("web").TaskTemplate with { Resources = big } });
        var before = Ids();
        MissHeartbeats();
        scene.Advance(60);
        scene.Settle();
        Assert.Contains(
            "insufficient resources on 1 node", Assert.Single(scene.Tasks, t => t.Status.State == TaskState.Pending).Status.Err);
        Return();
        Assert.Equal(before, Ids());
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Running, t.DesiredState));
    }

    [Fact]
    public void A_replacement_that_fails_for_good_is_not_followed_by_another_and_the_old_task_stays()
    {
        var policy = new RestartPolicy { Condition = RestartCondition.OnFailure, MaxAttempts = 1, Delay = TimeSpan.Zero };
        Run(Scene.Spec("web", 2) with { TaskTemplate = Scene.Spec("web").TaskTemplate with { RestartPolicy = policy } });
        var old = scene.Tasks.Single(t => t.NodeId == Two).Id;
        MissHeartbeats();
        for (var i = 0; i < 10; i++)
        {
            scene.Advance(60);
            scene.Settle();
            foreach (var replacement in scene.Tasks.Where(t => t.Replaces?.TaskId == old && !t.Status.State.IsTerminal()))
                scene.Report(replacement, TaskState.Failed);
        }

        Assert.InRange(scene.Tasks.Count(t => t.Replaces?.TaskId == old), 2, 3);
        Assert.Equal(TaskState.Running, scene.State.Tasks[old].DesiredState);
    }

    [Fact]
    public void A_job_task_whose_replacement_has_completed_is_not_run_again()
    {
        Run(Scene.Spec("sum") with { Mode = new() { ReplicatedJob = new() { MaxConcurrent = 2, TotalCompletions = 2 } } });
        MissHeartbeats();
        scene.Advance(60);
        scene.Settle();
        foreach (var task in scene.Tasks.Where(t => t.NodeId == One))
            scene.Report(task, TaskState.Complete);
        scene.Settle();
        Return();
        Assert.DoesNotContain(scene.Tasks, t => t.DesiredState <= TaskState.Running);
        Assert.Equal(3, scene.Tasks.Count);
    }

    [Fact]
    public void A_new_version_does_not_start_beside_the_old_task_on_a_node_that_comes_back()
    {
        var id = Run(Constrained("node.hostname==host-2"));
        MissHeartbeats();
        scene.Update(id, s => Scene.WithImage(s, "web:2"));
        scene.Settle();
        Return();
        scene.Obey();
        scene.Settle();
        Assert.Equal(TaskState.Ready, scene.Tasks.Single(t => t.Spec.ContainerSpec!.Image == "web:2").DesiredState);
        scene.Obey();
        scene.Settle();
        Assert.Equal(TaskState.Running, scene.Tasks.Single(t => t.Spec.ContainerSpec!.Image == "web:2").DesiredState);
    }

    private ServiceId Run(ServiceSpec spec)
    {
        var id = scene.Create(spec);
        scene.Settle();
        scene.Obey();
        scene.Advance(60);
        scene.Settle();
        return id;
    }

    private static ServiceSpec Constrained(string constraint) =>
        Scene.Spec("db") with { TaskTemplate = Scene.Spec("db").TaskTemplate with { Placement = new() { Constraints = [constraint] } } };

    private List<TaskId> Ids() => [.. scene.Tasks.Select(t => t.Id)];

    /// <summary>Three seconds after its last heartbeat the node is down.</summary>
    private void MissHeartbeats()
    {
        var heard = scene.Now;
        scene.Advance(3);
        scene.Do(new SetNodeState(Two, NodeState.Down, "silent", heard) { At = scene.Now, Rules = ApplyRules.Newest });
        scene.Settle();
    }

    private void Return()
    {
        scene.Do(new RegisterNode(Two, scene.State.Nodes[Two].Description!, "10.0.0.2") { At = scene.Now });
        scene.Settle();
    }
}
