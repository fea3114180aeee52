using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Routes;

/// <summary>The flags of <c>service create</c> and <c>update</c> for routes and for a canary's share of them.</summary>
public sealed class RouteFlagTests
{
    private const string Web = """
        {"ID":"s","Spec":{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"web:1"}},"Orch":{"Canary":{"Replicas":2,"Weight":5},
        "Routes":[{"Host":"a.example"},{"Host":"a.example","Path":"/","Match":"exact"},{"Host":"a.example","Path":"/api/","Match":"prefix"}]}}}
        """;

    [Fact]
    public async Task A_new_service_gets_each_route_with_its_options()
    {
        await using var engine = await EngineAsync();
        var spec = await SendAsync(
            engine, "create", "--no-resolve-image", "--route", "http://A.example", "--route",
            "a.example/admin,port=81,strip_prefix,allow=10.0.0.0/8,allow=::1,\"response_headers.Vary=a, \"\"b\"\"\"", "web:1");
        Assert.Equal(
            [
                "host=a.example tls=false",
                "host=a.example path=/admin port=81 strip_prefix=/admin response_headers.Vary=a, \"b\" allow=10.0.0.0/8 allow=::1",
            ],
            Texts(spec));
    }

    [Theory]
    [InlineData("--route-add", "a.example,port=81", "host=a.example path=/ match=exact|host=a.example path=/api/ match=prefix|host=a.example port=81")]
    [InlineData("--route-rm", "A.example", "host=a.example path=/ match=exact|host=a.example path=/api/ match=prefix")]
    [InlineData("--route-rm", "a.example/,match=exact", "host=a.example|host=a.example path=/api/ match=prefix")]
    [InlineData("--route-rm", "a.example/api", "host=a.example|host=a.example path=/ match=exact")]
    public async Task An_update_replaces_or_removes_only_the_route_that_it_names(string flag, string value, string expected)
    {
        await using var engine = await EngineAsync();
        var spec = await SendAsync(engine, "update", flag, value, "web");
        Assert.Equal((expected, 5), (string.Join('|', Texts(spec)), spec.Orch!.Canary!.Weight));
    }

    [Fact]
    public async Task A_TCP_route_stands_beside_the_routes_of_its_host()
    {
        await using var engine = await EngineAsync();
        var spec = await SendAsync(engine, "update", "--route-add", "a.example,protocol=tcp,port=1883,published=8883", "web");
        Assert.Equal(
            ["a.example", "a.example/", "a.example/api/", "a.example:8883"],
            spec.Orch!.Routes.Select(route => $"{RouteClaim.From(route)}"));
    }

    [Fact]
    public async Task All_mistakes_are_named_at_once_and_nothing_is_sent()
    {
        await using var engine = await EngineAsync();
        var ran = await engine.RunAsync(
            "service", "update", "--route-add", "b.example,prot=1,allow=10.0.0.1,10.0.0.2", "--route-rm", "c.example", "web");
        Assert.Equal(
            """
            --route-add 'b.example': '10.0.0.2' is not OPTION=VALUE: repeat the option for a list, and put a field with a comma in double quotes
            --route-add 'b.example': a route has no option 'prot': did you mean 'port'?
            --route-rm 'c.example': the service has no such route of its own

            """,
            ran.Error);
        Assert.DoesNotContain(engine.Calls, c => c.Call.StartsWith("POST", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--canary-weight", "10%", 10, null)]
    [InlineData("--canary-weight", "none", null, null)]
    [InlineData("--canary-max-errors", "0.5%", 5, 0.005)]
    public async Task A_canary_s_share_changes_and_its_other_settings_stay(string flag, string value, int? weight, double? errors)
    {
        await using var engine = await EngineAsync();
        Assert.Equal(
            new() { Replicas = 2, Weight = weight, MaxErrorShare = errors },
            (await SendAsync(engine, "update", flag, value, "web")).Orch!.Canary);
    }

    [Fact]
    public async Task Inspect_shows_the_routes_and_the_canary_s_weight()
    {
        await using var engine = await EngineAsync();
        var text = (await engine.RunAsync("service", "inspect", "--pretty", "web")).Out;
        Assert.Contains(" Weight:\t5%\n", text, StringComparison.Ordinal);
        Assert.Contains("Routes:\n a.example\n a.example/\n  match = exact\n", text, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Texts(ServiceSpec spec) =>
        spec.Orch!.Routes.Select(route => string.Join(' ', RouteText.Options(route).Select(option => $"{option.Key}={option.Value}")));

    private static async Task<FakeEngine> EngineAsync() => (await FakeEngine.StartAsync())
        .On("GET /services/web", Web).On("GET /services", "[]").On("GET /tasks", "[]").On("GET /networks", "[]").On("GET /nodes", "[]")
        .On("GET /orch/routes", "[]").On("POST /services/s/update", "{}").On("POST /services/create", """{"ID":"s"}""");

    private static async Task<ServiceSpec> SendAsync(FakeEngine engine, string command, params string[] args)
    {
        var ran = await engine.RunAsync(["service", command, "--detach", .. args]);
        Assert.Equal((0, ""), (ran.Code, ran.Error));
        var body = engine.Calls.Single(c => c.Call.StartsWith("POST", StringComparison.Ordinal)).Body;
        return ModelJson.Read<ServiceSpec>(Encoding.UTF8.GetBytes(body));
    }
}
