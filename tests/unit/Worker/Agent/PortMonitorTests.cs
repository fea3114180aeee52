using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Worker.Containers;
using Orchestrator.Worker.Agent.Execution;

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
}
