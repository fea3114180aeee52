using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class JoinedContainersTests
{
    [Fact]
    public async Task A_task_joins_the_processes_of_another_service_and_ends_with_them()
    {
        await using var node = new TestNode();
        await JoinAsync(node, []);
        await UntilAsync(node, 2, TaskState.Running);
        Assert.Equal($"container:{node.ContainerOf(1)}", node.Host.Containers.TryFind(node.ContainerOf(2))!.Container.HostConfig.PidMode);
        node.Host.Runtime.Exit(node.ContainerOf(1), 1);
        await UntilAsync(node, 2, TaskState.Failed);
    }

    [Fact]
    public async Task A_task_joins_no_container_outside_its_stack()
    {
        await using var node = new TestNode();
        await JoinAsync(node, new(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = "other" });
        await UntilAsync(node, 2, TaskState.Failed);
        Assert.Contains("whose PID namespace this task joins", node.Manager.Last[TestNode.Id(2)].Err, StringComparison.Ordinal);
    }

    private static async Task JoinAsync(TestNode node, Dictionary<string, string> labels)
    {
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await UntilAsync(node, 1, TaskState.Running);
        var second = TestNode.Assign(2);
        var container = second.Task.Spec.ContainerSpec! with { Labels = labels, Orch = new() { PidOf = "web" } };
        node.Manager.Send(complete: false, [second with { Task = second.Task with { Spec = new() { ContainerSpec = container } } }]);
    }

    private static Task UntilAsync(TestNode node, int task, TaskState state) =>
        FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(task)) == state, $"task {task} is {state}");
}
