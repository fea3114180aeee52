using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The scheduler's memory of failures, and nodes with conditions.</summary>
public sealed class PenaltyTests
{
    [Fact]
    public void A_task_finds_the_one_good_node_among_more_than_the_history_holds()
    {
        var web = new DeployScene(9);
        web.Rejecting.UnionWith(Enumerable.Range(1, 8).Select(n => $"node-{n}"));
        web.Run(Scene.Spec("web"));
        web.Pass(45);
        Assert.Equal("node-9", Assert.Single(web.Serving).NodeId.Value);
    }

    [Fact]
    public void A_task_that_fails_at_its_start_as_on_a_taken_port_goes_to_another_node_and_one_that_ran_does_not()
    {
        var web = new DeployScene(2);
        web.Run(Scene.Spec("web"));
        web.Report(web.Serving[0], TaskState.Failed);
        web.Pass(1);
        web.Report(web.Scene.Tasks[^1], TaskState.Failed);
        web.Pass(10);
        Assert.Equal(["node-1", "node-1", "node-2"], web.Scene.Tasks.Select(t => t.NodeId.Value));
    }

    [Fact]
    public void An_evicted_task_tries_each_other_node_until_one_has_enough_memory()
    {
        var web = new DeployScene(3);
        web.Run(Scene.Spec("web"));
        web.Evicting.UnionWith(["node-1", "node-2"]);
        web.Pass(30);
        Assert.Equal(["node-1", "node-2", "node-3"], web.Scene.Tasks.Select(t => t.NodeId.Value));
        Assert.Single(web.Serving);
    }

    [Theory]
    [InlineData("/srv/logs", "node-2")]
    [InlineData("/srv/other", "node-1")]
    public void An_evicted_task_stays_with_a_path_that_it_writes_unless_that_is_marked_as_local(string local, string next)
    {
        var (web, spec) = (new DeployScene(2), Scene.Spec("web"));
        var mount = new Mount { Type = "bind", Source = "/srv/logs", Target = "/logs" };
        var container = spec.TaskTemplate.ContainerSpec! with { Mounts = [mount] };
        web.Run(spec with
        {
            Labels = new Dictionary<string, string> { [NodePaths.LocalLabel] = local },
            TaskTemplate = spec.TaskTemplate with { ContainerSpec = container },
        });
        web.Evicting.Add("node-1");
        web.Pass(3);
        Assert.Equal(["node-1", next], web.Scene.Tasks.Select(t => t.NodeId.Value));
    }

    [Fact]
    public void An_update_goes_past_a_node_that_evicts_its_task()
    {
        var web = new DeployScene(2);
        web.Run(Scene.Spec("web"));
        web.Send(spec => Scene.WithImage(spec, "web:2"));
        web.Pass(3);
        web.Evicting.Add(web.Scene.Tasks[^1].NodeId.Value);
        web.Pass(60);
        Assert.Equal((UpdateState.Completed, "web:2"), (web.State, web.Images));
        Assert.Contains(web.Scene.Tasks, t => t.Status.Cause == "TaskNodeOutOfMemory");
    }

    [Fact]
    public void The_only_node_is_tried_again_and_its_penalty_doubles_up_to_a_limit()
    {
        var web = new DeployScene();
        web.Rejecting.Add("node-1");
        web.Run(Scene.Spec("web"));
        var minutes = new List<double>();
        for (var i = 0; i < 8; i++, web.Pass(6))
            minutes.Add((web.Scene.Tasks[^1].Penalties![0].Until - web.Scene.Tasks[^1].CreatedAt).TotalMinutes);
        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 64], minutes);
    }

    [Fact]
    public void An_update_goes_past_a_node_that_rejects_and_fails_when_three_do()
    {
        var web = new DeployScene(5);
        web.Run(Scene.Spec("web"));
        web.Rejecting.Add("node-1");
        web.Deploy("web:2");
        Assert.Equal((UpdateState.Completed, "web:2"), (web.State, web.Images));

        web.Deploy("missing");
        Assert.Equal(UpdateState.Paused, web.State);
        Assert.Equal(3, web.Scene.Tasks.Where(t => t.Spec.ContainerSpec!.Image == "missing").DistinctBy(t => t.NodeId).Count());
    }

    [Theory]
    [InlineData(ConditionTypes.DiskPressure, 0)]
    [InlineData(ConditionTypes.MemoryPressure, 0)]
    [InlineData(ConditionTypes.TunnelDown, 0)]
    [InlineData(ConditionTypes.BackupFailing, 2)]
    public void A_node_whose_condition_harms_tasks_gets_them_only_if_no_other_can(string condition, int tasks)
    {
        var web = WithCondition(condition);
        web.Run(Scene.Spec("web", 4));
        Assert.Equal(tasks, web.Serving.Count(t => t.NodeId.Value == "node-1"));
        web.SetNode(2, node => node with { Availability = NodeAvailability.Pause });
        web.Scale(5);
        Assert.Equal("node-1", web.Serving[4].NodeId.Value);
    }

    [Fact]
    public void The_list_of_tasks_names_the_nodes_that_come_last()
    {
        var web = WithCondition(ConditionTypes.DiskPressure);
        web.Rejecting.Add("node-2");
        web.Run(Scene.Spec("web"));
        Assert.Equal(
            [
                "host-2 has the lowest priority for web.1 for 56 seconds: 1 task could not run there",
                "host-1 has the lowest priority for new tasks: it has the condition DiskPressure",
            ],
            AvoidedNodes.Describe(
                TaskRow.Order(web.Scene.Tasks, _ => "web", n => n.Value), [.. web.Scene.State.Nodes.Values], web.Scene.Now));
    }

    [Fact]
    public void A_pending_task_names_only_the_constraints_that_are_not_met()
    {
        var (web, spec) = (new DeployScene(), Scene.Spec("web"));
        var placement = new Placement { Constraints = ["node.role==manager", "node.hostname==other"] };
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { Placement = placement } });
        Assert.Equal(
            "no suitable node (scheduling constraints not satisfied on 1 node: node.hostname==other)", web.Scene.Tasks[0].Status.Err);
    }

    private static DeployScene WithCondition(string type)
    {
        var web = new DeployScene(2);
        var node = web.Scene.State.Nodes[new("node-1")];
        web.Do(new RegisterNode(node.Id, node.Description!, "") { At = web.Scene.Now, Conditions = [new() { Type = type }] });
        return web;
    }
}
