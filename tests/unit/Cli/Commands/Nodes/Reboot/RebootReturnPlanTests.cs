using Orchestrator.Cli.Commands.Nodes.Reboot;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot.RebootScene;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot;

public sealed class RebootReturnPlanTests
{
    private static readonly Workload Complete = new([Replicated("web", 2, 2)], [], []);

    private static readonly NodeObservation Back =
        new(new() { LocalNodeState = LocalNodeState.Active, Encryption = "off" }, WorkerOf("b"), [], HasProxy: true);

    [Fact]
    public void Only_another_boot_id_proves_a_reboot()
    {
        Assert.True(RebootReturnPlan.HasRebooted(Back.Node, Back.Node with { Description = new() { Boot = new() { Id = "second" } } }));
        Assert.False(RebootReturnPlan.HasRebooted(Back.Node, Back.Node));
        Assert.False(RebootReturnPlan.HasRebooted(Back.Node, Back.Node with { Description = new() }));
    }

    [Fact]
    public void The_node_s_own_work_and_the_cluster_s_services_are_both_named()
    {
        Assert.Empty(List(Back, Complete, seconds: 10));
        Assert.Equal(2, List(Back with { HasProxy = false }, Complete with { Services = [Replicated("web", 1, 2)] }, seconds: 10).Count);
    }

    [Fact]
    public void The_replicas_return_before_the_next_reboot_unless_the_node_takes_none()
    {
        var paused = Back with { Node = Back.Node with { Spec = new() { Availability = NodeAvailability.Pause } } };

        Assert.Single(List(Back, Complete, seconds: 9));
        Assert.Single(List(Back, Complete with { IsRebalancing = true }, seconds: 60));
        Assert.Empty(List(paused, Complete, seconds: 0));
    }

    private static List<string> List(NodeObservation now, Workload work, int seconds) =>
        RebootReturnPlan.ListMissing(Back, now, StateOf(LeaderOf("a"), now.Node), work, TimeSpan.FromSeconds(seconds));
}
