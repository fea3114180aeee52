using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

public sealed class MetricPlanTests
{
    private static readonly AutoscaleMetric Queue = new() { Service = "redis", Command = "llen", Target = 1 };

    [Fact]
    public void A_task_on_an_older_node_is_passed_over_and_is_named_if_there_is_no_other()
    {
        var scene = new PlacementScene(3);
        scene.Run(Scene.Spec("worker"), Scene.Spec("redis", 2));
        var worker = scene.Named("worker");
        var first = MetricPlan.FindTask(scene.State, worker, Queue)!;

        Downgrade(first.NodeId);
        var second = MetricPlan.FindTask(scene.State, worker, Queue)!;
        Assert.Equal((1, 2), (first.Slot, second.Slot));

        Downgrade(second.NodeId);
        var demand = MetricPlan.Plan(new(scene.State, worker, new(), new(), scene.Scene.Now) { Timing = default }, Queue);
        Assert.Equal("the metric is not known: all tasks of service redis run on nodes older than 0.15.0", demand.Problem);

        void Downgrade(NodeId node) => Assert.Null(scene.Do(
            new RegisterNode(node, scene.State.Nodes[node].Description! with { Engine = new() { EngineVersion = "0.14.0" } }, "")
            {
                At = scene.Scene.Now,
            }));
    }
}
