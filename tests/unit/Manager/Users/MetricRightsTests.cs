using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>A metric's command needs the rights of an exec in its service.</summary>
public sealed class MetricRightsTests
{
    [Fact]
    public async Task A_deployer_reads_a_metric_in_its_own_stack()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack($"{Redis("")},{Worker("redis")}"));
    }

    [Theory]
    [InlineData("bank_db")]
    [InlineData("eu_db")]
    public async Task A_service_of_another_stack_cannot_be_named(string name)
    {
        var scene = await CreateAsync();
        var other = Service().Replace("shop_web", "shop_eu_db", StringComparison.Ordinal)
            .Replace("'shop'", "'shop_eu'", StringComparison.Ordinal);
        await scene.AdminAsync("PUT", "/orch/stacks/shop_eu", Stack(other));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(Worker(name)), $"stack shop has no service {name}", status: 400);
    }

    [Fact]
    public async Task A_service_of_its_stack_with_rights_from_an_admin_is_refused()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Redis("'Orch':{'Privileged':true}")));
        await scene.RefusedAsync("POST", "/services/create", Worker("redis"), "to run a command in shop_redis");
    }

    private static string Redis(string container) => Service(container).Replace("shop_web", "shop_redis", StringComparison.Ordinal);

    private static string Worker(string source) =>
        Service(service: $"'Orch':{{'Autoscale':{{'Max':3,'Metric':{{'Service':'{source}','Command':'llen','Target':1}}}}}}");
}
