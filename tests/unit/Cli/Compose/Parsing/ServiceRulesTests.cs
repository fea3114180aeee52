using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Compose.Parsing;

/// <summary>The keys are those of the service <c>web</c>, which stands beside a service <c>db</c> in the stack <c>app</c>.</summary>
public sealed class ServiceRulesTests
{
    /// <summary>The service as Docker's client has deployed it.</summary>
    private static readonly ServiceSpec Released = new()
    {
        Name = "app_web", TaskTemplate = new() { Networks = [new() { Target = "app_default", Aliases = ["web"] }] },
    };

    [Theory]
    [InlineData("", "keys,one-shot,override,slow-start", RestartCondition.OnFailure)]
    [InlineData("deploy: {resources: {limits: {memory: 1G}}}", "keys,one-shot,override,slow-start", RestartCondition.OnFailure)]
    [InlineData("restart: always", "keys,override,slow-start", RestartCondition.Any)]
    [InlineData("ports: ['80:80']", "keys,override,slow-start", null)]
    [InlineData("deploy: {replicas: 1}", "keys,one-shot,override,recycled", RestartCondition.OnFailure)]
    [InlineData("deploy: {labels: {a: b}}", "keys,one-shot,override,recycled,slow-start", RestartCondition.OnFailure)]
    [InlineData("deploy: {labels: {a: b}}, x-orch: {run: on-change}", "keys,one-shot,override,slow-start", RestartCondition.OnFailure)]
    [InlineData("restart: always, deploy: {replicas: 2}", "keys,override", RestartCondition.Any)]
    [InlineData("deploy: {labels: {orch.compose: ''}}", "keys,override", null)]
    public void A_new_service_follows_Compose_unless_it_is_written_for_a_cluster(string keys, string rules, RestartCondition? restart)
    {
        var web = Web(Read(keys));
        Assert.Equal((rules, restart), (web.Labels[ComposeRules.Label], web.TaskTemplate.RestartPolicy?.Condition));
    }

    [Fact]
    public void A_stack_that_rolls_back_does_not_wait_for_a_slow_start() =>
        Assert.False(ComposeRules.Has(Web(Read("", top: "x-orch: {on_failure: rollback}")).Labels, ComposeRules.SlowStart));

    [Theory]
    [InlineData("")]
    [InlineData("container_name: shop, links: ['db:store'], external_links: ['a:b'], domainname: shop.example")]
    [InlineData("entrypoint: [], command: [run], mac_address: '02:42:ac:11:65:43', cgroup_parent: mine")]
    [InlineData("network_mode: host, ports: ['80:80'], ipc: host, shm_size: 1G")]
    [InlineData("network_mode: 'service:db'")]
    public void A_service_from_Docker_becomes_what_a_first_deploy_in_its_dialect_makes(string keys) => Assert.Equal(
        ModelJson.Digest(Web(Read(keys, top: "x-orch: {dialect: swarm}")).TaskTemplate), ModelJson.Digest(Web(Read(keys, Released)).TaskTemplate));

    [Theory]
    [InlineData("container_name: shop", "container_name: shop")]
    [InlineData("", "deploy: {replicas: 3}")]
    [InlineData("deploy: {replicas: 3}", "")]
    public void A_later_deploy_keeps_the_tasks(string first, string second)
    {
        var before = Web(Read(first));
        Assert.Equal(ModelJson.Digest(before.TaskTemplate), ModelJson.Digest(Web(Read(second, before)).TaskTemplate));
    }

    [Fact]
    public void Links_and_the_domain_name_belong_to_the_container_that_has_them()
    {
        var web = Web(Read("links: [db, 'db:store'], external_links: [mail, 'mail_1:smtp'], domainname: shop.example"));
        var container = web.TaskTemplate.ContainerSpec!;
        Assert.Equal(["app_db:store", "mail_1:smtp"], ComposeRules.ListLinks(container));
        Assert.Equal("shop.example", container.Labels[ComposeRules.DomainLabel]);
    }

    [Fact]
    public void An_empty_entrypoint_makes_the_command_the_program()
    {
        var container = Web(Read("entrypoint: [], command: [run, it]")).TaskTemplate.ContainerSpec!;
        Assert.Equal(["run", "it"], container.Command);
        Assert.Empty(container.Args);
    }

    [Fact]
    public void The_network_of_the_host_wins_over_ports()
    {
        var web = Web(Read("network_mode: host, ports: ['80:80']"));
        Assert.Equal(("host", 0), (web.TaskTemplate.Networks[0].Target, web.EndpointSpec!.Ports.Count));
    }

    [Theory]
    [InlineData("mac_address: '02:42:ac:11:65:43'", "", "mac_address is ignored")]
    [InlineData("cgroup_parent: mine", "", "cgroup_parent is ignored")]
    [InlineData("cpu_count: 2", "", "cpu_count is ignored: Docker applies it only to Windows containers")]
    [InlineData("cpu_percent: 50", "", "cpu_percent is ignored: Docker applies it only to Windows containers")]
    [InlineData("pid: 'service:db'", "deploy: {labels: {a: b}}", "pid is ignored: the service follows Swarm")]
    [InlineData("ipc: 'service:db'", "", "ipc is ignored: db does not have ipc: shareable")]
    [InlineData("network_mode: 'service:db'", "hostname: me", "network_mode is ignored: the service has a hostname")]
    [InlineData("domainname: shop.example", "uts: host", "domainname is ignored")]
    [InlineData("network_mode: 'container:vpn'", "", "network_mode is ignored: no service of the deploy has the container_name")]
    [InlineData("network_mode: host", "networks: [default], ports: ['80:80']", "network_mode is ignored: it cannot be host")]
    [InlineData("network_mode: host", "deploy: {labels: {a: b}}, ports: ['80:80']", "network_mode is ignored: it cannot be host")]
    [InlineData("network_mode: 'service:db'", "ports: ['80:80']", "network_mode is ignored: the service has networks or ports")]
    [InlineData("network_mode: 'service:gone'", "", "network_mode is ignored: the deploy has no service 'gone'")]
    [InlineData("network_mode: 'service:web'", "", "network_mode is ignored: web would have to start first")]
    [InlineData("network_mode: 'service:db'", "deploy: {mode: global}", "network_mode is ignored: the tasks of web")]
    [InlineData("networks: {default: {link_local_ips: [169.254.0.9]}}", "", "networks.default.link_local_ips is ignored")]
    [InlineData("links: ['dbb:store']", "", "links: 'dbb:store' is ignored: the file has no service 'dbb', did you mean 'db'?")]
    [InlineData("external_links: ['a:b:c']", "", "external_links: 'a:b:c' is ignored")]
    public void A_key_that_Swarm_ignores_and_that_cannot_take_effect_only_gives_a_warning(string key, string others, string message)
    {
        var result = Read($"{key}, {others}");
        Assert.Equal(ModelJson.Digest(Web(Read(others))), ModelJson.Digest(Web(result)));
        Assert.Contains(result.Warnings, warning => warning.Contains($"services.web.{message}", StringComparison.Ordinal));
    }

    [Fact]
    public void An_unknown_rule_is_refused() => Assert.StartsWith(
        "services.web.deploy.labels: orch.compose accepts",
        Assert.Single(Read("deploy: {labels: {orch.compose: key}}").Problems).Message, StringComparison.Ordinal);

    private static ComposeResult Read(string keys, ServiceSpec? deployed = null, string top = "") =>
        ComposeReader.Read(Inputs(keys, top) with { Deployed = new("app", deployed is null ? [] : [deployed]) });

    private static ComposeInputs Inputs(string keys, string top) => new()
    {
        Files = [new("stack.yml", Encoding.UTF8.GetBytes($"{top}\nservices:\n  db: {{image: y}}\n  web: {{image: x, {keys}}}"), null)],
        Folder = "/",
    };

    private static ServiceSpec Web(ComposeResult result)
    {
        Assert.Empty(result.Problems);
        return StackConversion.Convert(result.File!, "app", prune: false).Services.Single(service => service.Name == "app_web");
    }
}
