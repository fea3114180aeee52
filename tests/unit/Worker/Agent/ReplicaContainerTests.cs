using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>The agent with the tasks of one slot of a service with Compose's dialect.</summary>
public sealed class ReplicaContainerTests
{
    private const string Hostname = "0123456789ab", CouldNotStart = "the last task could not start with the kept files";

    private volatile int probeCode;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_next_task_gets_the_files_until_a_start_with_them_fails()
    {
        await using var node = new TestNode();
        var first = await RunAsync(node, Replica(1));
        await File.WriteAllTextAsync(PidFile(node, first), "1", Stop);
        await node.Host.Containers.KillAsync("my-db", null, Stop);
        await UntilAsync(node, 1, status => status.State == TaskState.Failed);

        var second = await RunAsync(node, Replica(2) with { FormerTasks = [new(TestNode.Id(1), FailedToStart: false)] });
        Assert.True(File.Exists(PidFile(node, second)));
        await node.Host.Containers.Replicas.InheritLayerAsync(second, first, Stop); // as after a crash of the daemon
        Assert.True(File.Exists(PidFile(node, second)));
        node.Host.Runtime.Exit(second, 1);
        await UntilAsync(node, 2, status => status.State == TaskState.Failed);

        var third = await RunAsync(node, Replica(3) with { FormerTasks = [new(TestNode.Id(2), FailedToStart: true)] });
        Assert.False(File.Exists(PidFile(node, third)));
        Assert.Equal(CouldNotStart, node.Manager.Last[TestNode.Id(3)].CleanStart);
        Assert.Equal(Hostname, node.Host.Runtime.Requests[third].Spec.Hostname);
        Assert.Equal((third, third), (Filter(node, "id", Hostname), Filter(node, "name", "^/my-db$")));
    }

    [Theory]
    [InlineData(137, 1, 1, 2, CouldNotStart, false)]
    [InlineData(137, 0, 1, 2, CouldNotStart, true)]
    [InlineData(0, 0, 1, 5, null, false)]
    [InlineData(137, 1, 60, 2, null, false)]
    [InlineData(1, 1, 60, 3, "its tasks kept failing with the kept files", false)]
    public void Kept_files_are_blamed_by_the_way_in_which_their_run_ends(
        int codeBefore, int code, int seconds, int failures, string? fault, bool isFalseCompletion)
    {
        var start = DateTimeOffset.UnixEpoch;
        var ended = new StoredState
        {
            Inherited = StatePlan.LayerOf(new() { ExitCode = codeBefore }, inode: 1),
            ExitCode = code, StartedAt = start, FinishedAt = start.AddSeconds(seconds),
        };
        Assert.Equal(fault, InheritancePlan.FindFault(ended, new(default, FailedToStart: false), new(failures, start)));
        Assert.Equal(isFalseCompletion, InheritancePlan.FindFalseCompletion(ended) is not null);
    }

    [Fact]
    public async Task A_stopped_container_waits_through_a_restart_of_the_daemon_and_serves_once_it_is_started_and_healthy()
    {
        var task = Replica(1) with { Task = Replica(1).Task with { Spec = TestNode.Checked(1, int.MaxValue).Task.Spec } };
        var node = new TestNode();
        node.Host.Runtime.OnExec = (_, launch) => NodeAgentTests.Ended(launch, probeCode, "");
        var id = await RunAsync(node, task);
        await StopAsync(node);
        await node.StopDaemonAsync();

        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [task]);
        await UntilAsync(again, 1, IsStopped);
        probeCode = 1;
        await again.Host.Containers.StartAsync("my-db", Stop);
        await UntilAsync(again, 1, status => status is { NotReady: true, ContainerStatus.Pid: > 0 });
        probeCode = 0;
        await UntilAsync(again, 1, status => status is { NotReady: false, Err: null, Cause: null });
        Assert.All(again.Manager.History[TestNode.Id(1)], state => Assert.Equal(TaskState.Running, state));

        again.Host.Runtime.Exit(id, 1);
        await UntilAsync(again, 1, status => status.State == TaskState.Failed);
    }

    [Fact]
    public async Task A_stopped_container_ends_with_its_task_and_does_not_start_beside_the_next_one()
    {
        await using var node = new TestNode();
        var id = await RunAsync(node, Replica(1));
        await StopAsync(node);
        node.Manager.Send(complete: false, [Replica(1, TaskState.Shutdown)]);
        await UntilAsync(node, 1, status => status is { State: TaskState.Shutdown, Err: null });
        Assert.Null(node.Host.Containers.TryFind("my-db"));
        await Assert.ThrowsAsync<ContainerConflictException>(() => node.Host.Containers.StartAsync(id, Stop));
    }

    [Fact]
    public async Task A_name_that_two_services_have_means_neither()
    {
        await using var node = new TestNode();
        await RunAsync(node, Replica(1));
        await RunAsync(node, Replica(2) with { Task = Replica(2).Task with { ServiceName = "staging", SlotHostname = "ba9876543210" } });
        var refusal = Assert.Throws<InvalidContainerException>(() => node.Host.Containers.TryFind("my-db"));
        Assert.Contains("staging and web", refusal.Message, StringComparison.Ordinal);
    }

    private static TaskAssignment Replica(int number, TaskState desired = TaskState.Running) => new()
    {
        Task = TestNode.Assign(number, desired).Task with { Slot = 1, SlotHostname = Hostname }, ContainerNames = ["my-db"],
    };

    private static async Task<string> RunAsync(TestNode node, TaskAssignment task)
    {
        node.Manager.Send(complete: task.Task.Id == TestNode.Id(1), [task]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(task.Task.Id) == TaskState.Running, "the task runs");
        return node.Host.Containers.TryFind(task.Task.SlotHostname!)!.Id;
    }

    private static async Task StopAsync(TestNode node)
    {
        var id = await node.Host.Containers.Replicas.AnnounceClientStopAsync("my-db", null, Stop);
        await node.Host.Containers.StopAsync(id, null, null, Stop);
        await UntilAsync(node, 1, IsStopped);
    }

    private static bool IsStopped(ServiceTaskStatus status) =>
        status is { State: TaskState.Running, NotReady: true, Cause: "TaskStopped", ContainerStatus.Pid: 0 };

    private static string PidFile(TestNode node, string id) => Path.Combine(node.Host.Runtime.Requests[id].Root.Upper, "pid");

    private static string Filter(TestNode node, string filter, string value) => Assert.Single(node.Host.Containers.List(new()
    {
        All = true, Aliases = node.Host.Containers.Replicas.Aliases,
        Filters = new Dictionary<string, IReadOnlyList<string>> { [filter] = [value] },
    })).Id;

    private static Task UntilAsync(TestNode node, int task, Func<ServiceTaskStatus, bool> holds) => FakeHost.UntilAsync(
        () => node.Manager.Last.GetValueOrDefault(TestNode.Id(task)) is { } last && holds(last), $"task {task} has the expected status");
}
