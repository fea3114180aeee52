using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>Version 1 of <c>web</c> has one replica, a volume and a spread setting. Version 2 has no such setting, and fails.</summary>
public sealed class SplitRollbackTests
{
    private const string Split =
        "each node that runs app_web gets its own volume app_data, because of max_replicas_per_node, and only node host-1 has the data";

    private static readonly ServiceSpec Second = WithData(WebServer("web", 2, "crash"));

    private readonly StackLab lab = new(nodes: 3);

    public SplitRollbackTests()
    {
        var first = WithData(WebServer("web", 1));
        Deploy(first with { TaskTemplate = first.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } });
        Assert.Equal(DeployState.Done, lab.Finish());
    }

    private int NodesInUse => lab.State.Tasks.IndexFor(lab.Service("web").Id).LiveByNode.Count;

    [Fact]
    public void A_stack_goes_back_with_its_former_scale()
    {
        Deploy(WithReplicas(Second, 3));
        Assert.Equal((DeployState.RolledBack, "1"), (lab.Finish(), lab.Serving("web")));
    }

    [Fact]
    public void A_stack_does_not_go_back_with_the_replicas_that_were_added_by_hand()
    {
        ScaleDuringDeploy();

        Assert.Equal((DeployState.Failed, 1), (lab.Finish(), NodesInUse));
        Assert.EndsWith($"it is not rolled back: {Split}", lab.Status.Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stack_goes_back_to_the_volumes_that_other_nodes_still_have()
    {
        var other = lab.State.Nodes[new("node-2")];
        var description = other.Description! with { Volumes = new() { Plain = [new() { Name = "app_data", HasFiles = true }] } };
        lab.Apply(new RegisterNode(other.Id, description, "") { At = lab.Now });

        ScaleDuringDeploy();

        Assert.Equal((DeployState.RolledBack, "1 1 1"), (lab.Finish(), lab.Serving("web")));
    }

    [Fact]
    public void A_service_does_not_go_back_to_a_setting_that_only_a_removed_service_has_made_harmless()
    {
        var first = WithReplicas(WithData(WebServer("web", 1)), 3);
        Placement preference = new() { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.id" } }] };
        Deploy(first with { TaskTemplate = first.TaskTemplate with { Placement = preference } }, WithData(WebServer("worker", 1)));
        Assert.Equal((DeployState.Done, 1), (lab.Finish(), NodesInUse));

        lab.Update("web", _ => WithReplicas(Second, 3) with { UpdateConfig = new() { Parallelism = 1, FailureAction = "rollback" } });
        Assert.Null(lab.Apply(new RemoveService(lab.Service("worker").Id) { At = lab.Now }).Refusal);
        lab.Pass(60);

        var status = lab.Service("web").UpdateStatus!;
        Assert.Equal((UpdateState.Paused, 1), (status.State, NodesInUse));
        Assert.Contains("not rolled back, because of the previous spec: each node that runs", status.Message, StringComparison.Ordinal);
    }

    private void ScaleDuringDeploy()
    {
        Deploy(Second);
        Assert.Null(lab.Scale("web", 3).Refusal);
    }

    private void Deploy(params ServiceSpec[] services) =>
        Assert.Null(lab.Apply(lab.Request(new() { Services = services, OnFailure = DeployFailureAction.Rollback })).Refusal);
}
