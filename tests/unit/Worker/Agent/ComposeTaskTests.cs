using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class ComposeTaskTests
{
    [Theory]
    [InlineData("one-shot", true, "its container was stopped")]
    [InlineData("one-shot", false, null)]
    [InlineData("keys", true, null)]
    public void A_server_without_a_restart_policy_has_not_done_its_work_when_it_is_stopped(string rules, bool isStopped, string? expected)
    {
        var task = TestNode.Assign(1) with { ServiceLabels = new Dictionary<string, string> { ["orch.compose"] = rules } };
        Assert.Equal(expected, TaskContainerPlan.FindInterruption(task, new() { StoppedByUser = isStopped }));
    }

    [Fact]
    public void The_container_of_a_task_gets_its_links_and_its_domain_name()
    {
        var task = TestNode.Assign(1, network: new() { Name = "app_default", Id = new("n") });
        var labels = new Dictionary<string, string> { ["orch.links"] = "app_db:store", ["orch.domainname"] = "shop.example" };
        var spec = new TaskSpec { ContainerSpec = new() { Image = "x", Labels = labels } };
        var request = TaskContainerPlan.Build(task with { Task = task.Task with { Spec = spec } }, "host1");
        Assert.Equal("shop.example", request.Domainname);
        Assert.Equal(["app_db:store"], request.NetworkingConfig!.EndpointsConfig["n"]!.Links);
    }
}
