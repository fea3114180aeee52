using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The version <c>old</c> serves on node 1 of two, and the constraint of the version <c>new</c> matches no node.</summary>
public sealed class BlockedUpdateTests
{
    private readonly DeployScene web = new(nodes: 2);

    [Theory]
    [InlineData("start-first", 1, 2)]
    [InlineData("stop-first", 0, 1)]
    public void A_drain_moves_the_old_version_in_the_order_of_the_service(string order, int minServing, int maxRunning)
    {
        Block(order);

        web.SetNode(1, spec => spec with { Availability = NodeAvailability.Drain });
        web.Pass(60);

        Assert.Equal((minServing, maxRunning), web.Seen);
        AssertMovedAndUpdatable();
    }

    [Theory]
    [InlineData("start-first")]
    [InlineData("stop-first")]
    public void The_old_version_of_a_lost_node_starts_on_another_one(string order)
    {
        Block(order);

        Assert.Null(web.Do(new SetNodeState(new("node-1"), NodeState.Down, "silent", web.Scene.Now) { At = web.Scene.Now }));
        web.Pass(120);

        AssertMovedAndUpdatable();
    }

    [Fact]
    public void A_rejected_replacement_is_tried_again_while_the_old_task_serves()
    {
        Block("stop-first");
        web.Rejecting.Add("node-2");
        web.SetNode(1, spec => spec with { Availability = NodeAvailability.Drain });
        web.Pass(20);
        Assert.Equal(1, web.Seen.MinServing);

        web.Rejecting.Clear();
        web.Pass(60);

        Assert.Equal(1, web.Seen.MaxRunning);
        AssertMovedAndUpdatable();
    }

    private void Block(string order)
    {
        web.Run(Scene.WithImage(Scene.Spec("web"), "old") with { UpdateConfig = new() { Order = order } });
        var template = web.Service.Spec.TaskTemplate with { Placement = new() { Constraints = ["node.labels.disk==fast"] } };
        web.Send(spec => Scene.WithImage(spec with { TaskTemplate = template }, "new"));
        web.Pass(60);
        Assert.Equal(("old", "node-1"), (web.Images, web.Serving.Single().NodeId.Value));
    }

    private void AssertMovedAndUpdatable()
    {
        Assert.Equal(("old", "node-2"), (web.Images, web.Serving.Single().NodeId.Value));
        web.SetNode(2, spec => spec with { Labels = new Dictionary<string, string> { ["disk"] = "fast" } });
        web.Pass(60);
        Assert.Equal(("new", UpdateState.Completed), (web.Images, web.State));
    }
}
