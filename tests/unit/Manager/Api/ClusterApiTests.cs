using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class ClusterApiTests : ShopScene
{
    [Theory]
    [InlineData("GET", "/swarm")]
    [InlineData("GET", "/nodes")]
    [InlineData("GET", "/services")]
    [InlineData("GET", "/services/x")]
    [InlineData("POST", "/services/create")]
    [InlineData("GET", "/tasks")]
    [InlineData("GET", "/secrets")]
    [InlineData("GET", "/configs/x")]
    [InlineData("GET", "/orch/stacks")]
    [InlineData("PUT", "/orch/stacks/x")]
    public async Task A_node_that_is_no_manager_says_what_to_do(string method, string path)
    {
        var call = await new FakeNode { IsManager = false }.SendAsync(method, path, "{}");
        Assert.Equal(503, call.Status);
        Assert.Contains("orch swarm init", call.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/nodes")]
    [InlineData("/nodes/m")]
    public async Task A_managers_number_in_the_consensus_is_never_shown(string path)
    {
        var node = new Node { Id = new("m"), Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = "a:1", Member = 7 } };
        var fake = new FakeNode
        {
            Current = ClusterState.Empty with { Swarm = new() { Id = "swarm" }, Nodes = ClusterState.Empty.Nodes.SetItem(node.Id, node) },
        };
        var call = await fake.SendAsync("GET", path);
        Assert.Contains("a:1", call.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Member", call.Text, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(RefusalKind.Invalid, 400)]
    [InlineData(RefusalKind.NotFound, 404)]
    [InlineData(RefusalKind.Conflict, 409)]
    [InlineData(RefusalKind.OutOfSequence, 500)]
    internal async Task A_refusal_becomes_its_status_with_every_problem(RefusalKind kind, int status)
    {
        var node = Node();
        node.NextOutcome = new Outcome(9, new Refusal(kind, [new Problem("Name", "taken"), new Problem("", "full")]));
        var call = await node.SendAsync("POST", "/services/create", """{"Name":"x"}""");
        Assert.Equal(status, call.Status);
        Assert.Equal("Name: taken; full", call.Json.GetProperty("message").GetString());
        Assert.Equal(2, call.Json.GetProperty("Problems").GetArrayLength());
    }

    [Theory]
    [InlineData("", "agt333 dbb222 web111")]
    [InlineData("""{"name":["shop_"]}""", "dbb222 web111")]
    [InlineData("""{"id":["we"]}""", "web111")]
    [InlineData("""{"label":["com.docker.stack.namespace=shop"],"name":["shop_d"]}""", "dbb222")]
    [InlineData("""{"mode":["global"]}""", "agt333")]
    public async Task Services_are_filtered(string filters, string ids)
    {
        var call = await Node().SendAsync("GET", $"/services?filters={Uri.EscapeDataString(filters)}");
        Assert.Equal(ids, string.Join(' ', call.Json.EnumerateArray().Select(s => s.GetProperty("ID").GetString())));
    }

    [Fact]
    public async Task Status_counts_are_joined_in_when_asked_for()
    {
        var status = (await Node().SendAsync("GET", "/services?status=true")).Json.EnumerateArray()
            .Single(s => s.GetProperty("ID").GetString() == "web111").GetProperty("ServiceStatus");
        Assert.Equal((2, 3), (status.GetProperty("RunningTasks").GetInt32(), status.GetProperty("DesiredTasks").GetInt32()));
        Assert.DoesNotContain("ServiceStatus", (await Node().SendAsync("GET", "/services")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Defaults_are_shown_only_when_asked_for()
    {
        Assert.DoesNotContain(
            "RestartPolicy", (await Node().SendAsync("GET", "/services/agent?insertDefaults=false")).Text, StringComparison.Ordinal);
        var spec = (await Node().SendAsync("GET", "/services/agent?insertDefaults=true")).Json.GetProperty("Spec");
        Assert.Equal("any", spec.GetProperty("TaskTemplate").GetProperty("RestartPolicy").GetProperty("Condition").GetString());
        Assert.Equal(5_000_000_000, spec.GetProperty("TaskTemplate").GetProperty("RestartPolicy").GetProperty("Delay").GetInt64());
        Assert.Equal("vip", spec.GetProperty("EndpointSpec").GetProperty("Mode").GetString());
    }

    [Fact]
    public async Task A_service_that_is_being_removed_is_gone()
    {
        var node = new FakeNode { Current = Cluster.State([Web with { PendingDelete = true }]) };
        Assert.Equal(404, (await node.SendAsync("GET", "/services/shop_web")).Status);
        Assert.Empty((await node.SendAsync("GET", "/services")).Json.EnumerateArray());
        Assert.Empty((await node.SendAsync("GET", "/orch/stacks")).Json.EnumerateArray());
    }

    [Fact]
    public async Task An_update_names_id_version_and_rollback()
    {
        var node = Node();
        Assert.Equal(
            200, (await node.SendAsync("POST", "/services/shop_web/update?version=5&rollback=previous", """{"Name":"shop_web"}""")).Status);
        var update = Assert.IsType<UpdateService>(Assert.Single(node.Proposed));
        Assert.Equal((Web.Id, 5UL, true), (update.Id, update.Version, update.Rollback));
        Assert.Equal(400, (await node.SendAsync("POST", "/services/shop_web/update", """{"Name":"shop_web"}""")).Status);
        Assert.Equal(400, (await node.SendAsync("POST", "/services/shop_web/update?version=5&rollback=next", "{}")).Status);
    }

    [Fact]
    public async Task A_service_without_a_name_gets_one()
    {
        var node = new FakeNode();
        Assert.Equal(
            201, (await node.SendAsync("POST", "/services/create", """{"TaskTemplate":{"ContainerSpec":{"Image":"hello"}}}""")).Status);
        Assert.Matches("^[a-z]+_[a-z]+$", Assert.IsType<CreateService>(Assert.Single(node.Proposed)).Spec.Name);
    }

    [Fact]
    public async Task A_spec_that_asks_for_something_unknown_is_refused_with_its_path()
    {
        var node = Node();
        var call = await node.SendAsync("POST", "/services/create", """{"Name":"x","TaskTemplate":{"PluginSpec":{"Name":"p"}}}""");
        Assert.Equal(400, call.Status);
        Assert.Contains("TaskTemplate.PluginSpec", call.Text, StringComparison.Ordinal);
        Assert.Empty(node.Proposed);
    }

    [Theory]
    [InlineData("""{"service":["shop_web"]}""", "t1 t2 t3")]
    [InlineData("""{"service":["shop_web"],"desired-state":["running"]}""", "t1 t3")]
    [InlineData("""{"desired-state":["shutdown"]}""", "t2")]
    [InlineData("""{"label":["com.docker.stack.namespace=shop"],"name":["shop_db.1"]}""", "t4")]
    [InlineData("""{"node":["self"],"id":["t4"]}""", "t4")]
    [InlineData("""{"node":["other"]}""", "")]
    [InlineData("""{"service":["nobody"]}""", "")]
    [InlineData("""{"_up-to-date":["true"],"service":["shop_db"]}""", "t4")]
    [InlineData("""{"_up-to-date":["false"],"service":["shop_db"]}""", "")]
    public async Task Tasks_are_filtered(string filters, string ids)
    {
        var call = await Node().SendAsync("GET", $"/tasks?filters={Uri.EscapeDataString(filters)}");
        Assert.Equal(ids, string.Join(' ', call.Json.EnumerateArray().Select(s => s.GetProperty("ID").GetString())));
    }

    [Fact]
    public async Task A_task_always_shows_a_container_spec_and_its_networks()
    {
        var network = new Network { Id = new NetworkId("net1"), Name = "shop_default" };
        var task = Cluster.Task("t9", Agent, 0) with
        {
            Spec = new TaskSpec(), NetworksAttachments = [new NetworkAttachment { NetworkId = network.Id, Addresses = ["10.0.1.3/24"] }],
        };
        var shown = (await new FakeNode { Current = Cluster.State([Agent], [task], [network]) }.SendAsync("GET", "/tasks/t9")).Json;
        Assert.Equal(System.Text.Json.JsonValueKind.Object, shown.GetProperty("Spec").GetProperty("ContainerSpec").ValueKind);
        Assert.Equal("shop_default", shown.GetProperty("NetworksAttachments")[0].GetProperty("Network").GetProperty("Name").GetString());
    }

    [Fact]
    public async Task A_client_that_does_not_know_when_a_node_is_lost_leaves_the_time_as_it_is()
    {
        var state = Cluster.State();
        var node = new FakeNode
        {
            Current = state with
            {
                Swarm = state.Swarm! with { Spec = new() { Dispatcher = new() { NodeLostAfter = TimeSpan.FromMinutes(2) } } },
            },
        };
        Assert.Equal(
            200, (await node.SendAsync("POST", "/swarm/update?version=0", """{"Dispatcher":{"HeartbeatPeriod":2000000000}}""")).Status);
        var written = Assert.IsType<UpdateSwarm>(Assert.Single(node.Proposed)).Spec.Dispatcher;
        Assert.Equal((TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(2)), (written.HeartbeatPeriod, written.NodeLostAfter));
    }

    [Fact]
    public async Task The_default_time_until_a_node_is_lost_is_not_stored_when_a_client_sends_it_back()
    {
        var node = new FakeNode { Current = Cluster.State() };
        Assert.Equal(
            200, (await node.SendAsync("POST", "/swarm/update?version=0", """{"Dispatcher":{"NodeLostAfter":30000000000}}""")).Status);
        Assert.Null(Assert.IsType<UpdateSwarm>(Assert.Single(node.Proposed)).Spec.Dispatcher.NodeLostAfter);
    }

    [Theory]
    [InlineData("""{"NodeLostAfter":30000000000}""", 30)]
    [InlineData("{}", null)]
    public async Task The_flag_sets_the_time_until_a_node_is_lost_also_to_that_of_the_default(string dispatcher, int? seconds)
    {
        var node = new FakeNode { Current = Cluster.State() };
        var call = await node.SendAsync("POST", "/swarm/update?version=0&setNodeLostAfter=1", $$"""{"Dispatcher":{{dispatcher}}}""");
        Assert.Equal(200, call.Status);
        Assert.Equal(seconds, (int?)Assert.IsType<UpdateSwarm>(Assert.Single(node.Proposed)).Spec.Dispatcher.NodeLostAfter?.TotalSeconds);
    }

    [Fact]
    public async Task A_tasks_network_has_Dockers_members()
    {
        var network = new Network
        {
            Id = new("net1"), Name = "shop_default", Version = new(4), Attachable = true,
            Labels = new Dictionary<string, string> { ["tier"] = "front" },
            Ipam = new() { Config = [new() { Subnet = "10.0.1.0/24", Gateway = "10.0.1.1" }] },
        };
        var task = Cluster.Task("t9", Db, 1) with
        {
            NetworksAttachments = [new() { NetworkId = network.Id }, new() { NetworkId = new("host") }],
        };
        var all = (await new FakeNode { Current = Cluster.State([Db], [task], [network]) }.SendAsync("GET", "/tasks")).Json[0]
            .GetProperty("NetworksAttachments");
        var shown = all[0].GetProperty("Network");
        Assert.Equal("net1", shown.GetProperty("ID").GetString());
        Assert.Equal(4, shown.GetProperty("Version").GetProperty("Index").GetInt32());
        Assert.Equal("shop_default", shown.GetProperty("Spec").GetProperty("Name").GetString());
        Assert.Equal("front", shown.GetProperty("Spec").GetProperty("Labels").GetProperty("tier").GetString());
        Assert.Equal("overlay", shown.GetProperty("DriverState").GetProperty("Name").GetString());
        Assert.Equal("10.0.1.0/24", shown.GetProperty("IPAMOptions").GetProperty("Configs")[0].GetProperty("Subnet").GetString());
        Assert.Equal("host", all[1].GetProperty("Network").GetProperty("Spec").GetProperty("Name").GetString());
    }

    [Fact]
    public async Task Tasks_that_are_done_or_on_a_lost_node_are_not_expected_to_run()
    {
        var once = Cluster.Service("once11", "once", 2);
        once = once with
        {
            Spec = once.Spec with
            {
                TaskTemplate = once.Spec.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } },
            },
        };
        var lost = new Node { Id = new("lost"), Status = new() { State = NodeState.Down } };
        var state = Cluster.State(
            [once, Agent],
            [
                Cluster.Task("a", once, 1, TaskState.Complete, TaskState.Shutdown),
                Cluster.Task("b", once, 2, TaskState.Failed, TaskState.Shutdown),
                Cluster.Task("c", Agent, 0), Cluster.Task("d", Agent, 0) with { NodeId = lost.Id },
            ]);
        var node = new FakeNode { Current = state with { Nodes = state.Nodes.SetItem(lost.Id, lost) } };
        var status = (await node.SendAsync("GET", "/services?status=true")).Json.EnumerateArray().ToDictionary(
            s => s.GetProperty("ID").GetString()!, s =>
                $"{Count(s, "RunningTasks")}/{Count(s, "DesiredTasks")}, {Count(s, "CompletedTasks")} done");
        Assert.Equal(("0/1, 1 done", "1/1, 0 done"), (status["once11"], status["agt333"]));

        static ulong Count(System.Text.Json.JsonElement service, string name) =>
            service.GetProperty("ServiceStatus").TryGetProperty(name, out var count) ? count.GetUInt64() : 0;
    }

    [Fact]
    public async Task A_task_is_found_by_slot_name_among_those_wanted()
    {
        Assert.Equal("t3", (await Node().SendAsync("GET", "/tasks/shop_web.2")).Json.GetProperty("ID").GetString());
        Assert.Equal("t2", (await Node().SendAsync("GET", "/tasks/shop_web.2.t2")).Json.GetProperty("ID").GetString());
    }

    [Fact]
    public void A_task_that_runs_shows_the_ports_of_its_own_host()
    {
        PortConfig port = new() { TargetPort = 80, PublishedPort = 8080, PublishMode = "host", HostIp = "127.0.0.1" };
        var (runs, ended) = (Cluster.Task("t1", Web, 1) with { HostPorts = [port] },
            Cluster.Task("t2", Web, 1, TaskState.Failed) with { HostPorts = [port] });
        var state = Cluster.State([Web], [runs, ended]);
        Assert.Equal([port], TaskApi.Shown(state, runs).Status.PortStatus!.Ports);
        Assert.Null(TaskApi.Shown(state, ended).Status.PortStatus);
    }

    [Fact]
    public async Task Networks_of_cluster_and_host_are_one_list()
    {
        var node = new FakeNode { Current = Cluster.State(networks: [new Network { Id = new NetworkId("net1"), Name = "front" }]) };
        Assert.Equal(201, (await node.SendAsync("POST", "/networks/create", """{"Name":"lan","Driver":"bridge"}""")).Status);
        Assert.Empty(node.Proposed);
        Assert.Equal(201, (await node.SendAsync("POST", "/networks/create", """{"Name":"back","Driver":"overlay"}""")).Status);
        Assert.IsType<CreateNetwork>(Assert.Single(node.Proposed));
        Assert.Equal(["front", "lan"],
            (await node.SendAsync("GET", "/networks")).Json.EnumerateArray().Select(n => n.GetProperty("Name").GetString()!));
        Assert.Equal(409, (await node.SendAsync("POST", "/networks/create", """{"Name":"front","Driver":"bridge"}""")).Status);
        Assert.Equal(200,
            (await node.SendAsync("POST", "/networks/lan/connect", """{"Container":"web","EndpointConfig":{"Aliases":["api"]}}""")).Status);
        Assert.Equal(200, (await node.SendAsync("POST", "/networks/net1/disconnect", """{"Container":"web","Force":true}""")).Status);
        Assert.Equal(404, (await node.SendAsync("POST", "/networks/none/connect", """{"Container":"web"}""")).Status);
        Assert.Equal(["web joins lan as api", "web leaves front"], node.Rewired);
        Assert.Equal(204, (await node.SendAsync("DELETE", "/networks/lan")).Status);
        Assert.Equal(404, (await node.SendAsync("GET", "/networks/lan")).Status);
        Assert.Equal(200, (await node.SendAsync("GET", "/networks/ne")).Status);
    }

    [Fact]
    public void Changes_are_reported_as_events()
    {
        static EventMessage? EventFor(ChangeKind kind, object? before, object? after) =>
            ClusterEvents.FromChange(new StateChange(ClusterState.Empty, kind, before, after));
        Assert.Equal("create", EventFor(ChangeKind.Created, null, Web)!.Action);
        var scaled = Web with { Spec = Web.Spec with { Mode = new ServiceMode { Replicated = new ReplicatedMode { Replicas = 5 } } } };
        var update = EventFor(ChangeKind.Updated, Web, scaled)!;
        Assert.Equal(("update", "3", "5", "swarm"),
            (update.Action, update.Actor.Attributes["replicas.old"], update.Actor.Attributes["replicas.new"], update.Scope));
        Assert.Equal("remove", EventFor(ChangeKind.Updated, Web, Web with { PendingDelete = true })!.Action);
        Assert.Null(EventFor(ChangeKind.Removed, Web with { PendingDelete = true }, null)); // reported already
        Assert.Null(EventFor(ChangeKind.Updated, Web, Web with { UpdatedAt = DateTimeOffset.UnixEpoch }));
        Assert.Null(EventFor(ChangeKind.Created, null, Cluster.Task("t", Web, 1)));
    }
}
