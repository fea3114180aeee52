using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>The agent with a task whose readiness check ends with the exit code that the test sets.</summary>
public sealed class ReadinessCheckTests
{
    private volatile int code = 1;

    [Fact]
    public async Task A_task_starts_until_its_check_passes_and_runs_on_in_the_same_container_while_it_fails()
    {
        await using var node = Start(new TestNode());
        await UntilAsync(node, TaskState.Starting, "not ready: no quorum");
        var container = node.ContainerOf(1);
        code = 0;
        await UntilAsync(node, TaskState.Running, null);
        code = 1;
        await UntilAsync(node, TaskState.Running, "not ready: no quorum");
        code = 0;
        await UntilAsync(node, TaskState.Running, null);
        Assert.True(node.Host.Containers.IsRunning(container));
    }

    [Fact]
    public async Task A_new_daemon_goes_on_with_the_verdict_of_the_last_one_and_with_the_check()
    {
        code = 0;
        var node = Start(new TestNode());
        await UntilAsync(node, TaskState.Running, null);
        code = 1;
        await UntilAsync(node, TaskState.Running, "not ready: no quorum");
        await node.StopDaemonAsync();

        await using var again = Start(new TestNode(node.Host));
        await FakeHost.UntilAsync(() => again.Manager.Last.ContainsKey(TestNode.Id(1)), "it has reported");
        Assert.True(again.Manager.Last[TestNode.Id(1)].NotReady);
        code = 0;
        await UntilAsync(again, TaskState.Running, null);
    }

    private static Task UntilAsync(TestNode node, TaskState state, string? error) => FakeHost.UntilAsync(
        () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1)) is { } last
            && (last.State, last.Err, last.NotReady) == (state, error, error is not null),
        $"it is {state} with the error '{error}'");

    private static TaskAssignment Assignment()
    {
        var assignment = TestNode.Assign(1);
        var check = new HealthConfig { Test = ["CMD", "ready"], Interval = TimeSpan.FromMilliseconds(5), Retries = 2 };
        var container = assignment.Task.Spec.ContainerSpec! with { Orch = new() { Readiness = check } };
        return assignment with { Task = assignment.Task with { Spec = new() { ContainerSpec = container } } };
    }

    private TestNode Start(TestNode node)
    {
        node.Host.Runtime.OnExec = (_, launch) => NodeAgentTests.Ended(launch, code, "no quorum\n");
        node.Manager.Send(complete: true, [Assignment()]);
        return node;
    }
}
