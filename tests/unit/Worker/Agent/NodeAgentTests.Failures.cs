using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>Each kind of work that a node's agent does fails once, with an unexpected exception.</summary>
public sealed partial class NodeAgentTests
{
    /// <summary>
    /// Networks fail one by one, and have a test of their own, as has the CPU time of a program that does not listen. Other tasks'
    /// ports are a part of a start and matter to services without a port.
    /// </summary>
    public static TheoryData<string> Work =>
    [
        .. FaultyProxy<ITaskExecutor>.FailableMethods.Except(
            [nameof(ITaskExecutor.EnsureNetworksAsync), nameof(ITaskExecutor.ReadSiblingPortsAsync),
            nameof(ITaskExecutor.WaitForStartAsync), nameof(ITaskExecutor.RunMetricAsync), nameof(ITaskExecutor.RetireAsync),
            nameof(ITaskExecutor.ReadCpuTimeAsync), nameof(ITaskExecutor.ReadLocalOnlyPortsAsync), nameof(ITaskExecutor.ProbeAsync)]),
    ];

    [Theory]
    [MemberData(nameof(Work))]
    public async Task Work_that_fails_costs_at_most_its_task_and_the_rest_is_done(string method)
    {
        await using var node = new TestNode(wrap: executor => FaultyProxy<ITaskExecutor>.Wrap(executor, method), minDrain: TimeSpan.Zero);
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, 0, "");
        var network = new Orchestrator.Shared.Model.Network { Name = "net", Id = new NetworkId("n000000000000000000000001") };
        var tasks = Enumerable.Range(1, 3).Select(i => WithHook(TestNode.Assign(i, network: network))).ToArray();
        var overlay = new OverlayTable { Address = "192.0.2.1", Port = 4789 };
        var first = new Assignments
        {
            SessionId = "s", Sequence = 1, Complete = true, Tasks = tasks, Networks = [network], Overlay = overlay,
            Endpoints = TestNode.Table(1, "10.0.0.11", "10.0.0.12", "10.0.0.13"),
            LostEndpoints = [new(new("lost"), new(network.Id, "10.0.0.20", "192.0.2.2")) { IsListed = true }],
        };
        node.Manager.Send(first);
        await FakeHost.UntilAsync(
            () => node.Manager.States.Count(s => s.Value == TaskState.Running || s.Value.IsTerminal()) == 3, "each task runs or failed");

        var failed = node.Manager.Last.Values.Where(s => s.State.IsTerminal()).ToList();
        string[] tasksFailures = [nameof(ITaskExecutor.PrepareAsync), nameof(ITaskExecutor.StartAsync), nameof(ITaskExecutor.RunHookAsync),
            nameof(ITaskExecutor.WatchHealthAsync)];
        Assert.Equal(tasksFailures.Contains(method) ? 1 : 0, failed.Count);
        Assert.All(failed, status => Assert.Contains(FaultyProxy<ITaskExecutor>.Reason, status.Err, StringComparison.Ordinal));

        node.Manager.Send(
            first with
            {
                Sequence = 2, Tasks = [.. tasks.Select(t => t with { Task = t.Task with { DesiredState = TaskState.Shutdown } })],
                Endpoints = TestNode.Table(2),
            });
        await FakeHost.UntilAsync(() => node.Manager.States.Values.All(s => s.IsTerminal()), "all ended");
        node.Manager.Send(new Assignments { SessionId = "s", Sequence = 3, Complete = true, Networks = [] });
        await FakeHost.UntilAsync(() => node.Host.Containers.Snapshots().Count == 0, "their containers are gone");
        node.Manager.Send(new Assignments { SessionId = "s", Sequence = 4 });
        await FakeHost.UntilAsync(() => !node.Host.Networks.Networks.ContainsKey(network.Id.Value), "their network is gone");
        if (failed.Count == 0 && method != nameof(ITaskExecutor.ReadClientsAsync)) // that is asked while time is left
            Assert.Contains(node.Log.Lines, l => l.Contains(FaultyProxy<ITaskExecutor>.Reason, StringComparison.Ordinal));
        Assert.Equal(1, node.Manager.Sessions);
    }

    [Fact]
    public async Task Ports_and_names_are_applied_in_the_end_though_no_other_message_comes()
    {
        await using var node = new TestNode(
            wrap: executor => FaultyProxy<ITaskExecutor>.Wrap(executor, nameof(ITaskExecutor.ApplyEndpointsAsync), times: 4));
        node.Manager.Period = TimeSpan.FromHours(1); // no heartbeats but those that are due by themselves
        var overlay = new OverlayTable { Address = "192.0.2.1", Port = 4789, Peers = ["192.0.2.2"] };
        node.Manager.Send(
            new Assignments
            {
                SessionId = "s", Sequence = 1, Complete = true, Endpoints = TestNode.Table(7, "10.0.0.11"), Overlay = overlay,
            });
        await FakeHost.UntilAsync(() => node.Host.Networks.Tables.Any(t => t.Version == 7), "the table is applied");
        await FakeHost.UntilAsync(() => node.Manager.Endpoints == 1, "other nodes' tasks need not wait for it");
        Assert.Equal(1, node.Manager.Sessions);
    }

    [Fact]
    public async Task A_network_that_cannot_be_made_fails_its_tasks_with_the_reason_and_is_made_for_a_later_one()
    {
        await using var node = new TestNode();
        node.Host.Networks.Refused = "odd";
        var odd = new Orchestrator.Shared.Model.Network { Name = "odd", Id = new NetworkId("n000000000000000000000001") };
        var good = new Orchestrator.Shared.Model.Network { Name = "good", Id = new NetworkId("n000000000000000000000002") };
        node.Manager.Send(complete: true, [TestNode.Assign(1, network: odd), TestNode.Assign(2, network: good)], networks: [odd, good]);
        await FakeHost.UntilAsync(
            () => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the one on the good network runs");
        await FakeHost.UntilAsync(
            () => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Rejected, "the other is refused");
        Assert.Equal("network odd cannot be created on this node: the kernel refuses odd", node.Manager.Last[TestNode.Id(1)].Err);
        node.Host.Networks.Refused = null;
        node.Manager.Send(complete: false, [TestNode.Assign(3, network: odd)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(3)) == TaskState.Running, "the next one runs");
    }

    [Fact]
    public async Task A_task_that_makes_no_sense_is_refused_and_the_others_run()
    {
        await using var node = new TestNode();
        var odd = TestNode.Assign(1);
        odd = odd with { Task = odd.Task with { NetworksAttachments = [odd.Task.NetworksAttachments[0] with { Addresses = [null!] }] } };
        node.Manager.Send(complete: true, [odd, TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the second runs");
        await FakeHost.UntilAsync(
            () => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Rejected, "the first is refused");
        Assert.StartsWith("this node cannot accept the task: ", node.Manager.Last[TestNode.Id(1)].Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_report_that_the_manager_refuses_holds_no_other_back()
    {
        await using var node = new TestNode();
        node.Manager.Refuses = TestNode.Id(1);
        node.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2), TestNode.Assign(3)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 2, "the others are told");
        node.Manager.Refuses = null;
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 3, "it is told in the end");
    }

    [Fact]
    public async Task A_task_s_record_that_a_crash_cut_off_is_moved_away_and_the_others_are_taken_over()
    {
        var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 2, "both run");
        await node.StopDaemonAsync();
        var record = Path.Combine(node.Host.Root, "agent", $"{TestNode.Id(1)}.json");
        File.WriteAllText(record, File.ReadAllText(record)[..40]);

        await using var again = new TestNode(node.Host);
        await FakeHost.UntilAsync(() => again.Log.Lines.Contains("Took over 1 tasks from the previous daemon"), "the other is taken over");
        Assert.True(File.Exists(Path.Combine(node.Host.Root, "agent", "unreadable", $"{TestNode.Id(1)}.json")));
        again.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => again.Manager.States.Count(s => s.Value == TaskState.Running) == 2, "both are there again");
    }

    [Fact]
    public async Task A_task_that_takes_long_to_stop_holds_up_no_other()
    {
        await using var node = new TestNode();
        node.Host.Runtime.Ignored.Add(15);
        var slow = TestNode.Assign(1);
        slow = slow with
        {
            Task = slow.Task with
            {
                Spec = new TaskSpec { ContainerSpec = slow.Task.Spec.ContainerSpec! with { StopGracePeriod = TimeSpan.FromDays(1) } },
            },
        };
        node.Manager.Send(complete: true, [slow]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        for (var i = 0; i < 200; i++)
            node.Manager.Send(complete: false, [slow with { Task = slow.Task with { DesiredState = TaskState.Shutdown } }]);
        node.Manager.Send(complete: false, [TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the other runs");
        node.Host.Runtime.Exit(node.ContainerOf(1), 0);
        await FakeHost.UntilAsync(() => node.Manager.States[TestNode.Id(1)].IsTerminal(), "it ended");
    }

    private static TaskAssignment WithHook(TaskAssignment task) => task with
    {
        Task = task.Task with
        {
            Spec = new TaskSpec { ContainerSpec = task.Task.Spec.ContainerSpec! with { Hooks = new() { PostStart = [First] } } },
        },
    };
}
