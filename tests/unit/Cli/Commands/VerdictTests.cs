using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class VerdictTests
{
    private static readonly PortConfig Http = new() { PublishedPort = 8090, TargetPort = 80 };
    private static readonly Node Free = NodeAt(2);
    private static readonly Node Held = NodeAt(
        1, new NodeCondition { Type = ConditionTypes.PortConflict, Subject = "8090/tcp", Message = "nginx (pid 7) has it" });

    [Fact]
    public void A_port_that_the_program_does_not_open_is_no_address_but_a_warning()
    {
        var service = Web(Http, Http with { Protocol = "udp" });
        var task = Running(1, new() { PortMismatch = new() { Closed = ["80/udp"], Open = ["80/tcp"] } });
        Assert.Equal(["web answers at 10.0.0.2:8090 (on every node)"], ServiceAddressPlan.Describe(service, [task], [Free]));
        Assert.Equal(["WARNING: web listens on 80/tcp, not on 80/udp"], PortWarningPlan.Find(service, [task], [Free]));
        Assert.Equal(
            ["WARNING: web.1 listens on 80/tcp, not on 80/udp (1 of 2 tasks)"], PortWarningPlan.Find(service, [task, Running(2)], [Free]));
    }

    [Fact]
    public void A_port_that_another_program_holds_is_named_and_the_address_is_another_nodes()
    {
        Assert.Equal(
            ["web answers at 10.0.0.2:8090 (not on every node)"], ServiceAddressPlan.Describe(Web(Http), [Running(1)], [Held, Free]));
        Assert.Equal(
            ["WARNING: web does not answer on host1: nginx (pid 7) has it"], PortWarningPlan.Find(Web(Http), [Running(1)], [Held, Free]));
    }

    [Fact]
    public void A_port_that_a_firewall_denies_answers_only_on_the_other_nodes()
    {
        var (denied, limited) = (Denying(1, new("tcp", 8000, 8090)), Denying(3, new("tcp", 8090, 8090) { HasExceptions = true }));
        Assert.Equal(["web answers at 10.0.0.2:8090 (not on every node)"], Describe(Web(Http), denied, limited, Free));
        Assert.Equal(
            ["web answers only the clients that the node's firewall admits, at 10.0.0.3:8090 (not on every node)"],
            Describe(Web(Http), denied, limited));
        Assert.Equal(
            [
                "web answers at 10.0.0.1:8090/udp (on every node)",
                "web is closed by a rule of the node's firewall at 10.0.0.1:8090 (on every node)",
            ],
            Describe(Web(Http, Http with { Protocol = "udp" }), denied));

        Assert.Equal(PortReach.Denied, new NodePort(Denying(1, new("tcp", 80, 80) { IsForwarded = true }), Http).Reach);
        Assert.Equal(PortReach.Open, new NodePort(Denying(1, new("tcp", 80, 80)), Http).Reach);

        var own = Http with { PublishMode = "host" };
        var task = Running(1, new() { PortStatus = new() { Ports = [own] } });
        Assert.Equal(
            ["web is closed by a rule of the node's firewall at 10.0.0.1:8090"], ServiceAddressPlan.Describe(Web(own), [task], [denied]));
    }

    [Fact]
    public void Only_the_port_that_some_node_closes_is_said_not_to_be_on_every_node() => Assert.Equal(
        ["web answers at 10.0.0.2:8090 (not on every node)", "web answers at 10.0.0.1:8091 (on every node)"],
        Describe(Web(Http, Http with { PublishedPort = 8091 }), Denying(1, new("tcp", 8090, 8090)), Free));

    [Fact]
    public void A_forward_denial_closes_the_port_on_every_node_if_all_tasks_are_behind_it()
    {
        Node[] nodes = [Denying(1, new("tcp", 80, 80) { IsForwarded = true }), Free];

        Assert.Equal(["web is closed by a rule of the node's firewall at 10.0.0.1:8090 (on every node)"], Describe(Web(Http), nodes));
        Assert.Equal(
            ["web answers at 10.0.0.2:8090 (not on every node)"], ServiceAddressPlan.Describe(Web(Http), [Running(1), Running(2)], nodes));
    }

    [Theory]
    [InlineData(NodeCondition.PublishedPortsSubject, "Denied")]
    [InlineData("2377/tcp", "Open")]
    public void A_firewall_that_drops_all_published_ports_closes_each(string subject, string reach)
    {
        var node = NodeAt(1, new NodeCondition { Type = ConditionTypes.FirewallBlocks, Subject = subject, Message = "" });

        Assert.Equal(reach, $"{new NodePort(node, Http).Reach}");
    }

    [Fact]
    public void A_route_that_some_firewalls_deny_is_said_to_be_closed_there()
    {
        const string Closed = "web is closed by a rule of the firewall at https://a.test on host2, host3";
        var open = new RouteOverview { Route = new() { Host = "b.test" }, ServiceName = "web", Url = "http://b.test", Backends = ["x:80"] };
        RouteOverview[] routes = [open with { Url = "https://a.test", DeniedOn = ["host2", "host3"] }, open];

        Assert.Equal(["web answers at https://a.test (not on every node), http://b.test", Closed], ServiceAddressPlan.Describe(routes));
        Assert.Equal([Closed], ServiceAddressPlan.DescribeDenials(routes));
    }

    [Theory]
    [InlineData("0.0.0.0/0", "0.16.0", "web answers at 10.0.0.2:8090 (on every node)")]
    [InlineData("::/0", "0.16.0", "web answers only IPv6 clients, at [::]:8090 (on every node)")]
    [InlineData("private", "0.15.0", "web answers at 10.0.0.2:8090 (on every node)")]
    public void An_implied_rule_is_described_as_the_node_applies_it(string allow, string release, string line) => Assert.Equal(
        [line],
        Describe(Web(Http with { Allow = [allow] }), Free with { Description = new() { Engine = new() { EngineVersion = release } } }));

    [Theory]
    [InlineData(80, "203.0.113.7", "Allowed")]
    [InlineData(80, "private", "Allowed")]
    [InlineData(5432, "private", "Private")]
    public void A_port_with_a_rule_is_not_said_to_answer_all(int target, string allow, string reach) =>
        Assert.Equal(reach, $"{new NodePort(Free, Http with { TargetPort = target, Allow = [allow] }).Reach}");

    [Theory]
    [InlineData("192.0.2.7", "web answers at 192.0.2.7:8090")]
    [InlineData("127.0.0.1", "web answers at 127.0.0.1:8090 only on the nodes themselves. From another machine: orch forward 8090:web:80")]
    public void A_port_without_an_address_answers_at_the_one_that_the_daemon_gives_it(string address, string line) => Assert.Equal(
        [line], ServiceAddressPlan.Describe(Web(Http), [Running(1)], [Free with { Description = new() { PublishAddress = address } }]));

    [Fact]
    public void Ports_in_host_mode_and_services_without_a_published_port_have_addresses_too()
    {
        var own = Http with { PublishMode = "host", PublishedPort = 0 };
        var task = Running(2, new() { PortStatus = new() { Ports = [own with { PublishedPort = 40001 }] } });
        Assert.Equal(["web answers at 10.0.0.2:40001"], ServiceAddressPlan.Describe(Web(own), [task], [Held, Free]));
        Assert.Equal(
            ["web answers at web:5432 (in its networks)"],
            ServiceAddressPlan.Describe(Web(), [Running(1, new() { Listens = ["5432/tcp"] })], []));
        var closed = Web() with { Spec = Web().Spec with { Orch = new() { Allow = ["api"] } } };
        Assert.Equal(
            ["web answers only the services that \"allow\" names, at web:5432 (in its networks)"],
            ServiceAddressPlan.Describe(closed, [Running(1, new() { Listens = ["5432/tcp"] })], []));
    }

    [Fact]
    public void A_port_on_loopback_answers_only_on_the_nodes_and_names_the_command_that_reaches_it()
    {
        var local = Http with { HostIp = "127.0.0.1" };
        Assert.Equal(
            ["web answers at 127.0.0.1:8090 only on the nodes themselves. From another machine: orch forward 8090:web:80"],
            ServiceAddressPlan.Describe(Web(local), [Running(1)], [Free]));
        var own = local with { PublishMode = "host", Protocol = "udp", HostIp = "::1" };
        Assert.Equal(
            ["web answers at [::1]:8090/udp only on the nodes that run it"],
            ServiceAddressPlan.Describe(Web(own), [Running(2, new() { PortStatus = new() { Ports = [own] } })], [Free]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_port_of_a_service_with_only_internal_networks_gets_no_address(bool isInternal)
    {
        var service = Web(Http);
        service = service with { Spec = service.Spec with { TaskTemplate = new() { Networks = [new() { Target = "back" }] } } };
        var network = new TaskNetwork { Id = new("back"), Name = "back", Spec = new() { Internal = isInternal } };
        var task = Running(1) with { NetworksAttachments = [new() { NetworkId = network.Id, Network = network }] };

        var line = Assert.Single(ServiceAddressPlan.Describe(service, [task], [Free]));
        Assert.Equal(!isInternal, line.Contains("10.0.0.2:8090", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("owner", 143, false)]
    [InlineData("owner", 137, false)]
    [InlineData("owner", 1, true)]
    [InlineData(null, 143, true)]
    public void A_sidecar_that_has_ended_with_its_owner_has_not_failed(string? owner, int code, bool warns)
    {
        var labels = new Dictionary<string, string> { [Dialect.Label] = Dialect.Compose.Name };
        var verdict = new ServiceVerdict(VerdictState.Running, new(1, 0, 1));
        var service = Web() with { Spec = Web().Spec with { Labels = labels }, ServiceStatus = new() { Verdict = verdict } };
        var task = Running(1) with
        {
            ServiceId = service.Id, Spec = new() { ContainerSpec = new() { Orch = new() { NetworkOf = owner } } },
            Status = new() { State = TaskState.Failed, ContainerStatus = new() { ExitCode = code } },
        };

        Assert.Equal(warns, RestartWarningPlan.List([service], [task]).Any());
    }

    [Fact]
    public void The_extent_of_an_outage_counts_slots_whose_task_answers()
    {
        var deaf = Running(2, new() { PortMismatch = new() { IsTotal = true } });
        Assert.Equal("web is DOWN (0/2).", OutagePlan.Describe(Web(), [deaf, Running(1) with { DesiredState = TaskState.Shutdown }]));
        Assert.Equal("web is serving with only 1 of 2 replicas.", OutagePlan.Describe(Web(), [Running(1), Running(1), deaf]));
        Assert.Equal("web is still serving (2/2).", OutagePlan.Describe(Web(), [Running(1), Running(2)]));
    }

    [Fact]
    public void A_change_is_not_blamed_for_replicas_that_would_lack_a_node_without_it_too()
    {
        var spec = Web().Spec with { TaskTemplate = new() { Placement = new() { MaxReplicas = 1 } } };
        var problem = ProblemTypes.TaskReplicaLimit.On(ProblemSubject.For(Web()));
        var web = Web() with
        {
            Spec = spec, PreviousSpec = spec, UpdateStatus = new() { State = UpdateState.Completed },
            ServiceStatus = new() { Verdict = new(VerdictState.Failed, new(1, 0, 2)) { Problem = problem } },
        };
        Assert.True(OutagePlan.LacksOnlyNodes(web));
        Assert.False(OutagePlan.LacksOnlyNodes(web with { PreviousSpec = spec with { TaskTemplate = new() } }));
        var fewer = spec with { Mode = new() { Replicated = new() { Replicas = 1 } } };
        Assert.False(OutagePlan.LacksOnlyNodes(web with { PreviousSpec = fewer }));
        Assert.False(OutagePlan.LacksOnlyNodes(web with { UpdateStatus = new() { State = UpdateState.Updating } }));
    }

    [Fact]
    public void The_way_back_never_leads_to_the_version_that_failed()
    {
        var updated = Web() with { PreviousSpec = new() };
        Assert.Equal(
            "There is no earlier version to roll back to. To remove the service: orch service rm web", OutagePlan.Remedy(Web(), null));
        Assert.Equal("To roll back: orch service rollback web", OutagePlan.Remedy(updated, null));
        Assert.EndsWith(
            "To roll back all services: orch stack rollback shop", OutagePlan.Remedy(updated, "shop"), StringComparison.Ordinal);
        Assert.Equal(
            "See: orch service ps web",
            OutagePlan.Remedy(updated with { UpdateStatus = new() { State = UpdateState.RollbackCompleted } }, "shop"));
    }

    private static Node Denying(int number, DeniedPorts ports) => NodeAt(number) with { Description = new() { DeniedPorts = [ports] } };

    private static IEnumerable<string> Describe(Service service, params Node[] nodes) =>
        ServiceAddressPlan.Describe(service, [Running(1)], nodes);

    private static Service Web(params PortConfig[] ports) => new()
    {
        Id = new("s"), Spec = new() { Name = "web", Mode = new() { Replicated = new() { Replicas = 2 } } },
        Endpoint = new() { Ports = ports },
    };

    private static ServiceTask Running(int slot, ServiceTaskStatus? status = null) => new()
    {
        Id = new($"t{slot}"), Slot = slot, NodeId = new($"n{slot}"), Spec = new(), DesiredState = TaskState.Running,
        Status = (status ?? new()) with { State = TaskState.Running },
    };

    private static Node NodeAt(int number, params NodeCondition[] conditions) => new()
    {
        Id = new($"n{number}"), Spec = new(), Description = new() { Hostname = $"host{number}" },
        Status = new() { State = NodeState.Ready, Addr = $"10.0.0.{number}", Conditions = conditions },
    };
}
