using Orchestrator.Manager.Routes.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Users;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The deployer ci writes the stack shop, and an admin the stack hr, whose router names the middleware auth.</summary>
public sealed class SharedNamePolicyTests
{
    private const string Router = "'traefik.enable':'true','traefik.http.routers.a.rule':'Host(`hr.example`)',"
        + "'traefik.http.routers.a.middlewares':'auth'";
    private const string Refusal = "a deployer of another stack";

    [Fact]
    public async Task An_admins_route_does_not_get_a_deployers_middleware()
    {
        var scene = await WithTraefikAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
        await AssertRefusedAsync(scene, "PUT", "/orch/stacks/hr", In("hr", Router));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", $"{Router},{Auth("2")}"));
    }

    [Fact]
    public async Task A_middleware_is_shared_from_a_stack_without_deployers()
    {
        var scene = await WithTraefikAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/infra", In("infra", Auth("1")));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        Assert.Equal("10.0.0.1", Assert.Single(Assert.Single(scene.State.RouteIndex.OfHost("hr.example")).Allow));
    }

    [Theory]
    [InlineData("/orch/stacks/shop/rollback?to=1")]
    [InlineData("/orch/services/shop_web/rollback?to=1")]
    public async Task An_admins_rollback_does_not_make_a_deployers_middleware_trusted(string rollback)
    {
        var scene = await WithDroppedAsync();
        await scene.AdminAsync("POST", rollback);
        Assert.Single(scene.State.RouteIndex.Defining("auth"));
        await AssertRefusedAsync(scene, "PUT", "/orch/stacks/hr", In("hr", Router));
    }

    [Theory]
    [InlineData("/orch/stacks/shop/rollback?to=1")]
    [InlineData("/orch/services/shop_web/rollback?to=1")]
    public async Task An_admins_rollback_does_not_bring_a_deployers_middleware_to_a_route(string rollback)
    {
        var scene = await WithDroppedAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/infra", In("infra", Auth("2")));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        await scene.AdminAsync("DELETE", "/services/infra_web");
        await AssertRefusedAsync(scene, "POST", rollback, null);
        await AssertRefusedAsync(scene, "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
    }

    [Fact]
    public async Task A_route_does_not_wait_for_a_middleware_that_an_automatic_rollback_could_bring_back()
    {
        var scene = await WithDroppedAsync();
        await AssertRefusedAsync(scene, "PUT", "/orch/stacks/hr", In("hr", Router));
    }

    [Theory]
    [InlineData("middleware:auth")]
    [InlineData("traefik")]
    public async Task A_grant_lets_a_stack_use_the_middleware_of_another_stacks_deployer(string grant)
    {
        var scene = await WithDroppedAsync();
        scene.Add(new() { Name = "people", Role = UserRole.Deployer, Stacks = ["hr"], Grants = [grant] });
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        await scene.AdminAsync("POST", "/orch/stacks/shop/rollback?to=1");
        Assert.Equal("10.0.0.1", Assert.Single(Assert.Single(scene.State.RouteIndex.OfHost("hr.example")).Allow));
    }

    [Fact]
    public async Task A_deployer_shares_a_middleware_among_its_own_stacks()
    {
        var scene = await WithTraefikAsync();
        scene.Add(new() { Name = "both", Role = UserRole.Deployer, Stacks = ["infra", "hr"] });
        await scene.SucceedAsync("both", "PUT", "/orch/stacks/infra", In("infra", Auth("1")));
        await scene.SucceedAsync("both", "PUT", "/orch/stacks/hr", In("hr", Router));
        Assert.Equal("10.0.0.1", Assert.Single(Assert.Single(scene.State.RouteIndex.OfHost("hr.example")).Allow));
    }

    [Fact]
    public async Task A_deployers_equal_definition_neither_blocks_nor_outlasts_an_admins()
    {
        var scene = await WithTraefikAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/infra", In("infra", Auth("1")));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        await AssertRefusedAsync(scene, "PUT", "/orch/stacks/infra", In("infra", Auth("2")));
        await AssertRefusedAsync(scene, "DELETE", "/services/infra_web", null);
    }

    [Fact]
    public async Task Reading_the_labels_is_not_switched_on_while_a_route_would_get_a_deployers_middleware()
    {
        var scene = await CreateAsync("traefik");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        Assert.Contains(Refusal, SwitchOn(scene).Refusal?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_route_that_has_a_deployers_middleware_already_is_a_problem_until_it_has_its_own()
    {
        var scene = await CreateAsync("traefik");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", Router));
        var swarm = scene.State.Swarm!;
        scene.Do(new UpdateSwarm(swarm.Version.Index, swarm.Spec with { Proxy = new() { TraefikLabels = true } }) { At = scene.Scene.Now });

        var problem = Assert.Single(ListProblems()).Rendered();
        Assert.Equal("service hr_web has a route that depends on another stack's deployer", problem.Summary);
        Assert.Contains($"the middleware auth, which {Refusal}", problem.Message, StringComparison.Ordinal);

        var renamed = $"{Router},{Auth("2")}".Replace("auth", "own", StringComparison.Ordinal);
        await scene.AdminAsync("PUT", "/orch/stacks/hr", In("hr", renamed));
        Assert.Empty(ListProblems());

        IEnumerable<ClusterProblem> ListProblems() => scene.State.RouteIndex.ByService.Values
            .SelectMany(service => RouteProblems.List(scene.State, service, scene.Scene.Now))
            .Where(found => found.Type == ProblemTypes.RouteLabelIgnored);
    }

    [Theory]
    [InlineData("forwardauth.address':'http://login:9091/", false)]
    [InlineData("forwardauth.address':'https://login.example/", false)]
    [InlineData("forwardauth.address':'http://shop_web:9091/", true)]
    [InlineData("errors.status':'500','traefik.http.middlewares.auth.errors.service':'pages", false)]
    public async Task A_deployers_service_serves_an_admins_route_only_under_its_own_name(string option, bool isAdmitted)
    {
        var scene = await WithTraefikAsync("network:bank_net", "alias:login");
        const string Labels = "'orch.routes':'login.example','traefik.http.services.pages.loadbalancer.server.port':'80'";
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Labels, "{'Target':'bank_net','Aliases':['login']}"));
        var stack = In("hr", $"{Router},'traefik.http.middlewares.auth.{option}'", "{'Target':'bank_net'}");
        await (isAdmitted ? scene.AdminAsync("PUT", "/orch/stacks/hr", stack) : AssertRefusedAsync(scene, "PUT", "/orch/stacks/hr", stack));
    }

    private static async Task AssertRefusedAsync(UserScene scene, string method, string path, string? body)
    {
        var call = await scene.SendAsync(null, method, path, body);
        Assert.Contains(Refusal, call.Text, StringComparison.Ordinal);
        Assert.Equal(409, call.Status);
    }

    private static async Task<UserScene> WithTraefikAsync(params string[] grants)
    {
        var scene = await CreateAsync(grants);
        Assert.Null(SwitchOn(scene).Refusal);
        return scene;
    }

    /// <summary>Version 1 of shop defines the middleware, and version 2 does not.</summary>
    private static async Task<UserScene> WithDroppedAsync()
    {
        var scene = await WithTraefikAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", Auth("1")));
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", In("shop", "'version':'2'"));
        return scene;
    }

    private static Outcome SwitchOn(UserScene scene) => scene.Propose(
        new UpdateSwarm(scene.State.Swarm!.Version.Index, scene.State.Swarm.Spec with { Proxy = new() { TraefikLabels = true } })
        {
            At = scene.Scene.Now,
        });

    private static string Auth(string client) => $"'traefik.http.middlewares.auth.ipallowlist.sourcerange':'10.0.0.{client}'";

    private static string In(string stack, string labels, string network = "") => Stack(
        $"{{'Name':'{stack}_web','Labels':{{'com.docker.stack.namespace':'{stack}',{labels}}},"
        + $"'TaskTemplate':{{'ContainerSpec':{{'Image':'web:1'}},'Networks':[{network}]}}}}");
}
