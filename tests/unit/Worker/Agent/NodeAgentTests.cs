using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed partial class NodeAgentTests
{
    [Fact]
    public async Task Thirty_tasks_run_and_are_reported_in_order()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [.. Enumerable.Range(1, 30).Select(i => TestNode.Assign(i))]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 30, "all run");
        Assert.All(node.Manager.History, history => Assert.Equal(history.Value.Order(), history.Value));
        Assert.Equal(30, node.Host.Runtime.Requests.Count);
    }

    [Fact]
    public async Task A_task_that_ends_is_reported_with_its_reason()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 2, "both run");
        node.Host.Runtime.Exit(node.ContainerOf(1), 137, oom: true);
        node.Host.Runtime.Exit(node.ContainerOf(2), 0);
        await FakeHost.UntilAsync(() => node.Manager.States.Values.All(s => s.IsTerminal()), "both ended");
        var killed = node.Manager.Last[TestNode.Id(1)]; // it has no limit
        Assert.Equal(
            ("task: non-zero exit (137): killed because its node ran out of memory", "TaskNodeOutOfMemory"), (killed.Err, killed.Cause));
        Assert.Equal(TaskState.Complete, node.Manager.States[TestNode.Id(2)]);
    }

    [Fact]
    public async Task A_missing_image_that_the_registry_does_not_give_rejects_the_task_with_its_words()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1, image: "missing:1")]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Rejected, "it is rejected");
        Assert.Equal("No such image: missing:1 (the registry has none)", node.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task A_missing_image_is_asked_for_with_the_credentials_of_its_service()
    {
        await using var node = new TestNode();
        var ann = new RegistryAuth { Username = "ann", Password = "x" };
        node.Manager.Logins = [new() { Id = "1", ServiceId = new ServiceId("another"), Credentials = new() },
            new() { Id = "2", ServiceId = new ServiceId("svc"), Credentials = ann }];
        node.Manager.Send(complete: true, [TestNode.Assign(1, image: "missing:1"), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(
            () => node.Manager.States.Count(s => s.Value is TaskState.Rejected or TaskState.Running) == 2, "both are settled");
        Assert.Equal(ann, Assert.Single(node.Shown));
    }

    [Theory]
    [InlineData("missing-b.example/app:1", "bob")]
    [InlineData("missing-a.example:5000/app:1", null)]
    [InlineData("missing:1", null)]
    public async Task A_registry_gets_only_its_own_login_of_the_service(string image, string? user)
    {
        await using var node = new TestNode();
        node.Manager.Logins =
        [
            new() { Id = "1", ServiceId = new("svc"), Credentials = new() { Username = "ann", ServerAddress = "missing-a.example" } },
            new() { Id = "2", ServiceId = new("svc"), Credentials = new() { Username = "bob", ServerAddress = "missing-b.example" } },
        ];
        node.Manager.Send(complete: true, [TestNode.Assign(1, image: image)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Any(s => s.Value is TaskState.Rejected), "the task is rejected");
        Assert.Equal(user, Assert.Single(node.Shown).Username);
    }

    [Fact]
    public async Task A_task_can_be_stopped_while_its_image_is_downloaded()
    {
        await using var node = new TestNode();
        node.RegistryGate = new TaskCompletionSource().Task;
        node.Manager.Send(complete: true, [TestNode.Assign(1, image: "missing:1")]);
        await FakeHost.UntilAsync(() => !node.Shown.IsEmpty, "the registry is asked");
        node.Manager.Send(complete: false, [TestNode.Assign(1, TaskState.Shutdown, "missing:1")]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
    }

    [Fact]
    public async Task A_task_claims_its_image_and_volumes_for_as_long_as_it_waits_for_its_container()
    {
        await using var node = new TestNode();
        var registry = new TaskCompletionSource();
        node.RegistryGate = registry.Task;
        var task = TestNode.Assign(1).Task;
        var container = new ContainerSpec
        {
            Image = "missing:1", Mounts = [new() { Type = "volume", Source = "data-{{.Task.Slot}}", Target = "/data" }],
        };
        node.Manager.Send(complete: true, [new() { Task = task with { Spec = new() { ContainerSpec = container } } }]);
        await FakeHost.UntilAsync(() => !node.Shown.IsEmpty, "the registry is asked");
        var claims = node.Host.Containers.Claims;
        Assert.Equal(("missing:1", true), (Assert.Single(claims.Images), claims.HasVolume("data-1")));
        registry.SetResult();
        await FakeHost.UntilAsync(() => !claims.Images.Any(), "the rejected task claims nothing");
    }

    [Fact]
    public async Task The_container_of_a_task_that_holds_volumes_is_claimed_until_the_task_is_forgotten()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1));
        node.Manager.Send(complete: false, [TestNode.Assign(1, TaskState.Shutdown) with { HoldsVolumes = true }]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it has ended");
        Assert.True(node.Host.Containers.Claims.HasContainer(TestNode.Id(1)));
        node.Manager.Send(complete: true, []);
        await FakeHost.UntilAsync(() => !node.Host.Containers.Claims.HasContainer(TestNode.Id(1)), "the claim ends");
    }

    [Fact]
    public async Task Endpoints_are_applied_before_a_task_is_stopped()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1, "10.0.0.11"));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        var tablesAtStop = -1;
        node.Host.Runtime.OnSignal = () => tablesAtStop = node.Host.Networks.Tables.Count;
        node.Manager.Send(complete: false, [TestNode.Assign(1, TaskState.Shutdown)], TestNode.Table(2));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
        Assert.Equal(2, tablesAtStop);
        Assert.Empty(node.Host.Networks.Tables.Last().Ports.Single().Backends);
    }

    [Fact]
    public async Task New_endpoints_in_force_are_said_at_once_where_other_nodes_wait_for_that()
    {
        await using var node = new TestNode();
        node.Manager.Period = TimeSpan.FromHours(1); // no heartbeats but those that are due by themselves
        var overlay = new OverlayTable { Address = "192.0.2.1", Port = 4789, Peers = ["192.0.2.2"] };
        node.Manager.Send(
            new Assignments
            {
                SessionId = "s", Sequence = 1, Complete = true, Endpoints = TestNode.Table(1, "10.0.0.11"), Overlay = overlay,
            });
        await FakeHost.UntilAsync(() => node.Manager.Endpoints == 1, "the first table is confirmed");
        node.Manager.Send(new Assignments { SessionId = "s", Sequence = 2 });
        node.Manager.Send(new Assignments { SessionId = "s", Sequence = 3, Endpoints = TestNode.Table(2) });
        await FakeHost.UntilAsync(() => node.Manager.Endpoints == 3, "the second table is confirmed");
        Assert.Equal(2, node.Host.Networks.Tables.Count);
    }

    [Fact]
    public async Task A_task_removed_by_an_earlier_table_may_finish_the_requests_it_accepted()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)], TestNode.Table(1, "10.0.0.11"));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        node.Manager.Send(complete: false, [], TestNode.Table(2));
        await FakeHost.UntilAsync(() => node.Host.Networks.Tables.Count == 2, "nobody is led to it");
        var polls = 0;
        node.Host.Networks.Clients = () =>
        {
            Interlocked.Increment(ref polls);
            return ClientActivity.Waiting;
        };
        node.Manager.Send(complete: false, [TestNode.Assign(1, TaskState.Shutdown)]);
        await FakeHost.UntilAsync(() => Volatile.Read(ref polls) > 2, "it is looked at");
        Assert.Empty(node.Host.Runtime.Signals);
        node.Host.Networks.Clients = () => ClientActivity.None;
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
    }

    [Fact]
    public async Task A_removed_task_leaves_no_container_and_its_network_goes_with_the_last()
    {
        await using var node = new TestNode();
        var network = new Orchestrator.Shared.Model.Network { Name = "net", Id = new NetworkId("n000000000000000000000001") };
        node.Manager.Send(complete: true, [TestNode.Assign(1, network: network)], networks: [network]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Equal(network.Id.Value, node.Host.Networks.Attached.Values.Single().Endpoints.Single().NetworkId);
        node.Manager.Send(complete: false, [], removed: [TestNode.Id(1)], networks: []);
        await FakeHost.UntilAsync(() => node.Host.Containers.Snapshots().Count == 0, "its container is gone");
        await FakeHost.UntilAsync(() => !node.Host.Networks.Networks.ContainsKey(network.Id.Value), "its network is gone");
    }

    [Fact]
    public async Task A_broken_session_is_reopened_and_what_runs_runs_on()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        var container = node.ContainerOf(1);
        node.Manager.Break();
        node.Host.Runtime.Exit(container, 9);
        node.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the second runs");
        await FakeHost.UntilAsync(() =>
            node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "the manager knows the exit");
        Assert.True(node.Manager.Sessions >= 2);
    }

    [Fact]
    public async Task Reports_are_repeated_until_they_are_acknowledged()
    {
        await using var node = new TestNode();
        node.Manager.FailReports = 3;
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await FakeHost.UntilAsync(
            () => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it is told in the end");
        Assert.Equal(0, node.Manager.FailReports);
    }

    [Fact]
    public async Task A_task_whose_container_is_gone_already_is_still_reported_as_shut_down()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        node.Manager.FailReports = int.MaxValue;
        node.Manager.Send(complete: false, [TestNode.Assign(1, TaskState.Remove)]);
        await FakeHost.UntilAsync(() => node.Host.Containers.Snapshots().Count == 0, "its container is gone");
        node.Manager.FailReports = 0;
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown,
            "the manager learns that it may forget the task");
    }

    [Fact]
    public async Task A_new_daemon_goes_on_with_the_same_containers_and_reports_exits_meanwhile()
    {
        var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.Count(s => s.Value == TaskState.Running) == 2, "both run");
        var stays = node.ContainerOf(1);
        var ends = node.ContainerOf(2);
        await node.StopDaemonAsync();
        node.Host.Runtime.Exit(ends, 5);

        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [TestNode.Assign(1), TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() =>
            again.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Failed, "the manager knows the exit");
        Assert.Equal("task: non-zero exit (5)", again.Manager.Last[TestNode.Id(2)].Err);
        Assert.Equal(stays, again.ContainerOf(1));
        Assert.True(again.Host.Containers.IsRunning(stays));
    }

    [Fact]
    public async Task A_checked_task_stays_starting_until_it_is_healthy_and_says_what_the_probe_printed()
    {
        await using var node = new TestNode();
        var code = 1;
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, Volatile.Read(ref code), "not yet\n");
        node.Manager.Send(complete: true, [TestNode.Checked(1, retries: 1_000_000)]);
        await FakeHost.UntilAsync(
            () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Err == "health check: not yet", "it complains");
        Assert.Equal(TaskState.Starting, node.Manager.States[TestNode.Id(1)]);
        Assert.NotNull(node.Manager.Last[TestNode.Id(1)].ContainerStatus);
        Volatile.Write(ref code, 0);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        Assert.Null(node.Manager.Last[TestNode.Id(1)].Err);
    }

    [Fact]
    public async Task A_task_that_never_becomes_healthy_fails_with_what_the_probe_printed()
    {
        await using var node = new TestNode();
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, 1, "connection refused\n");
        node.Manager.Send(complete: true, [TestNode.Checked(1, retries: 2)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "it fails");
        Assert.Equal(
            "unhealthy container: connection refused (if it starts slowly, raise start_period)", node.Manager.Last[TestNode.Id(1)].Err);
        Assert.False(node.Host.Containers.IsRunning(node.ContainerOf(1)));
    }

    [Fact]
    public async Task A_task_that_may_start_slowly_is_killed_only_after_it_was_healthy()
    {
        await using var node = new TestNode();
        var code = 1;
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, Volatile.Read(ref code), "migrating\n");
        var labels = new Dictionary<string, string> { ["orch.compose"] = "keys,slow-start" };
        node.Manager.Send(complete: true, [TestNode.Checked(1, retries: 2) with { ServiceLabels = labels }]);
        await FakeHost.UntilAsync(() => node.Manager.Last.GetValueOrDefault(TestNode.Id(1))?.Cause == "TaskNeverHealthy", "it says so");
        Assert.Contains("start_period", node.Manager.Last[TestNode.Id(1)].Err, StringComparison.Ordinal);
        Volatile.Write(ref code, 0);
        await FakeHost.UntilAsync(() => node.Manager.States[TestNode.Id(1)] == TaskState.Running, "it runs");
        Volatile.Write(ref code, 1);
        await FakeHost.UntilAsync(() => node.Manager.States[TestNode.Id(1)] == TaskState.Failed, "it fails");
    }

    [Fact]
    public async Task An_unhealthy_task_is_stopped_when_no_port_leads_to_it_any_more()
    {
        await using var node = new TestNode();
        var code = 0;
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, Volatile.Read(ref code), "broken\n");
        node.Manager.Send(complete: true, [TestNode.Checked(1, retries: 1)], TestNode.Table(1, "10.0.0.11"));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Running, "it runs");
        var tablesAtStop = -1;
        node.Host.Runtime.OnSignal = () => tablesAtStop = node.Host.Networks.Tables.Count;
        Volatile.Write(ref code, 1);
        await FakeHost.UntilAsync(() => node.Manager.Last[TestNode.Id(1)].Err == "unhealthy container: broken", "it says so");
        node.Manager.Send(complete: false, [], TestNode.Table(2));
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "it fails");
        Assert.Equal(2, tablesAtStop);
    }

    [Fact]
    public async Task A_task_that_is_not_healthy_yet_can_be_stopped()
    {
        await using var node = new TestNode();
        node.Host.Runtime.OnExec = (_, launch) => Ended(launch, 1, "no\n");
        node.Manager.Send(complete: true, [TestNode.Checked(1, retries: 1_000_000)]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Starting, "it starts");
        node.Manager.Send(
            complete: false,
            [TestNode.Checked(1, retries: 1_000_000) is var checkedTask
                ? checkedTask with { Task = checkedTask.Task with { DesiredState = TaskState.Shutdown } }
                : null!]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Shutdown, "it is shut down");
    }

    internal static FakeExec Ended(ExecLaunch launch, int code, string printed)
    {
        var exec = new FakeExec(launch);
        exec.Program.Output.Writer.AsStream().Write(System.Text.Encoding.UTF8.GetBytes(printed));
        exec.End(code);
        return exec;
    }

    [Fact]
    public async Task A_task_waits_for_its_secrets_after_a_daemons_restart_and_no_file_ever_holds_them()
    {
        var assignment = TestNode.Assign(1, TaskState.Ready);
        assignment = assignment with
        {
            Task = assignment.Task with
            {
                Spec = new TaskSpec
                {
                    ContainerSpec = new ContainerSpec
                    {
                        Image = "app:1", Secrets = [new() { SecretId = "x", SecretName = "token", File = new() { Name = "token" } }],
                    },
                },
            },
        };
        var node = new TestNode();
        node.Manager.Send(
            new Assignments
            {
                SessionId = "s", Sequence = 1, Complete = true, Tasks = [assignment],
                Secrets = [new() { Id = "x", Name = "token", Data = "hunter2"u8.ToArray() }],
            });
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Ready, "it is ready");
        Assert.Equal(["/run/secrets/token"], node.Host.Containers.Snapshots().Single().Container.MemoryFiles!);
        await node.StopDaemonAsync();
        Assert.All(
            Directory.EnumerateFiles(node.Host.Root, "*", SearchOption.AllDirectories).Select(File.ReadAllText),
            text => Assert.False(
                text.Contains("hunter2", StringComparison.Ordinal) || text.Contains("aHVudGVyMg", StringComparison.Ordinal)));

        await using var again = new TestNode(node.Host);
        await FakeHost.UntilAsync(() => again.Host.Containers.Snapshots().Count == 1, "the container is taken over");
        var refused = await Assert.ThrowsAsync<Orchestrator.Worker.Engine.Containers.ContainerStartException>(
            () => again.Host.Containers.StartAsync(again.ContainerOf(1), default));
        Assert.Contains("its secrets and configs (/run/secrets/token) are not available yet", refused.Message, StringComparison.Ordinal);
        again.Manager.Send(
            new Assignments
            {
                SessionId = "s", Sequence = 1, Complete = true,
                Tasks = [assignment with { Task = assignment.Task with { DesiredState = TaskState.Running } }],
            });
        await FakeHost.UntilAsync(
            () => again.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Failed, "a secret that is gone fails it");
        Assert.StartsWith("secret token not found", again.Manager.Last[TestNode.Id(1)].Err, StringComparison.Ordinal);
    }
}
