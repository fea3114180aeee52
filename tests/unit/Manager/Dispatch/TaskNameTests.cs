using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>The names and backends that node 3 gets for the tasks of "db", which run on the nodes 1 and 2.</summary>
public sealed class TaskNameTests
{
    private static readonly ServiceTaskStatus Unhealthy = new() { State = TaskState.Starting, Err = "health check: no quorum" };
    private static readonly ServiceTaskStatus NotListening = new() { State = TaskState.Starting, AwaitsListener = true };
    private static readonly ServiceTaskStatus Running = new() { State = TaskState.Running };

    private readonly Scene scene = new(nodes: 3);
    private readonly DispatchScene dispatch;
    private ServiceId db;

    public TaskNameTests()
    {
        foreach (var node in Enumerable.Range(1, 3))
            DispatchScene.Register(scene, node);
        scene.Network("back");
        scene.Create(Spec("client", 1, null, "node.id==node-3"));
        dispatch = new(scene);
    }

    private List<ServiceTask> Tasks => [.. scene.Tasks.Where(t => t.ServiceId == db)];

    private EndpointTable Table
    {
        get
        {
            dispatch.Synchronize();
            return dispatch[3].Endpoints;
        }
    }

    private string VirtualAddress => PlacedTask.Plain(scene.State.Services[db].Endpoint.VirtualIps[0].Addr!);

    private IReadOnlyList<string> Backends => Table.VirtualAddresses.Single(v => v.Address == VirtualAddress).Backends;

    private IReadOnlyList<string> Published => Table.Ports.Single().Backends;

    [Theory]
    [InlineData("member-{{.Task.Slot}}", "member-1")]
    [InlineData("{{ .Service.Name }}.{{.Node.Hostname}}", "db.host-1")]
    [InlineData("{{index .Service.Labels \"zone\"}}-db", "north-db")]
    [InlineData("{{if eq .Task.Slot \"1\"}}primary{{else}}replica{{end}}", "primary")]
    public void A_hostname_resolves_on_other_nodes_from_the_start_whatever_the_health(string template, string hostname)
    {
        Create(1, template);
        Assert.Equal(Addresses(0), Resolve(hostname));
        Report(0, Unhealthy);
        Assert.Equal(Addresses(0), Resolve(hostname));
        Assert.Empty(Backends.Concat(Published).Concat(Resolve("tasks.db")!));
        Report(0, Running);
        Assert.Equal(Addresses(0), Resolve(hostname));
    }

    [Fact]
    public void A_task_that_is_no_longer_ready_loses_its_traffic_and_keeps_its_hostname_also_under_a_new_leader()
    {
        Create(2, "member-{{.Task.Slot}}");
        scene.Obey();
        Report(0, Running with { NotReady = true, Err = "not ready: no quorum" });
        Assert.Equal([Addresses(1), Addresses(1), Addresses(1)], [Backends, Published, Resolve("tasks.db")!]);
        Assert.Equal(Addresses(0), Resolve("member-1"));
        var underNewLeader = new DispatchScene(scene)[3].Next()!.Endpoints!;
        Assert.Equal(Addresses(1), underNewLeader.Ports.Single().Backends);
        Assert.Equal(Addresses(0), underNewLeader.Names.Single(n => n.Name == "member-1").Addresses);
        Report(1, Running with { NotReady = true, Err = "not ready: no quorum" });
        Assert.Empty(Backends.Concat(Published));
        Report(0, Running);
        Assert.Equal([Addresses(0), Addresses(0)], [Backends, Published]);
    }

    [Fact]
    public void A_paused_task_gets_traffic_only_while_no_other_one_serves()
    {
        var paused = Running with { NotReady = true, IsPaused = true, Err = "not ready: its container is paused" };
        Create(2);
        scene.Obey();
        scene.Report(Tasks[0], paused, ApplyRules.Newest);
        Assert.Equal([Addresses(1), Addresses(1)], [Backends, Published]);
        Report(1, Running with { NotReady = true, Err = "not ready: no quorum" });
        Assert.Equal([Addresses(0), Addresses(0)], [Backends, Published]);
    }

    [Fact]
    public void A_task_without_a_hostname_has_the_beginning_of_its_container_s_id()
    {
        Create(1);
        Report(0, Unhealthy with { ContainerStatus = new() { ContainerId = "0123456789abcdef" } });
        Assert.Equal(Addresses(0), Resolve("0123456789ab"));
    }

    [Fact]
    public void A_shared_hostname_leads_to_the_task_that_serves()
    {
        Create(2, "primary");
        Assert.Equal(Addresses(0, 1), Resolve("primary"));
        Report(1, Running);
        Assert.Equal(Addresses(1), Resolve("primary"));
    }

    [Fact]
    public void A_task_that_is_only_prepared_has_no_name()
    {
        Create(1, "primary");
        Report(0, new() { State = TaskState.Failed });
        scene.Settle();
        Assert.Contains(Tasks, task => task.DesiredState == TaskState.Ready);
        Assert.Null(Resolve("primary"));
    }

    [Fact]
    public void A_hostname_that_is_the_service_s_name_keeps_the_virtual_address_and_reaches_an_unhealthy_task()
    {
        Create(2, "DB");
        Report(0, Unhealthy);
        Assert.Equal([VirtualAddress], Resolve("db"));
        Assert.Equal(Addresses(0), Backends);
        Assert.Empty(Published);
        Report(1, Running);
        Assert.Equal(Addresses(1), Backends);
    }

    [Fact]
    public void A_task_that_does_not_listen_yet_has_its_names_and_gets_traffic_only_while_no_other_serves()
    {
        Create(2);
        Report(0, NotListening);
        Assert.Equal(Addresses(0), Resolve("tasks.db"));
        Assert.Equal(Addresses(0, 1), Resolve("tasks.starting.db"));
        Assert.Equal([Addresses(0), Addresses(0)], [Backends, Published]);
        Report(1, Running);
        Assert.Equal(Addresses(0, 1), Resolve("tasks.db"));
        Assert.Equal([Addresses(1), Addresses(1)], [Backends, Published]);
    }

    [Fact]
    public void The_starting_tasks_of_a_large_service_are_no_backends()
    {
        Create(ServiceBackends.MaxTasksForStartingBackends + 1);
        Report(0, NotListening);
        Assert.Empty(Backends.Concat(Published));
    }

    [Fact]
    public void The_last_backends_stay_while_their_node_is_silent_until_a_replacement_serves()
    {
        Create(1);
        Report(0, Running);
        FallSilent(Tasks[0].NodeId);
        Assert.Equal([Addresses(0), Addresses(0), Addresses(0)], [Backends, Published, Resolve("tasks.db")!]);
        scene.Advance(31);
        scene.Settle();
        Report(1, NotListening);
        Assert.Equal([Addresses(0), Addresses(0)], [Backends, Published]);
        Report(1, Running);
        Assert.Equal([Addresses(1), Addresses(1), Addresses(1)], [Backends, Published, Resolve("tasks.db")!]);
    }

    [Fact]
    public void The_task_of_a_silent_node_is_no_backend_while_another_one_serves()
    {
        Create(2);
        scene.Obey();
        FallSilent(Tasks[0].NodeId);
        Assert.Equal([Addresses(1), Addresses(1)], [Backends, Published]);
        FallSilent(Tasks[1].NodeId);
        Assert.Equal([Addresses(0, 1), Addresses(0, 1)], [Backends, Published]);
    }

    [Fact]
    public void The_task_of_a_node_that_has_left_is_no_backend()
    {
        Create(1);
        Report(0, Running);
        scene.Do(new SetNodeState(Tasks[0].NodeId, NodeState.Down, "left") { At = scene.Now, Rules = 8 });
        Assert.Empty(Backends.Concat(Published));
    }

    private static ServiceSpec Spec(string name, ulong replicas, string? hostname, string constraint) => Scene.Spec(name, replicas) with
    {
        Labels = new Dictionary<string, string> { ["zone"] = "north" },
        TaskTemplate = new()
        {
            ContainerSpec = new() { Image = "web:1", Hostname = hostname }, Networks = [new() { Target = "back" }],
            Placement = new() { Constraints = [constraint] },
        },
    };

    private void Create(ulong replicas, string? hostname = null)
    {
        var port = new PortConfig { TargetPort = 80, PublishedPort = 80 };
        db = scene.Create(Scene.Publishing(Spec("db", replicas, hostname, "node.id!=node-3"), port));
        scene.Settle();
    }

    private void Report(int task, ServiceTaskStatus status) => scene.Report(Tasks[task], status, rules: 8);

    private void FallSilent(NodeId node) =>
        scene.Do(new SetNodeState(node, NodeState.Down, "silent", scene.Now) { At = scene.Now, Rules = 8 });

    private IReadOnlyList<string>? Resolve(string name) => Table.Names.SingleOrDefault(n => n.Name == name)?.Addresses;

    private List<string> Addresses(params int[] tasks) =>
        [.. tasks.Select(task => PlacedTask.Plain(Tasks[task].NetworksAttachments[0].Addresses[0])).Order(StringComparer.Ordinal)];
}
