using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class PortMonitorTests
{
    [Fact]
    public async Task A_task_on_a_wrong_port_gets_no_traffic_if_an_earlier_one_listened_on_the_right_port()
    {
        await using var node = new TestNode(listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 8000)];
        node.Manager.Send(complete: true, [TestNode.Assign(1) with { OthersListen = ["80/tcp"] }, TestNode.Assign(2)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => Status(1)?.PortMismatch is not null && Status(2)?.PortMismatch is not null, "both report the port");
        Assert.Equal((TaskState.Starting, "listens on 8000/tcp, not on 80/tcp"), (Status(1)!.State, Status(1)!.Err));
        Assert.Equal((TaskState.Running, null), (Status(2)!.State, Status(2)!.Err));

        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 80)];
        await FakeHost.UntilAsync(() => Status(1)!.State == TaskState.Running, "it runs");
        Assert.Null(Status(1)!.PortMismatch);
        Assert.Equal(["80/tcp"], Status(1)!.Listens);

        ServiceTaskStatus? Status(int task) => node.Manager.Last.GetValueOrDefault(TestNode.Id(task));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_task_whose_program_stays_on_the_former_target_gets_no_traffic(bool hasHealthCheck)
    {
        await using var node = new TestNode(listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Runtime.OnExec = (_, launch) => NodeAgentTests.Ended(launch, 0, "");
        var task = OfVersion(5, hasHealthCheck ? TestNode.Checked(1, retries: 1000) : TestNode.Assign(1));
        node.Manager.Send(complete: true, [task, OfVersion(4, TestNode.Assign(2))], ChangedTarget());
        await FakeHost.UntilAsync(() => Status(1)?.PortMismatch is not null && Status(2)?.State == TaskState.Running, "both report");
        Assert.Equal((TaskState.Starting, "listens on 80/tcp, not on 8000/tcp"), (Status(1)!.State, Status(1)!.Err));
        Assert.Equal((true, false, null), (Status(1)!.PortMismatch!.IsWrongPort, Status(1)!.AwaitsListener, Status(2)!.PortMismatch));

        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 80), new(PortProtocol.Tcp, 8000)];
        await FakeHost.UntilAsync(() => Status(1)!.State == TaskState.Running, "it runs");

        ServiceTaskStatus? Status(int number) => node.Manager.Last.GetValueOrDefault(TestNode.Id(number));
    }

    [Fact]
    public async Task A_restart_of_the_daemon_does_not_release_a_task_on_a_wrong_port()
    {
        var (task, id) = (OfVersion(5, TestNode.Assign(1)), TestNode.Id(1));
        var first = new TestNode(listenTimeout: TimeSpan.FromMilliseconds(20));
        first.Manager.Send(complete: true, [task], ChangedTarget());
        await FakeHost.UntilAsync(() => first.Manager.Last.GetValueOrDefault(id)?.PortMismatch is not null, "it is held back");
        await first.StopDaemonAsync();

        await using var second = new TestNode(first.Host, listenTimeout: TimeSpan.FromMilliseconds(20));
        second.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 80), new(PortProtocol.Tcp, 81)];
        second.Manager.Send(complete: true, [task], ChangedTarget());
        await FakeHost.UntilAsync(() => second.Manager.Last.GetValueOrDefault(id)?.PortMismatch?.Open.Count == 2, "it is compared again");
        Assert.Equal(TaskState.Starting, second.Manager.Last[id].State);
    }

    [Fact]
    public void The_targets_of_one_port_become_one_rule_in_which_each_backend_has_its_own()
    {
        var port = Assert.Single(ConvertedEndpoints.Empty.After(ChangedTarget()).ToServiceTable(epoch: 0).Ports);
        Assert.Equal(["10.0.0.21:8000", "10.0.0.22:80"], port.Backends.Select(b => $"{b.Address}:{b.TargetPort ?? port.TargetPort}"));
    }

    [Fact]
    public void The_message_about_a_range_of_closed_ports_is_short() => Assert.EndsWith(
        "15/udp, 16/udp and 4984 more",
        ReadinessPlan.WaitMessage([.. Enumerable.Range(1, 5000).Select(port => new ContainerPort(PortProtocol.Udp, port))]),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_standby_that_opens_only_some_ports_of_the_active_task_runs()
    {
        await using var node = new TestNode(listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 9090)];
        node.Manager.Send(complete: true, [TestNode.Assign(1) with { OthersListen = ["80/tcp", "9090/tcp"] }], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Null(node.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task A_closed_published_port_is_not_total_if_a_route_reaches_the_program_and_no_earlier_task_has_opened_it()
    {
        await using var node = new TestNode(listenTimeout: TimeSpan.FromMilliseconds(20));
        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 3000)];
        node.Manager.Send(complete: true, [Routed(1), Routed(2) with { OthersListen = ["80/tcp"] }], TestNode.Table(1));
        await FakeHost.UntilAsync(() => Mismatch(1) is not null && Mismatch(2) is not null, "both report the port");
        Assert.Equal(new() { Closed = ["80/tcp"], Open = ["3000/tcp"] }, Mismatch(1));
        Assert.True(Mismatch(2)!.IsTotal);

        static TaskAssignment Routed(int number) => TestNode.Assign(number) with { RoutePorts = new() { HasUnnamed = true } };

        PortMismatch? Mismatch(int number) => node.Manager.Last.GetValueOrDefault(TestNode.Id(number))?.PortMismatch;
    }

    [Fact]
    public async Task A_task_reports_a_port_that_is_published_later_until_its_program_opens_it()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Null(Mismatch());

        node.Host.Networks.LocalOnly = [new(PortProtocol.Tcp, 8000), new(PortProtocol.Tcp, 9000)];
        var table = TestNode.Table(2);
        node.Manager.Send(complete: false, [], table with { Ports = [table.Ports[0] with { TargetPort = 8000 }] });
        await FakeHost.UntilAsync(() => Mismatch() is not null, "it reports the port");
        Assert.Equal(new() { Closed = ["8000/tcp"], Open = ["80/tcp"], LocalOnly = ["8000/tcp"], IsTotal = true }, Mismatch());

        node.Host.Networks.Listened = _ => [new(PortProtocol.Tcp, 8000)];
        await FakeHost.UntilAsync(() => Mismatch() is null, "it withdraws the report");
        Assert.Equal(TaskState.Running, node.Manager.States[TestNode.Id(1)]);

        PortMismatch? Mismatch() => node.Manager.Last[TestNode.Id(1)].PortMismatch;
    }

    [Fact]
    public void Each_host_port_without_a_number_gets_one_of_those_that_the_host_chose()
    {
        var open = new PortConfig { PublishMode = "host", TargetPort = 80 };
        var numbered = open with { PublishedPort = 8080 };
        Assert.Null(HostPortPlan.Chosen([numbered], [new("tcp", null, 8080, 80)]));
        var chosen = HostPortPlan.Chosen(
            [open, numbered, open, open with { Protocol = "udp" }],
            [new("tcp", null, 8080, 80), new("udp", "0.0.0.0", 40003, 80), new("tcp", null, 40001, 80), new("tcp", null, 40002, 80)]);
        Assert.Equal([40001, 8080, 40002, 40003], chosen!.Ports.Select(p => p.PublishedPort));
    }

    private static TaskAssignment OfVersion(ulong version, TaskAssignment task) =>
        task with { Task = task.Task with { SpecVersion = new(version) } };

    /// <summary>Version 5 of the service has moved the target from 80 to 8000.</summary>
    private static EndpointTable ChangedTarget()
    {
        var table = TestNode.Table(1, "10.0.0.22");
        var former = table.Ports[0] with { UntilVersion = 5 };
        return table with { Ports = [former, table.Ports[0] with { TargetPort = 8000, SinceVersion = 5, Backends = ["10.0.0.21"] }] };
    }
}
