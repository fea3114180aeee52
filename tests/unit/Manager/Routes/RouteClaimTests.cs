using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>Routes claim host names, paths, ports and secrets.</summary>
public sealed class RouteClaimTests : AppliedApiScene
{
    private static readonly HttpRoute Site = new() { Host = "shop.example" };

    [Theory]
    [InlineData(null, null)]
    [InlineData("/api", "/api")]
    public async Task A_second_claim_of_a_host_and_path_is_refused_by_name(string? first, string? second)
    {
        await CreateAsync(Sites.Service("web", Site with { Path = first }));
        var refused = await SendAsync("POST", "/services/create", Json(Sites.Service("other", Site with { Path = second })));
        Assert.Equal(409, refused.Status);
        Assert.Contains("is already in use by service", refused.Text, StringComparison.Ordinal);
        Assert.Contains("web", refused.Text, StringComparison.Ordinal);
        Assert.Null(State.ServiceIndex.Named("other"));
    }

    [Fact]
    public async Task Other_paths_an_exact_match_and_a_wildcard_are_other_claims()
    {
        await CreateAsync(Sites.Service("web", Site with { Path = "/api" }));
        await CreateAsync(Sites.Service(
            "other", Site, Site with { Path = "/api", Match = PathMatch.Exact }, new() { Host = "*.shop.example", Path = "/api" }));
        Assert.Equal(3, State.RouteIndex.OfHost(Site.Host).Count());
    }

    [Fact]
    public async Task Labels_claim_as_routes_do()
    {
        await CreateAsync(Scene.Spec("web") with { Labels = new Dictionary<string, string> { ["orch.routes"] = "Shop.Example" } });
        Assert.Equal(
            "route shop.example of service 'other' is already in use by service 'web'", await RefusedAsync(Sites.Service("other", Site)));
    }

    [Fact]
    public async Task A_removed_service_frees_its_claim_before_its_tasks_have_stopped()
    {
        await CreateAsync(Sites.Service("web", Site));
        Converge();
        await SucceedAsync("DELETE", "/services/web");
        await CreateAsync(Sites.Service("other", Site));
        Assert.Equal("other", Assert.Single(State.RouteIndex.Claiming(Site)).Name);
    }

    [Fact]
    public async Task Two_services_of_a_stack_exchange_their_hosts_in_one_deploy()
    {
        static StackSpec Stack(string first, string second) => new()
        {
            Services =
            [
                Sites.Service("shop_a", Sites.Routes(first)) with { Labels = InShop },
                Sites.Service("shop_b", Sites.Routes(second)) with { Labels = InShop },
            ],
        };

        await DeployAsync(Stack("shop.example", "next.example"));
        await DeployAsync(Stack("next.example", "shop.example"));
        Assert.Equal("shop_b", Assert.Single(State.RouteIndex.Claiming(Site)).Name);
        Assert.Contains(
            "already in use", await RefusalAsync("PUT", "/orch/stacks/shop", Json(Stack("next.example", "next.example"))),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_rollback_takes_a_host_back_from_another_service()
    {
        await CreateAsync(Sites.Service("web", Site));
        await UpdateAsync("web", _ => Sites.Service("web", Sites.Routes("next.example")));
        await CreateAsync(Sites.Service("other", Site));
        var path = $"/services/web/update?version={Stored("web").Version.Index}&rollback=previous";
        Assert.Contains("in use by service 'other'", await RefusalAsync("POST", path, Json(Stored("web").Spec)), StringComparison.Ordinal);
        RollBackAutomatically("web");
        Assert.Equal("other", Assert.Single(State.RouteIndex.Claiming(Site)).Name);
    }

    [Fact]
    public async Task The_proxys_ports_cannot_be_published_while_a_route_exists()
    {
        var nginx = Scene.Publishing(Scene.Spec("nginx"), new PortConfig { TargetPort = 443, PublishedPort = 443 });
        await CreateAsync(Sites.Service("web", Site));
        Assert.StartsWith("port '443' is already in use by the proxy", await RefusedAsync(nginx), StringComparison.Ordinal);
        await CreateAsync(Scene.Publishing(Scene.Spec("quic"), new PortConfig { TargetPort = 443, PublishedPort = 443, Protocol = "udp" }));
        await SucceedAsync("DELETE", "/services/web");
        await CreateAsync(nginx);
    }

    [Fact]
    public async Task A_route_is_refused_while_a_service_publishes_a_port_of_the_proxy()
    {
        await CreateAsync(Scene.Publishing(Scene.Spec("nginx"), new PortConfig { TargetPort = 80, PublishedPort = 80 }));
        Assert.StartsWith(
            "routes need port 80 for the proxy, and it is already in use by service 'nginx'",
            await RefusedAsync(Sites.Service("web", Site)), StringComparison.Ordinal);

        await ConfigureAsync(new() { HttpPort = 8080 });
        await CreateAsync(Sites.Service("web", Site));
        Assert.Equal(409, (await ConfigureAsync(new() { HttpPort = 80 })).Status);
    }

    [Fact]
    public async Task One_deploy_replaces_a_stacks_own_proxy_with_a_route()
    {
        var nginx = Scene.Publishing(Member("shop_nginx"), new PortConfig { TargetPort = 80, PublishedPort = 80 });
        await DeployAsync(new() { Services = [nginx, Member("shop_web")] });
        Converge();
        await DeployAsync(new() { Services = [Member("shop_web") with { Orch = new() { Routes = [Site] } }], Prune = true });
        Assert.Equal([80, 443], State.RouteIndex.ReservedPorts);
    }

    [Fact]
    public async Task A_client_that_does_not_know_the_proxys_settings_leaves_them_as_they_are()
    {
        await ConfigureAsync(new() { HttpPort = 8080 });
        Assert.Equal(200, (await ConfigureAsync(null)).Status);
        Assert.Equal(8080, State.RouteIndex.Config.HttpPort);
    }

    [Fact]
    public async Task A_routes_secret_must_exist_and_cannot_be_removed()
    {
        var web = Sites.Service("web", Site with { BasicAuth = new() { Secret = "users" } });
        Assert.Equal("'basic_auth' of route shop.example: there is no secret of that name", await RefusedAsync(web));
        var users = "# staff\r\nann:{SHA}x\r\n"u8.ToArray();
        Scene.Do(new CreateSecret(Scene.Ids.Next(), new() { Name = "users", Data = users }) { At = Scene.Now });
        await CreateAsync(web);
        Assert.Contains("web", await RefusalAsync("DELETE", "/secrets/users"), StringComparison.Ordinal);
        var served = ServedRoutes.From(State, State.RouteIndex.ByService[Stored("web").Id]);
        Assert.Equal(["ann:{SHA}x"], Assert.Single(served.Routes).BasicAuth!.Users);
    }

    [Fact]
    public async Task A_service_that_no_proxy_could_reach_is_refused()
    {
        Scene.Do(new CreateNetwork(new(Scene.Ids.Next()), new() { Name = "back", Internal = true }) { At = Scene.Now });
        Assert.Equal(
            "the proxy cannot reach service web: give it a network of the cluster that is not internal",
            await RefusedAsync(Scene.On(Sites.Service("web", Site), "back")));
        Assert.Equal(
            "service web is on its host's network, so its routes have to name their port",
            await RefusedAsync(Scene.On(Sites.Service("web", Site), "host")));
    }

    [Fact]
    public async Task The_first_route_replaces_a_task_without_a_network_and_a_further_one_does_not()
    {
        await CreateAsync(Scene.Spec("web"));
        Converge();
        Assert.Empty(Scene.Tasks.Single(t => t.IsServing).NetworksAttachments);
        await UpdateAsync("web", spec => spec with { Orch = new() { Routes = [Site] } });
        Converge();
        var routed = Scene.Tasks.Single(t => t.IsServing);
        Assert.True(State.Networks[Assert.Single(routed.NetworksAttachments).NetworkId].Ingress);

        await UpdateAsync("web", spec => spec with { Orch = new() { Routes = [Site, new() { Host = "next.example" }] } });
        Converge();
        Assert.Equal(routed.Id, Scene.Tasks.Single(t => t.IsServing).Id);
    }

    private Task<string> RefusedAsync(ServiceSpec spec) => RefusalAsync("POST", "/services/create", Json(spec));

    private Task<ApiCall> ConfigureAsync(ProxyConfig? config) =>
        SendAsync("POST", $"/swarm/update?version={State.Swarm!.Version.Index}", Json(State.Swarm.Spec with { Proxy = config }));
}
