using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>Three nodes with one replica each. The second node falls silent.</summary>
public sealed class StandInTests
{
    private static readonly NodeId Two = new("node-2"), Three = new("node-3");
    private readonly Scene scene = new(3);

    private List<ServiceTask> Live => [.. scene.Tasks.Where(task => task.IsLive)];

    private List<ServiceTask> StandIns => Live.FindAll(task => task.Replaces?.IsStandIn == true);

    [Fact]
    public void A_replica_runs_elsewhere_after_five_seconds_and_takes_the_slot_when_the_node_is_lost()
    {
        var old = Run(Scene.Spec("web", 3));
        FallSilent(Two);
        Pass(1);
        Assert.Empty(StandIns);

        Pass(1);
        Assert.True(Assert.Single(StandIns).IsServing);
        Pass(24);
        Assert.True(scene.State.Tasks.Find(old)!.IsLive);

        Pass(2);
        Assert.False(scene.State.Tasks.Find(old)!.IsLive);
        Assert.Equal(3, Live.Count(task => task.IsServing));
    }

    [Fact]
    public void A_node_that_is_back_in_time_keeps_its_task_and_the_stand_in_stops_once_it_is_steady()
    {
        Run(Scene.Spec("web", 3));
        var before = Live.ConvertAll(task => task.Id);
        FallSilent(Two);
        Pass(20);

        Register(Two, Release.Version);
        Pass(9);
        Assert.Single(StandIns);
        Pass(2);

        Assert.Equal(before, Live.ConvertAll(task => task.Id));
    }

    [Fact]
    public void The_stand_in_stays_if_the_node_comes_back_without_its_task()
    {
        var old = Run(Scene.Spec("web", 3));
        FallSilent(Two);
        Pass(10);
        var standIn = Assert.Single(StandIns).Id;

        Register(Two, Release.Version);
        Pass(1);
        scene.Report(scene.State.Tasks.Find(old)!, TaskState.Failed);
        Pass(60);

        Assert.Equal(3, Live.Count);
        Assert.Contains(Live, task => task.Id == standIn);
    }

    [Fact]
    public void A_stand_in_that_has_given_way_uses_up_no_restart()
    {
        var spec = Scene.Spec("web", 3);
        var old = Run(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = new() { MaxAttempts = 1 } } });
        FallSilent(Two);
        Pass(10);
        Register(Two, Release.Version);
        Pass(20);

        scene.Report(scene.State.Tasks.Find(old)!, TaskState.Failed);
        Pass(30);

        Assert.Equal(3, Live.Count(task => task.IsServing));
    }

    [Fact]
    public void Nodes_that_fall_silent_together_get_no_stand_ins_although_they_return_one_by_one()
    {
        Run(Scene.Spec("web", 3));
        FallSilent(Two, Three);
        Pass(10);
        Assert.Empty(StandIns);

        Register(Three, Release.Version);
        Pass(12);

        Assert.Empty(StandIns);
    }

    [Fact]
    public void A_node_that_falls_silent_after_another_has_returned_gets_stand_ins()
    {
        Run(Scene.Spec("web", 3));
        FallSilent(Three);
        Pass(2);
        Register(Three, Release.Version);
        Pass(15);

        FallSilent(Two);
        Pass(5);

        Assert.Single(StandIns);
    }

    [Fact]
    public void A_node_that_was_lost_long_ago_does_not_count()
    {
        Run(Scene.Spec("web", 3));
        FallSilent(Three);
        Pass(60);

        FallSilent(Two);
        Pass(2);

        Assert.All(Live.Where(task => task.NodeId == Two), task => Assert.Contains(Live, next => next.Replaces?.TaskId == task.Id));
    }

    [Theory]
    [InlineData("one replica")]
    [InlineData("data")]
    [InlineData("stop-first")]
    [InlineData("members")]
    [InlineData("chosen time")]
    [InlineData("older manager")]
    public void Other_tasks_wait_until_their_node_is_lost(string reason)
    {
        var spec = Scene.Spec("web", 3);
        var (task, container, swarm) = (spec.TaskTemplate, spec.TaskTemplate.ContainerSpec!, scene.State.Swarm!);
        if (reason == "chosen time")
        {
            var chosen = swarm.Spec with { Dispatcher = new() { NodeLostAfter = TimeSpan.FromSeconds(30) } };
            scene.Do(new UpdateSwarm(swarm.Version.Index, chosen) { At = scene.Now, Rules = ApplyRules.Newest });
        }

        if (reason == "older manager")
            Register(new("node-1"), "0.15.0");
        Run(reason switch
        {
            "one replica" =>
                Scene.Spec("web") with { TaskTemplate = task with { Placement = new() { Constraints = ["node.role==worker"] } } },
            "data" => With(container with { Mounts = [new() { Type = "bind", Source = "/srv/data", Target = "/data" }] }),
            "stop-first" => spec with { UpdateConfig = new() { Order = "stop-first" } },
            "members" => With(container with { Hostname = "etcd-{{.Task.Slot}}" }),
            _ => spec,
        });
        var before = Live.Count;

        FallSilent(Live.Exists(one => one.NodeId == Two) ? Two : Three);
        Pass(26);

        Assert.Equal(before, Live.Count);

        ServiceSpec With(ContainerSpec other) => spec with { TaskTemplate = task with { ContainerSpec = other } };
    }

    [Fact]
    public void A_stand_in_preempts_nothing_but_the_replacement_of_a_lost_task_does()
    {
        var big = Scene.Spec("web").TaskTemplate with { Resources = new() { Reservations = new() { MemoryBytes = 700L << 20 } } };
        Run(Scene.Spec("web", 2) with { TaskTemplate = big, Orch = new() { Priority = ServicePriority.High } });
        var silent = Live.Find(task => task.NodeId != new NodeId("node-1"))!.NodeId;
        Run(Scene.Spec("batch") with { TaskTemplate = big, Orch = new() { Priority = ServicePriority.Low } });
        var batch = Live.Single(task => task.ServiceName == "batch").Id;

        FallSilent(silent);
        Pass(26);
        Assert.Equal(TaskState.Pending, Assert.Single(StandIns).Status.State);
        Assert.True(scene.State.Tasks.Find(batch)!.IsLive);
        var (slot, down) = (Live.FindAll(task => task.NodeId == silent || task.Replaces is not null), scene.State.Nodes[silent]);
        var failure = new SlotJudge("2").Find(
            slot, scene.State.Services[slot[0].ServiceId], new Dictionary<NodeId, Node> { [silent] = down }, scene.Now);
        Assert.Equal(ProblemTypes.TaskNodeDown, failure?.Type);

        Pass(5);
        scene.Report(Live.Single(task => task.Replaces is not null), TaskState.Ready);
        Pass(1);
        Assert.False(scene.State.Tasks.Find(batch)!.IsLive);
    }

    /// <returns>The task on the second node, if there is one.</returns>
    private TaskId Run(ServiceSpec spec)
    {
        scene.Create(spec);
        Pass(60);
        return Live.Find(task => task.NodeId == Two)?.Id ?? default;
    }

    /// <summary>The nodes that are up obey within each second.</summary>
    private void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            scene.Advance(1);
            scene.Settle(ApplyRules.Newest);
            foreach (var node in scene.State.Nodes.Values.Where(node => node.Status.State == NodeState.Ready).ToList())
                scene.Obey(node.Id);
            scene.Settle(ApplyRules.Newest);
        }
    }

    /// <summary>Three seconds after its last heartbeat a node is down.</summary>
    private void FallSilent(params NodeId[] nodes)
    {
        var heard = scene.Now;
        scene.Advance(3);
        foreach (var node in nodes)
            scene.Do(new SetNodeState(node, NodeState.Down, "silent", heard) { At = scene.Now, Rules = ApplyRules.Newest });
        scene.Settle(ApplyRules.Newest);
    }

    private void Register(NodeId id, string release)
    {
        var node = scene.State.Nodes[id];
        var description = node.Description! with { Engine = node.Description.Engine with { EngineVersion = release } };
        Assert.Null(scene.Do(new RegisterNode(id, description, "") { At = scene.Now, Rules = ApplyRules.Newest }).Outcome.Refusal);
    }
}
