using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>A task gets traffic when its program listens, and not before.</summary>
public sealed partial class NodeAgentTests
{
    private static readonly ContainerPort Http = new(PortProtocol.Tcp, 80);

    [Fact]
    public async Task A_task_behind_a_published_port_runs_when_its_program_listens_there_and_says_what_it_waits_for()
    {
        await using var node = new TestNode();
        node.Host.Networks.Listened = _ => [new(PortProtocol.Udp, 80), new(PortProtocol.Tcp, 8080)];
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Err == "waiting for a program to listen on port 80/tcp",
            "it says so");
        Assert.Equal((TaskState.Starting, true),
            (node.Manager.States[TestNode.Id(1)], node.Manager.Last[TestNode.Id(1)].ContainerStatus is not null));
        Assert.True(node.Manager.Last[TestNode.Id(1)].AwaitsListener);
        node.Host.Networks.Listened = _ => [Http];
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Null(node.Manager.Last[TestNode.Id(1)].Err);
        Assert.False(node.Manager.Last[TestNode.Id(1)].AwaitsListener);
        Assert.NotNull(node.Manager.Last[TestNode.Id(1)].ContainerStatus);
    }

    [Fact]
    public async Task A_published_port_is_waited_for_beside_an_open_one_only_if_other_tasks_have_opened_it()
    {
        await using var node = new TestNode();
        var http = TestNode.Table(1).Ports[0];
        var table = new EndpointTable { Version = 1, Ports = [http, http with { Protocol = "udp" }, http with { TargetPort = 81 }] };
        node.Host.Networks.Listened = _ => [Http];
        node.Manager.Send(complete: true, [TestNode.Assign(1) with { OthersListen = ["80/tcp", "81/tcp", "9000/tcp"] }], table);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Err == "waiting for a program to listen on port 81/tcp", "it waits");
        node.Host.Networks.Listened = _ => [Http, new(PortProtocol.Tcp, 81)];
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Equal(["80/tcp", "81/tcp"], node.Manager.Last[TestNode.Id(1)].Listens);
    }

    [Fact]
    public async Task A_task_whose_program_never_listens_runs_when_its_time_is_over()
    {
        await using var node = new TestNode(
            wrap: executor => FaultyProxy<ITaskExecutor>.Wrap(executor, nameof(ITaskExecutor.ReadCpuTimeAsync)),
            listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
    }

    [Fact]
    public async Task A_task_that_has_to_listen_is_reported_as_overdue_and_runs_only_when_it_listens()
    {
        await using var node = new TestNode(
            wrap: executor => FaultyProxy<ITaskExecutor>.Wrap(executor, nameof(ITaskExecutor.ReadCpuTimeAsync)),
            listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [TestNode.Assign(1) with { OthersListen = ["80/tcp"], MustListen = true }], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Cause == "TaskNeverListens", "it is overdue");
        Assert.Matches("^the program has not listened on port 80/tcp in .*s, although", node.Manager.Last[TestNode.Id(1)].Err);
        Assert.DoesNotContain(TaskState.Running, node.Manager.History[TestNode.Id(1)]);
        node.Host.Networks.Listened = _ => [Http];
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Null(node.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task An_overdue_task_keeps_its_error_when_it_is_stopped()
    {
        await using var node = new TestNode(
            wrap: executor => FaultyProxy<ITaskExecutor>.Wrap(executor, nameof(ITaskExecutor.ReadCpuTimeAsync)),
            listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [Named(1) with { OthersListen = ["80/tcp"], MustListen = true }]);
        await FakeHost.UntilAsync(() => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Cause == "TaskNeverListens", "it is overdue");
        node.Manager.Send(complete: false, [Named(1, TaskState.Shutdown)]);
        await FakeHost.UntilAsync(() => node.Manager.States[TestNode.Id(1)] == TaskState.Shutdown, "it is stopped");
        Assert.StartsWith("the program has not listened", node.Manager.Last[TestNode.Id(1)].Err, StringComparison.Ordinal);
    }

    [Fact]
    public void A_program_that_has_to_listen_gets_five_minutes_and_its_task_says_so() => Assert.Equal(
        "waiting up to 5m0s for a program to listen on port 80/tcp, as the previous task did",
        ReadinessPlan.HoldMessage([Http], new() { Node = new("node"), Description = new(), RecordsRoot = "/", Jitter = () => 0.5 }));

    [Fact]
    public async Task A_program_that_ends_before_it_listens_is_reported_with_its_exit()
    {
        await using var node = new TestNode();
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Host.Containers.TryFind($"web.1.{TestNode.Id(1)}")?.IsRunning == true, "its container runs");
        node.Host.Runtime.Exit(node.ContainerOf(1), 0);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Complete, "it is complete");
        Assert.DoesNotContain(TaskState.Running, node.Manager.History[TestNode.Id(1)]);
    }

    [Fact]
    public async Task A_new_daemon_goes_on_waiting_for_a_program_that_does_not_listen_yet()
    {
        var node = new TestNode();
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Host.Containers.TryFind($"web.1.{TestNode.Id(1)}")?.IsRunning == true, "its container runs");
        await node.StopDaemonAsync();

        await using var again = new TestNode(node.Host);
        var polls = 0;
        again.Host.Networks.Listened = _ =>
        {
            Interlocked.Increment(ref polls);
            return [];
        };
        again.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => Volatile.Read(ref polls) > 2, "it looks");
        Assert.NotEqual(TaskState.Running, again.Manager.States.GetValueOrDefault(TestNode.Id(1)));
        again.Host.Networks.Listened = _ => [Http];
        await FakeHost.UntilAsync(() => again.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
    }

    [Fact]
    public async Task A_task_that_is_reached_by_name_alone_runs_when_it_listens_where_the_services_other_tasks_do()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [Named(1)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "the first runs");
        var first = node.ContainerOf(1);
        node.Host.Networks.Listened = id => id == first ? [Http, new(PortProtocol.Tcp, 40000)] : [];
        node.Manager.Send(complete: false, [Named(2)]);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(2))?.Err == "waiting for a program to listen on port 80/tcp",
            "the second waits");
        node.Host.Networks.Listened = _ => [Http];
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the second runs");

        // Stopped before the next one starts, as in an update that stops first.
        node.Manager.Send(complete: false, [Named(1, TaskState.Shutdown), Named(2, TaskState.Shutdown)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Values.All(s => s == TaskState.Shutdown), "both are stopped");
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: false, [Named(3)]);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(3))?.Err == "waiting for a program to listen on port 80/tcp",
            "the third waits");
    }

    [Fact]
    public async Task A_task_that_is_reached_by_name_alone_reports_the_ports_that_its_program_opens_later()
    {
        await using var node = new TestNode();
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [Named(1)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs at once");
        node.Host.Networks.Listened = _ => [Http, new(PortProtocol.Udp, 53), new(PortProtocol.Udp, 40000)];
        await FakeHost.UntilAsync(() => node.Manager.Last[TestNode.Id(1)].Listens.Count > 0, "it reports its ports");
        Assert.Equal(["53/udp", "80/tcp"], node.Manager.Last[TestNode.Id(1)].Listens);
        Assert.Equal(TaskState.Running, node.Manager.States[TestNode.Id(1)]);
    }

    [Fact]
    public async Task The_first_task_on_a_host_runs_when_it_listens_where_those_on_other_hosts_do()
    {
        await using var node = new TestNode();
        node.Host.Networks.Listened = _ => [];
        node.Manager.Send(complete: true, [Named(1) with { OthersListen = ["80/tcp", "no port", "70000/tcp", "1/sctp"] }]);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Err == "waiting for a program to listen on port 80/tcp", "it waits");
        node.Host.Networks.Listened = _ => [Http];
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Equal(["80/tcp"], node.Manager.Last[TestNode.Id(1)].Listens);
    }

    private static TaskAssignment Named(int number, TaskState desired = TaskState.Running)
    {
        var assignment = TestNode.Assign(number, desired);
        return assignment with { Task = assignment.Task with { Spec = assignment.Task.Spec with { Networks = [new() { Target = "b" }] } } };
    }
}
