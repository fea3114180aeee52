using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class ConstraintTests
{
    private readonly Scene scene = new(2);

    [Theory]
    [InlineData("node.labels.disk==ssd")]
    [InlineData("engine.labels.disk==ssd")]
    [InlineData("node.role==worker")]
    [InlineData("node.platform.arch==x86_64")]
    public void Tasks_leave_a_node_that_no_longer_satisfies_their_constraints_and_come_back_when_it_does(string constraint)
    {
        Set(fits: true);
        scene.Create(
            Scene.Spec("db", 2) with
            {
                TaskTemplate = Scene.Spec("db").TaskTemplate with
                {
                    Placement = new() { Constraints = [constraint, "node.hostname==host-2"] },
                },
            });
        Settle();
        Assert.Equal(2, Running());
        Set(fits: false);
        Settle();
        Assert.Equal(0, Running());
        Assert.Equal(
            2, scene.Tasks.Count(
                t => t.Status.Err?.Contains("scheduling constraints not satisfied on 2 nodes", StringComparison.Ordinal) ?? false));
        Set(fits: true);
        Settle();
        Assert.Equal(2, Running());
    }

    [Theory]
    [InlineData("node.ip==10.0.0.7", true)]
    [InlineData("node.ip==10.0.0.70", false)]
    [InlineData("node.ip == 10.0.0.0/24", true)]
    [InlineData("node.ip!=10.0.0.0/24", false)]
    [InlineData("node.ip!=2001:db8::/32", true)]
    [InlineData("node.ip==ten", null)]
    public void A_nodes_address_is_compared_with_an_address_or_a_range(string constraint, bool? holds) => Assert.Equal(
        holds, PlacementConstraint.Parse(constraint, out _)?.Holds(Scene.NodeOf(1) with { Status = new() { Addr = "10.0.0.7" } }));

    [Fact]
    public void A_task_that_another_node_may_run_moves_there()
    {
        scene.Create(
            Scene.Spec("db") with
            {
                TaskTemplate = Scene.Spec("db").TaskTemplate with { Placement = new() { Constraints = ["node.labels.off!=yes"] } },
            });
        Settle();
        var from = scene.Tasks[0].NodeId;
        Label(from, new() { ["off"] = "yes" });
        Settle();
        Assert.NotEqual(from, scene.Tasks.Single(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running }).NodeId);
    }

    private int Running() => scene.Tasks.Count(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running });

    private void Settle()
    {
        for (var i = 0; i < 4; i++)
        {
            scene.Settle();
            scene.Obey();
        }
    }

    /// <summary>Gives the second node all that the constraints ask for, or takes it away.</summary>
    private void Set(bool fits)
    {
        var node = new NodeId("node-2");
        Label(node, fits ? new() { ["disk"] = "ssd" } : [], fits ? NodeRole.Worker : NodeRole.Manager);
        scene.Do(new RegisterNode(
            node,
            scene.State.Nodes[node].Description! with
            {
                Platform = new() { Os = "linux", Architecture = fits ? "x86_64" : "aarch64" },
                Engine = new() { Labels = fits ? new Dictionary<string, string> { ["disk"] = "ssd" } : new Dictionary<string, string>() },
            },
            "10.0.0.2") { At = scene.Now });
    }

    private void Label(NodeId id, Dictionary<string, string> labels, NodeRole? role = null)
    {
        var node = scene.State.Nodes[id];
        Assert.Null(
            scene.Do(new UpdateNode(id, node.Version.Index, node.Spec with { Labels = labels, Role = role ?? node.Spec.Role })
            {
                At = scene.Now,
            }).Outcome.Refusal);
    }
}
