using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Routing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class RouteTableTests
{
    private readonly ServedTable table = new(new("unused"));

    [Theory]
    [InlineData("shop.test", "/", "root")]
    [InlineData("shop.test", "/api", "api")]
    [InlineData("shop.test", "/api/users", "api")]
    [InlineData("shop.test", "/apis", "root")]
    [InlineData("shop.test", "/API", "root")]
    [InlineData("shop.test", "/api/health", "exact")]
    [InlineData("shop.test", "/api/health/", "api")]
    [InlineData("shop.test", "/images", "prefix")]
    [InlineData("shop.test", "/%C3%BCber/uns", "unicode")]
    [InlineData("a.shop.test", "/", "wildcard")]
    [InlineData("own.shop.test", "/own", "own")]
    [InlineData("own.shop.test", "/other", "wildcard")]
    [InlineData("a.b.shop.test", "/", null)]
    [InlineData("a.b.shop.test", "/any", "any")]
    public void The_most_specific_host_and_the_longest_path_win(string host, string path, string? service)
    {
        Add("root", new() { Host = "shop.test" });
        Add("exact", new() { Host = "shop.test", Path = "/api/health", Match = PathMatch.Exact });
        Add("api", new() { Host = "shop.test", Path = "/api" });
        Add("prefix", new() { Host = "shop.test", Path = "/im", Match = PathMatch.Prefix });
        Add("unicode", new() { Host = "shop.test", Path = "/über" });
        Add("wildcard", new() { Host = "*.shop.test" });
        Add("own", new() { Host = "own.shop.test", Path = "/own" });
        Add("any", new() { Host = "*", Path = "/any" });

        Assert.Equal(service, Find(host, path, [])?.Balancer.ServiceName);
    }

    [Theory]
    [InlineData("/ADMIN", true)]
    [InlineData("/admin%2Fusers", true)]
    [InlineData("/%2Fadmin", true)]
    [InlineData("/admin;x=1/users", true)]
    [InlineData("/;x/admin", true)]
    [InlineData("/admin\\users", true)]
    [InlineData("/metrics/", true)]
    [InlineData("/administrator", false)]
    [InlineData("/metrics/x", false)]
    [InlineData("/a%2Fadmin", false)]
    public void A_path_that_a_task_may_read_as_a_guarded_one_has_that_guard_too(string path, bool isGuarded)
    {
        Add("root", new() { Host = "shop.test" });
        Add("admin", new() { Host = "shop.test", Path = "/admin", Allow = ["10.0.0.0/8"] });
        Add("metrics", new() { Host = "shop.test", Path = "/metrics", Match = PathMatch.Exact, Allow = ["10.0.0.0/8"] });
        var guards = new List<ServedRoute>();

        Assert.Equal("root", Find("shop.test", path, guards)?.Balancer.ServiceName);
        Assert.Equal(isGuarded, guards.Count > 0);
    }

    [Fact]
    public void A_change_leaves_the_routes_of_other_services_as_they_are()
    {
        for (var i = 0; i < 100; i++)
            Add($"s{i}", new() { Host = "shop.test", Path = $"/p{i}" });
        var before = Find("shop.test", "/p17/x", []);

        Add("s1", new() { Host = "other.test" });

        Assert.Same(before, Find("shop.test", "/p17/x", []));
        Assert.Null(Find("shop.test", "/p1", []));
        Assert.All(Enumerable.Range(2, 98), i => Assert.Equal($"s{i}", Find("shop.test", $"/p{i}", [])?.Balancer.ServiceName));
    }

    [Fact]
    public void A_complete_change_removes_the_rest_and_keeps_the_counters_and_backends_that_stay()
    {
        var kept = TestProxy.Service("kept", [new() { Host = "kept.test" }], new RouteBackend { Address = "10.0.0.1", Port = 80 });
        table.Apply(kept);
        Add("gone", new() { Host = "gone.test" });
        var before = Find("kept.test", "/", [])!;
        var backend = before.Balancer.Backends[0];

        table.Apply(kept with { Complete = true });

        Assert.Null(Find("gone.test", "/", []));
        Assert.Same(before.Counters, Find("kept.test", "/", [])!.Counters);
        Assert.Same(backend, Find("kept.test", "/", [])!.Balancer.Backends[0]);
    }

    [Fact]
    public void A_route_whose_protection_is_invalid_is_withheld_and_reported()
    {
        Add("web", new() { Host = "shop.test", Allow = ["10.0.0.0/8", "office"] });

        Assert.True(Find("shop.test", "/", [])!.IsWithheld);
        Assert.Equal(
            ["route shop.test: it is not served, because 'office' is not an address or a range"],
            table.FindProblems(new(TimeProvider.System)));
    }

    [Fact]
    public void A_change_with_an_invalid_backend_changes_nothing()
    {
        Assert.Throws<InvalidDataException>(
            () => table.Apply(TestProxy.Service("web", [TestProxy.Plain], new RouteBackend { Address = "db" })));
        Assert.Null(table.State.Snapshot());
    }

    private void Add(string service, HttpRoute route) => table.Apply(TestProxy.Service(service, [route]));

    private ServedRoute? Find(string host, string path, List<ServedRoute> guards) =>
        table.Routes.Find(host, RequestTarget.Parse(path)!.Value, RouteSchemes.Https, new DefaultHttpContext().Request, guards);
}
