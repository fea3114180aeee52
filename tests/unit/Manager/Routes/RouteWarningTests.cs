using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;
using Orchestrator.Tests.Unit.Shared.Routes;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>The manager's responses to changes of routes, and the routes that follow from the labels of several services.</summary>
public sealed class RouteWarningTests : AppliedApiScene
{
    private const string Rule = "traefik.http.routers.r.rule=Host(`a.test`)";

    [Fact]
    public async Task A_deploy_warns_until_an_authority_can_sign_its_public_names()
    {
        var stack = new StackSpec { Services = [Routed("shop.example", "*.shop.example", "shop.localhost")] };
        Assert.Equal(
            "WARNING: no certificate is ordered for shop.example, *.shop.example, because no certificate authority is named. "
                + "Name one with: orch swarm update --acme-directory letsencrypt",
            Assert.Single(await WarningsAsync(stack)));
        await SetAsync(spec => spec with { Acme = new() { Directory = "https://ca.test/dir" } });
        Assert.Contains(
            "for *.shop.example, because that needs a DNS", Assert.Single(await WarningsAsync(stack)), StringComparison.Ordinal);
        await SetAsync(spec => spec with { Acme = spec.Acme! with { DnsHook = "dns" } });
        Assert.Empty(await WarningsAsync(stack));
    }

    [Fact]
    public async Task A_stock_client_keeps_the_routes_and_a_stack_without_them_removes_them()
    {
        await DeployAsync(new() { Services = [Routed("a.test")] });
        await UpdateAsync("shop_web", spec => spec with { Orch = null });
        Assert.Equal(["a.test"], RoutesOf("shop_web"));
        await DeployAsync(new() { Services = [Member("shop_web")] });
        Assert.Empty(RoutesOf("shop_web"));
    }

    [Fact]
    public async Task The_history_names_each_route_that_has_changed()
    {
        await CreateAsync(Routed("a.test", "b.test"));
        await UpdateAsync(
            "shop_web", spec => spec with { Orch = new() { Routes = [spec.Orch!.Routes[0], new() { Host = "b.test", Port = 81 }] } });
        var history = await GetAsync<IReadOnlyList<HistoryEntry>>("/orch/services/shop_web/history");
        var change = history[^1].Changes.Single().Settings.Single();
        Assert.Equal(("x-orch.routes[b.test].port", null, "81"), (change.Name, change.Before, change.After));
    }

    [Fact]
    public async Task Labels_for_Traefik_count_only_while_the_switch_is_on()
    {
        Assert.Empty(Warnings(await CreateAsync(Labelled("web", Rule, "traefik.colour=red"))));
        Assert.Empty(RoutesOf("web"));
        await SetAsync(spec => spec with { Proxy = TraefikLabelTests.Config(TraefikLabelTests.Exposed) });
        Assert.Equal(["a.test tls=optional"], RoutesOf("web"));
        await SetAsync(spec => spec with { Proxy = new() });
        Assert.Empty(RoutesOf("web"));
    }

    [Fact]
    public async Task A_route_follows_the_middleware_of_another_service_and_is_withheld_without_it()
    {
        const string Range = "traefik.http.middlewares.lan.ipallowlist.sourcerange";
        await SetAsync(spec => spec with { Proxy = TraefikLabelTests.Config(TraefikLabelTests.Exposed) });
        Assert.Equal(
            ["WARNING: web: label 'traefik.http.routers.r.middlewares': the route is not served: no service defines the middleware lan"],
            Warnings(await CreateAsync(Labelled("web", Rule, "traefik.http.routers.r.middlewares=lan@swarm"))));
        Assert.Equal(["a.test withheld"], RoutesOf("web"));
        await CreateAsync(Labelled("guards", $"{Range}=10.0.0.0/8"));
        Assert.Equal(["a.test tls=optional allow=10.0.0.0/8"], RoutesOf("web"));
        await UpdateAsync("guards", _ => Labelled("guards", $"{Range}=192.0.2.7"));
        Assert.Equal(["a.test tls=optional allow=192.0.2.7"], RoutesOf("web"));
        await CreateAsync(Labelled("other", $"{Range}=0.0.0.0/0"));
        Assert.Equal(["a.test withheld"], RoutesOf("web"));
        await SucceedAsync("DELETE", "/services/other");
        await SucceedAsync("DELETE", "/services/guards");
        Assert.Equal(["a.test withheld"], RoutesOf("web"));
    }

    private static ServiceSpec Routed(params string[] hosts) =>
        Member("shop_web") with { Orch = new() { Routes = [.. hosts.Select(host => new HttpRoute { Host = host })] } };

    private static ServiceSpec Labelled(string name, params string[] labels) => RoutedSpecs.Labelled(labels) with { Name = name };

    /// <summary>Without the warning that no registry has the image.</summary>
    private static IEnumerable<string> Warnings(ApiCall call) =>
        ModelJson.Read<ServiceUpdateReply>(call.Bytes).Warnings.Where(line => line.StartsWith("WARNING", StringComparison.Ordinal));

    private async Task<IEnumerable<string>> WarningsAsync(StackSpec stack) =>
        Warnings(await SucceedAsync("PUT", "/orch/stacks/shop", Json(stack)));

    private async Task SetAsync(Func<SwarmSpec, SwarmSpec> change) =>
        await SucceedAsync("POST", $"/swarm/update?version={State.Swarm!.Version.Index}", Json(change(State.Swarm.Spec)));

    private IEnumerable<string> RoutesOf(string service) => State.RouteIndex.ByService.GetValueOrDefault(Stored(service).Id) is { } found
        ? RoutedSpecs.Lines(new(found.Routes, found.Withheld, []))
        : [];
}
