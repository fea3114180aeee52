using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.WhatIf;

/// <summary>The only manager is host-1.</summary>
public sealed class TwoMachinesTests
{
    [Theory]
    [InlineData(1, false, "")]
    [InlineData(2, false, "freeze label")]
    [InlineData(2, true, "label")]
    [InlineData(3, false, "")]
    public void A_deploy_warns_if_the_manager_must_have_a_copy_and_if_the_other_machine_cannot_take_over(
        int nodes, bool isManual, string expected)
    {
        var copies = (VolumeLabels.Copies, "1");
        (string, string)[] labels = isManual ? [copies, (VolumeLabels.Failover, "manual")] : [copies];
        var warnings = FreezeWarning.List(new PlacementScene(nodes).State, [Mounting(Scene.Spec("db"), "data", "volume", labels)]);
        var kinds = warnings.Select(text => text.Contains(TakeoverLabel.Key, StringComparison.Ordinal) ? "label" : "freeze");
        Assert.Equal(expected, string.Join(' ', kinds));
    }

    [Fact]
    public void Only_a_worker_with_the_label_gets_the_state_and_only_from_a_single_manager()
    {
        var scene = new Scene(3);
        Assert.Empty(TakeoverRules.ListSuccessors(scene.State, Id(1)));
        Update(scene, 2, spec => spec with { Labels = new Dictionary<string, string> { [TakeoverLabel.Key] = "true" } });
        Assert.Equal(Id(2), Assert.Single(TakeoverRules.ListSuccessors(scene.State, Id(1))).Id);
        Assert.Empty(TakeoverRules.ListSuccessors(scene.State, Id(3)));
        Update(scene, 2, spec => spec with { Role = NodeRole.Manager });
        Assert.Empty(TakeoverRules.ListSuccessors(scene.State, Id(1)));
    }

    private static void Update(Scene scene, int number, Func<NodeSpec, NodeSpec> change)
    {
        var node = scene.State.Nodes[Id(number)];
        Assert.Null(scene.Do(new UpdateNode(node.Id, node.Version.Index, change(node.Spec)) { At = scene.Now }).Outcome.Refusal);
    }
}
