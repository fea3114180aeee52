using Orchestrator.Cli.Commands.Top;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands.Top;

public sealed class NodeConditionTests
{
    [Theory]
    [InlineData(NodeState.Ready, "DiskPressure: the disk is full")]
    [InlineData(NodeState.Down, "the node is down: the managers no longer hear from it")]
    public void A_nodes_conditions_are_failures_while_it_reports(NodeState state, string reason)
    {
        var node = SnapshotBuilder.Node("one", state);
        node = node with { Status = node.Status with { Conditions = [new() { Type = "DiskPressure", Message = "the disk is full" }] } };
        Assert.Equal(reason, Assert.Single(ClusterFailurePlan.Find(SnapshotBuilder.Snapshot([node]), SnapshotBuilder.Now)).Reason);
    }
}
