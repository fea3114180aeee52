using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Manager.Access;

public sealed class AllowDeployTests
{
    private const string Base = "services: {api: {image: 'api:1'}, db: {image: 'db:1'}}";
    private const string Service = "services: {db: {x-orch: {allow: [api]}}}";
    private const string Port = "services: {db: {ports: [{target: 5432, published: 15432, x-orch: {allow: [203.0.113.7]}}]}}";
    private const string Default = "services: {db: {ports: ['15432:5432']}}";

    private readonly FileScene scene = new();

    [Theory]
    [InlineData(Service, "{}", 409)]
    [InlineData(Port, Default, 409)]
    [InlineData(Port, "services: {db: {ports: ['0.0.0.0:25432:5432']}}", 409)]
    [InlineData(Service, "services: {db: {x-orch: {allow: []}}}", 200)]
    [InlineData(Port, "{}", 200)]
    [InlineData(Port, "services: {db: {ports: ['127.0.0.1:15432:5432']}}", 200)]
    [InlineData(Default, "services: {db: {ports: ['0.0.0.0:15432:5432']}}", 200)]
    public async Task A_script_is_refused_a_deploy_that_loses_a_stated_rule(string before, string after, int status)
    {
        await scene.RunAsync(FileScene.Read(Base, before));

        Assert.Equal(status, (await scene.DeployAsync(null, FileScene.Read(Base, after))).Status);

        await scene.RunAsync(FileScene.Read(Base, after), "&accept=AllowRemoved");
    }

    [Fact]
    public async Task A_client_that_does_not_know_the_rules_keeps_them()
    {
        await scene.RunAsync(FileScene.Read(Base, Service, Port));

        await scene.UpdateAsync(null, "shop_db", spec => spec with
        {
            Orch = null, EndpointSpec = new() { Ports = [spec.EndpointSpec!.Ports[0] with { Allow = [] }] },
        });

        var kept = scene.Users.Spec("shop_db");
        Assert.Equal(["shop_api", "203.0.113.7"], [.. kept.Orch!.Allow, .. kept.EndpointSpec!.Ports[0].Allow]);
    }

    [Theory]
    [InlineData("{driver_opts: {multicast: 'true'}}", 400)]
    [InlineData("{driver: macvlan, driver_opts: {parent: eth0}, ipam: {config: [{subnet: 192.168.1.0/24}]}}", 400)]
    [InlineData("{internal: true, enable_ipv6: true}", 200)]
    public async Task A_rule_is_refused_on_a_network_that_cannot_enforce_it(string network, int status) =>
        Assert.Equal(status, (await scene.DeployAsync(null, FileScene.Read(Base, Service, $"networks: {{default: {network}}}"))).Status);

    [Theory]
    [InlineData(Service, 400)]
    [InlineData(Port, 400)]
    [InlineData(Default, 200)]
    [InlineData("services: {db: {ports: ['0.0.0.0:15432:5432']}}", 200)]
    public async Task An_older_node_refuses_a_stated_rule_but_not_a_default(string file, int status)
    {
        var older = Scene.NodeOf(9);
        older = older with { Description = older.Description! with { Engine = new() { EngineVersion = "0.15.0" } } };
        await scene.RunAsync(FileScene.Read(Base, file));
        Assert.Equal(status == 200, AccessAdmission.RefuseNode(scene.State, older) is null);

        scene.Users.Do(new JoinNode(older) { At = scene.Users.Scene.Now });

        Assert.Equal(status, (await scene.DeployAsync(null, FileScene.Read(Base, file, "services: {db: {image: 'db:2'}}"))).Status);
    }

    [Theory]
    [InlineData("{image: 'api:2', depends_on: [db]}", "x-orch: {allow: ['pr-*']}", "shop_api depends on shop_db")]
    [InlineData("{image: 'api:2', depends_on: [db]}", "x-orch: {allow: ['shop_*']}", null)]
    [InlineData("{}", "x-orch: {allow: [monitoring_prometeus]}", "monitoring_prometeus")]
    [InlineData("{}", "ports: ['15432:5432']", "0.0.0.0:15432:5432")]
    [InlineData("{}", "ports: ['8080:80']", null)]
    public async Task A_change_says_whom_it_will_refuse(string api, string db, string? words)
    {
        await scene.RunAsync(FileScene.Read(Base));
        var before = scene.State;

        await scene.RunAsync(FileScene.Read(Base, $"services: {{api: {api}, db: {{{db}}}}}"));

        var notices = AccessChangePlan.ListNotices(before, scene.State);
        Assert.Equal(words is null ? [] : [true], notices.Select(notice => notice.Contains(words!, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_update_that_publishes_a_port_again_without_its_rule_is_refused()
    {
        await scene.RunAsync(FileScene.Read(Base, Port));

        var call = await scene.UpdateAsync(null, "shop_db", spec => spec with
        {
            EndpointSpec = new() { Ports = [spec.EndpointSpec!.Ports[0] with { HostIp = "", Allow = [] }] },
        });

        Assert.Equal(409, call.Status);
    }

    [Theory]
    [InlineData(null, "bank shop")]
    [InlineData(UserGrants.Metadata, "shop")]
    public void The_metadata_service_is_closed_unless_each_deployer_of_the_stack_has_the_grant(string? grant, string closed)
    {
        string[] stacks = ["shop", "bank", "pr-*"];
        scene.Users.Add(new() { Name = "ann", Role = UserRole.Deployer, Stacks = stacks, Grants = grant is null ? [] : [grant] });

        Assert.Equal(closed, string.Join(' ', AccessTablePlan.ListConfinedStacks(scene.State)));
    }
}
