using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The work that a deployer does, and the ways to other stacks' objects and names.</summary>
public sealed class DeployerTests
{
    private const string HostBind = "'Mounts':[{'Type':'bind','Source':'/srv','Target':'/srv'}]";

    [Fact]
    public async Task A_deployer_deploys_updates_rolls_back_and_removes_its_stack()
    {
        var scene = await CreateAsync();
        string File(string data) => $"{{'Networks':[{{'Name':'shop_default','Labels':{{{Shop}}}}}],"
            + $"'Secrets':[{{'Name':'shop_key','Data':'{data}','Labels':{{{Shop}}}}}],'Services':[" + Service(
                "'Env':['A=b'],'CapabilityDrop':['ALL'],'CapabilityAdd':['NET_BIND_SERVICE'],'Privileges':{'NoNewPrivileges':true},"
                + "'Secrets':[{'SecretName':'shop_key','File':{'Name':'key'}}],'Mounts':[{'Type':'tmpfs','Target':'/tmp'},"
                + "{'Type':'volume','Source':'{{.Service.Name}}_{{.Task.Slot}}','Target':'/data'}]",
                "'Networks':[{'Target':'shop_default','Aliases':['db']}],'LogDriver':{'Options':{'max-size':'1m'}}",
                "'Orch':{'Routes':[{'Host':'shop.example','Port':80}]},'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8080}]}",
                "node1:5000/shop/web:1") + "]}";

        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", File("YQ=="));
        scene.Run();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", File("Yg=="));
        await scene.SucceedAsync("ci", "POST", "/orch/stacks/shop/rollback");
        Assert.Equal("a"u8.ToArray(), scene.State.SecretData("shop_key"));
        Assert.Contains("A=b", (await scene.SucceedAsync("ci", "GET", "/services/shop_web")).Text, StringComparison.Ordinal);
        await scene.SucceedAsync("ci", "DELETE", "/orch/stacks/shop");

        Assert.Null(scene.State.ServiceIndex.Named("shop_web"));
        Assert.Contains(scene.State.Audit.Records, record => record is { By: "user:ci", Action: "remove", Name: "shop_web" });
    }

    [Theory]
    [InlineData("/services")]
    [InlineData("/tasks")]
    [InlineData("/networks")]
    [InlineData("/secrets")]
    [InlineData("/configs")]
    [InlineData("/orch/stacks")]
    [InlineData("/orch/routes")]
    public async Task A_deployer_cannot_list_another_stacks_objects(string path)
    {
        var scene = await CreateAsync();
        scene.Run();
        Assert.Contains("bank", (await scene.AdminAsync("GET", path)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("bank", (await scene.SucceedAsync("ci", "GET", path)).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "/services/bank_db")]
    [InlineData("GET", "/services/bank_db/logs?stdout=1")]
    [InlineData("GET", "/orch/services/bank_db/history")]
    [InlineData("GET", "/tasks/bank_db.1")]
    [InlineData("GET", "/tasks/bank_db.1/logs?stdout=1")]
    [InlineData("GET", "/configs/bank_conf")]
    [InlineData("GET", "/networks/bank_net")]
    [InlineData("POST", "/services/bank_db/update?version=1")]
    [InlineData("POST", "/orch/services/bank_db/pause")]
    [InlineData("POST", "/orch/services/bank_db/run")]
    [InlineData("POST", "/orch/services/bank_db/cancel")]
    [InlineData("POST", "/orch/services/bank_db/rollback?to=1")]
    [InlineData("PUT", "/orch/secrets/bank_key/data")]
    [InlineData("DELETE", "/services/bank_db")]
    [InlineData("DELETE", "/secrets/bank_key")]
    [InlineData("DELETE", "/networks/bank_net")]
    public async Task A_deployer_cannot_find_another_stacks_object(string method, string path)
    {
        var scene = await CreateAsync();
        scene.Run();
        await scene.RefusedAsync(method, path, null, "not found", 404);
    }

    [Fact]
    public async Task A_deployer_schedules_and_runs_a_job_of_its_stack()
    {
        var scene = await CreateAsync();
        var job = UserScene.Service(service: "'Mode':{'ReplicatedJob':{}},'Orch':{'Schedule':{'Cron':'@daily','Timeout':60000000000}}");
        await scene.SucceedAsync("ci", "POST", "/services/create", job);
        Assert.Equal(403, (await scene.SendAsync("eve", "POST", "/orch/services/shop_web/run")).Status);
        await scene.SucceedAsync("ci", "POST", "/orch/services/shop_web/run");
        Assert.NotNull(scene.State.ServiceIndex.Named("shop_web")!.ScheduleStatus!.Queued);
        scene.Run();
        foreach (var action in (string[])["pause", "cancel", "resume"])
        {
            var path = $"/orch/services/shop_web/{action}";
            Assert.Equal(403, (await scene.SendAsync("eve", "POST", path)).Status);
            await scene.SucceedAsync("ci", "POST", path);
        }

        Assert.True(scene.State.ServiceIndex.Named("shop_web")!.ScheduleStatus!.LastResult!.IsCancelled);
    }

    [Theory]
    [InlineData("GET", "")]
    [InlineData("GET", "/history")]
    [InlineData("PUT", "")]
    [InlineData("POST", "/preview")]
    [InlineData("POST", "/rollback")]
    [InlineData("DELETE", "")]
    public async Task A_deployer_cannot_use_another_stack(string method, string path) =>
        await (await CreateAsync()).RefusedAsync(method, $"/orch/stacks/bank{path}", "{'Prune':true}", "may not use stack bank");

    [Theory]
    [InlineData("bank_web", Shop, "belongs to stack bank")]
    [InlineData("shop_eu_web", Shop, "belongs to stack shop_eu")]
    [InlineData("shopping_web", Shop, "must begin with shop_")]
    [InlineData("shop_web", Bank, "must be part of a stack of user ci")]
    [InlineData("shop_web", "", "the label com.docker.stack.namespace=shop")]
    public async Task A_deployer_cannot_take_another_name_or_forge_a_label(string name, string label, string expected)
    {
        var (scene, identity) = (await CreateAsync(), $"'Name':'{name}','Labels':{{{label}}}");
        var service = $"{{{identity},'TaskTemplate':{{'ContainerSpec':{{'Image':'web:1'}}}}}}";
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(service), expected);
        await scene.RefusedAsync("POST", "/services/create", service, expected);
        await scene.RefusedAsync("POST", "/secrets/create", $"{{{identity},'Data':'YQ=='}}", expected);
        await scene.RefusedAsync("POST", "/configs/create", $"{{{identity},'Data':'YQ=='}}", expected);
        await scene.RefusedAsync("POST", "/networks/create", $"{{{identity},'Driver':'overlay'}}", expected);
    }

    [Fact]
    public async Task A_deployer_cannot_move_its_service_into_another_stack()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", "/services/create", Service());
        var moved = Service().Replace(Shop, Bank, StringComparison.Ordinal);
        await scene.RefusedAsync("POST", $"/services/shop_web/update?version={scene.State.Index}", moved, "must be part of a stack");
    }

    [Fact]
    public Task A_deployer_cannot_label_a_container_as_another_stacks() => RefusedAsync(Service($"'Labels':{{{Bank}}}"), "look like");

    [Fact]
    public Task A_deployer_cannot_compute_a_volumes_name_in_a_template() =>
        RefusedAsync(Service("'Mounts':[{'Type':'volume','Source':'shop_{{`eu`}}_data','Target':'/x'}]"), "could be any");

    [Fact]
    public Task A_deployer_cannot_run_an_image_by_its_id() => RefusedAsync(Service(image: "0123abc"), "an id could be");

    [Fact]
    public Task A_deployer_cannot_depend_on_another_stacks_service() =>
        RefusedAsync(Service(service: "'Orch':{'DependsOn':[{'Service':'bank_db'}]}"), "service bank_db is not part");

    [Fact]
    public Task A_deployer_cannot_run_backups_on_the_host() => RefusedAsync(
        Service("'Mounts':[{'Type':'volume','Source':'shop_x','Target':'/x','VolumeOptions':{'Labels':{'orch.backup.to':'/etc'}}}]"),
        "a volume with backups needs a grant");

    [Fact]
    public Task A_deployer_cannot_bind_a_path_below_a_granted_one() =>
        RefusedAsync(Service("'Mounts':[{'Type':'bind','Source':'/srv/link','Target':'/x'}]"), "bind:/srv/link", "bind:/srv");

    [Fact]
    public Task A_deployer_cannot_write_to_a_path_that_was_granted_read_only() =>
        RefusedAsync(Service(HostBind), "bind:/srv", "bind-ro:/srv");

    [Fact]
    public Task A_deployer_cannot_take_another_stacks_name_on_a_shared_network() =>
        RefusedAsync(Service(task: "'Networks':[{'Target':'bank_net','Aliases':['DB']}]"), "alias:DB", "network:bank_net");

    [Fact]
    public async Task A_deployer_cannot_take_the_name_on_its_own_network_if_the_other_stack_has_joined_that()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", "/networks/create", $"{{'Name':'shop_net','Driver':'overlay','Labels':{{{Shop}}}}}");
        var joined = Service(task: "'Networks':[{'Target':'shop_net'}]").Replace("shop_web", "bank_web", StringComparison.Ordinal);
        await scene.AdminAsync("POST", "/services/create", joined.Replace(Shop, Bank, StringComparison.Ordinal));
        var aliased = Service(task: "'Networks':[{'Target':'shop_net','Aliases':['db']}]");
        await scene.RefusedAsync("POST", "/services/create", aliased, "alias:db");
    }

    [Fact]
    public async Task A_deployer_cannot_read_the_requests_to_another_stacks_routes()
    {
        var (scene, http) = (await CreateAsync(), new DefaultHttpContext());
        await scene.SucceedAsync("ci", "POST", "/services/create", Service());
        http.Features.Set(UserAccess.Describe(scene.User("ci"), () => scene.State));
        var request = new ApiRequest(http, new Dictionary<string, string>(StringComparer.Ordinal), ApiVersion.Newest);
        string?[] services = ["shop_web", "bank_db", null];
        Assert.Equal("shop_web", Assert.Single(services, service => UserAccess.MaySee(request, scene.State, service)));
    }

    [Fact]
    public Task A_deployer_cannot_take_that_name_as_its_host_name() =>
        RefusedAsync(Service("'Hostname':'bank_db'", "'Networks':[{'Target':'bank_net'}]"), "alias:bank_db", "network:bank_net");

    [Fact]
    public Task A_deployer_cannot_publish_a_port_on_a_foreign_address() => RefusedAsync(
        Service(service: "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':8443,'HostIp':'192.0.2.9'}]}"), "no node's address");

    [Theory]
    [InlineData("'Driver':'macvlan'", "a network of a host")]
    [InlineData("'Driver':'overlay','Options':{'com.docker.network.driver.overlay.vxlanid_list':'4097'}", "only an admin")]
    [InlineData("'Driver':'overlay','IPAM':{'Config':[{'Subnet':'192.0.2.0/24'}]}", "subnets")]
    public async Task A_deployer_cannot_create_a_network_that_reaches_others(string members, string expected) =>
        await (await CreateAsync()).RefusedAsync(
            "POST", "/networks/create", $"{{'Name':'shop_x','Labels':{{{Shop}}},{members}}}", expected);

    [Fact]
    public async Task A_deployer_cannot_have_the_managers_build_and_deploy_a_branch() => await (await CreateAsync()).RefusedAsync(
        "POST", "/configs/create", $"{{'Name':'shop_x','Data':'YQ==','Labels':{{{Shop},'orch.watch.tag':'x'}}}}", "watch a branch");

    [Fact]
    public async Task A_deployer_cannot_change_or_remove_a_secret_that_it_may_only_use()
    {
        var scene = await CreateAsync("secret:bank_key");
        await scene.RefusedAsync("PUT", "/orch/secrets/bank_key/data", "{'Data':'YQ=='}", "secret bank_key is not part");
        await scene.RefusedAsync("DELETE", "/secrets/bank_key", null, "secret bank_key is not part");
    }

    [Fact]
    public async Task A_deployer_cannot_change_another_stacks_service_through_a_secret()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "POST", "/secrets/create", $"{{'Name':'shop_key','Data':'YQ==','Labels':{{{Shop}}}}}");
        var user = Service("'Secrets':[{'SecretName':'shop_key','File':{'Name':'key'}}]").Replace(Shop, Bank, StringComparison.Ordinal);
        await scene.AdminAsync("POST", "/services/create", user);
        await scene.RefusedAsync("PUT", "/orch/secrets/shop_key/data", "{'Data':'Yg=='}", "service shop_web is not part");
    }

    [Fact]
    public async Task A_deployer_cannot_change_the_middleware_of_another_stacks_route()
    {
        var scene = await CreateAsync();
        var swarm = scene.State.Swarm!;
        scene.Do(new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Proxy = new() { TraefikLabels = true } }) { At = scene.Scene.Now });
        const string Labels = "'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`pay.example`)',"
            + "'traefik.http.routers.a.middlewares':'guard','traefik.http.services.a.loadbalancer.server.port':'80'";
        await scene.AdminAsync(
            "POST", "/services/create", $"{{'Name':'pay','Labels':{{{Labels}}},'TaskTemplate':{{'ContainerSpec':{{'Image':'web:1'}}}}}}");
        var guard = $"{Shop},'traefik.enable':'true','traefik.http.middlewares.guard.ipallowlist.sourcerange':'0.0.0.0/0'";
        await scene.RefusedAsync(
            "POST", "/services/create", Service().Replace(Shop, guard, StringComparison.Ordinal), "routes of service pay");
    }

    [Fact]
    public async Task A_deployer_cannot_run_a_private_image_that_nodes_have_pulled_with_another_login()
    {
        var scene = await CreateAsync();
        var spec = Scene.Spec("other") with { TaskTemplate = new() { ContainerSpec = new() { Image = "images.example/bank/pay:1" } } };
        var login = new RegistryAuth { Username = "bank", Password = "x" }.BoundTo("images.example/bank/pay:1");
        scene.Do(new CreateService(new("other"), spec) { At = scene.Scene.Now, Registry = login });
        await scene.RefusedAsync("POST", "/services/create", Service(image: "images.example/bank/pay:1"), "image:images.example/bank/pay");
    }

    [Fact]
    public async Task A_login_that_was_not_stored_keeps_a_private_image_from_a_deployer_and_no_public_one()
    {
        var scene = await CreateAsync();
        var (secret, open) = ("@sha256:" + new string('1', 64), "@sha256:" + new string('2', 64));
        foreach (var (name, image) in new[] { ("pay", $"images.example/bank/pay:1{secret}"), ("db", $"images.example/db:1{open}") })
        {
            var seen = new ImageObservation(image, new("node-1")) { Held = new(image, "id") { IsPrivate = name == "pay" } };
            scene.Do(new RecordImages { At = scene.Scene.Now, Observations = [seen] });
            scene.Do(new CreateService(new(name), Scene.WithImage(Scene.Spec(name), image)) { At = scene.Scene.Now });
        }

        foreach (var name in (string[])["images.example/bank/pay", "other.example/mine"])
            await scene.RefusedAsync("POST", "/services/create", Service(image: name + secret), "image:images.example/bank/pay");
        await scene.SucceedAsync("ci", "POST", "/services/create", Service(image: $"images.example/db:1{open}"));
    }

    [Fact]
    public async Task A_deployer_cannot_put_its_image_into_a_service_that_an_admin_made_privileged()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/services/create", Service("'Orch':{'Privileged':true}"));

        // The request does not name the setting: the service keeps it.
        await scene.RefusedAsync("POST", $"/services/shop_web/update?version={scene.State.Index}", Service(image: "web:2"), "privileged");
    }

    [Fact]
    public async Task A_deployer_cannot_roll_back_to_a_version_with_more_rights()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(HostBind)));
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service()));
        await scene.RefusedAsync(
            "POST", $"/services/shop_web/update?rollback=previous&version={scene.State.Index}", Service(), "bind:/srv");
        await scene.RefusedAsync("POST", "/orch/services/shop_web/rollback?to=1", null, "bind:/srv");
        await scene.RefusedAsync("POST", "/orch/stacks/shop/rollback", null, "bind:/srv");
    }

    [Fact]
    public async Task A_deployer_cannot_enter_a_container_of_another_stack_or_one_with_more_rights()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(HostBind)));
        scene.Run();
        string Find(string name, bool enters) => UserAccess.FindContainer(scene.State, scene.User("ci").Spec, name, TaskNaming.Any, enters);

        Assert.StartsWith("shop_web.1.", Find("shop_web.1", enters: false), StringComparison.Ordinal);
        Assert.Equal(403, Assert.Throws<ApiException>(() => Find("shop_web.1", enters: true)).Status);
        Assert.Equal(404, Assert.Throws<ApiException>(() => Find("bank_db.1", enters: false)).Status);
    }

    [Fact]
    public async Task A_deployer_cannot_use_a_grant_that_is_removed_while_its_request_is_on_its_way()
    {
        var scene = await CreateAsync("bind:/srv");
        var user = scene.User("ci");
        scene.Interleave = () =>
            scene.Do(new UpdateUser(user.Id, user.Version.Index, user.Spec with { Grants = [] }) { At = scene.Scene.Now });
        Assert.Equal(403, (await scene.SendAsync("ci", "POST", "/services/create", Service(HostBind))).Status);
        Assert.Null(scene.State.ServiceIndex.Named("shop_web"));
    }

    [Fact]
    public async Task A_deployer_cannot_finish_a_request_after_its_removal()
    {
        var scene = await CreateAsync();
        scene.Interleave = () => scene.Do(new RemoveUser("ci") { At = scene.Scene.Now });
        Assert.Contains("was removed", (await scene.SendAsync("ci", "POST", "/services/create", Service())).Text, StringComparison.Ordinal);
        Assert.Null(scene.State.ServiceIndex.Named("shop_web"));
    }

    [Fact]
    public async Task The_leader_refuses_a_command_that_no_route_of_the_role_makes()
    {
        var scene = await CreateAsync();
        Command remove = new RemoveUser("eve") { At = scene.Scene.Now, UserId = "ci" };
        Assert.Equal(RefusalKind.Denied, scene.Propose(remove).Refusal?.Kind);
        Command create = new CreateService(new("x"), Scene.Spec("x")) { At = scene.Scene.Now, UserId = "eve" };
        Assert.Equal(RefusalKind.Denied, scene.Propose(create).Refusal?.Kind);
    }

    private static async Task RefusedAsync(string service, string expected, params string[] grants) =>
        await (await CreateAsync(grants)).RefusedAsync("PUT", "/orch/stacks/shop", Stack(service), expected);
}
