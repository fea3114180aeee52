using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class ScaleDownTests
{
    [Fact]
    public void A_slot_that_does_not_serve_goes_first_and_its_number_is_the_first_to_be_used_again()
    {
        var web = new DeployScene(2);
        web.Run(Scene.Spec("web", 2));
        var good = web.Serving[1];
        web.Report(web.Serving[0], TaskState.Failed);
        web.Scale(1);
        Assert.Equal(good.Id, Assert.Single(web.Scene.Tasks).Id);

        web.Report(good, TaskState.Failed);
        web.Pass(10);
        Assert.Equal([2], web.Serving.Select(t => t.Slot));
        web.Scale(3);
        Assert.Equal([1, 2, 3], web.Serving.Select(t => t.Slot));
    }

    [Fact]
    public void A_single_exclusive_replica_does_not_start_in_another_slot_while_the_last_one_stops()
    {
        var web = new DeployScene();
        web.Run(Scene.Spec("db", 2) with { UpdateConfig = new() { Order = "stop-first" } });
        web.Report(web.Serving[0], TaskState.Failed);
        web.Scale(1);
        foreach (var replicas in new ulong[] { 0, 1 })
        {
            web.Send(spec => spec with { Mode = new() { Replicated = new() { Replicas = replicas } } });
            web.Pass(0);
        }

        Assert.Equal([(2, TaskState.Remove), (2, TaskState.Ready)], web.Scene.Tasks.Select(t => (t.Slot, t.DesiredState)));
    }

    [Fact]
    public void The_tasks_that_stay_are_spread_over_the_nodes()
    {
        var web = new DeployScene();
        web.Run(Scene.Spec("web", 2));
        web.Do(new JoinNode(Scene.NodeOf(2)) { At = web.Scene.Now });
        web.Scale(4);
        web.Scale(2);
        Assert.Equal(["node-1", "node-2"], web.Serving.Select(t => t.NodeId.Value));
    }

    [Fact]
    public void The_tasks_that_stay_are_spread_over_the_groups_of_a_preference()
    {
        var web = new DeployScene(3);
        var labels = new Dictionary<string, string> { ["z"] = "b" };
        web.SetNode(3, node => node with { Availability = NodeAvailability.Pause, Labels = labels });
        var spec = Scene.Spec("web", 2);
        var placement = new Placement { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.labels.z" } }] };
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { Placement = placement } });
        web.SetNode(3, node => node with { Availability = NodeAvailability.Active });
        web.Scale(3);
        web.Scale(2);
        Assert.Equal(["node-1", "node-3"], web.Serving.Select(t => t.NodeId.Value));
    }
}
