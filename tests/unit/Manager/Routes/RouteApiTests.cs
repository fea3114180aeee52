using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary><c>GET /orch/routes</c> says where each route leads, or why it leads nowhere.</summary>
public sealed class RouteApiTests : AppliedApiScene
{
    private static readonly HttpRoute Site = new() { Host = "shop.test" };

    private ServiceTask Serving => Scene.Tasks.Single(task => task.IsServing);

    private string Address => Serving.NetworksAttachments[0].Addresses[0].Split('/')[0];

    [Fact]
    public async Task A_cluster_without_routes_lists_none() => Assert.Empty(await ListAsync());

    [Fact]
    public async Task Each_route_has_its_address_its_backends_and_its_certificate()
    {
        Configure(new() { HttpsPort = 8443 });
        await RunAsync(
            new() { Host = "www.shop.test", Redirect = Site.Host },
            Site with { Path = "/api", Port = 81, Schemes = RouteSchemes.Http }, Site);
        Report(new() { Listens = ["80/tcp", "81/tcp"] });
        var rows = await ListAsync();
        Assert.Equal(["https://shop.test:8443", "http://shop.test/api", "https://www.shop.test:8443"], rows.Select(row => row.Url));
        Assert.Equal([$"{Address}:80", $"{Address}:81", ""], rows.Select(row => string.Join(' ', row.Backends)));
        Assert.Equal([CertificateSource.Private, null, CertificateSource.Private], rows.Select(row => row.Certificate?.Source));
        Assert.Empty(rows.SelectMany(row => row.Problems));
    }

    [Theory]
    [InlineData("3000/tcp 53/udp", 3000, null)]
    [InlineData("8080/tcp 9090/tcp", 8080, null)]
    [InlineData("3000/tcp 9090/tcp", null, "the program listens on the ports 3000, 9090: specify one in the route")]
    [InlineData("53/udp", null, "the program listens on no TCP port below 32768 at 0.0.0.0: specify its port in the route")]
    public async Task A_route_without_a_port_takes_the_only_one_or_a_usual_one(string listens, int? port, string? problem)
    {
        await RunAsync(Site);
        Report(new() { Listens = listens.Split(' ') });
        var row = Assert.Single(await ListAsync());
        Assert.Equal(
            (port is null ? null : $"{Address}:{port}", problem), (row.Backends.SingleOrDefault(), row.Problems.SingleOrDefault()));
    }

    [Fact]
    public async Task A_closed_port_and_a_lost_task_are_problems()
    {
        await RunAsync(Site with { Port = 8000 });
        Report(new() { PortMismatch = new() { Closed = ["8000/tcp"], Open = ["80/tcp"], IsTotal = true } });
        Assert.Equal("the program listens on 80/tcp, not on 8000/tcp", await ProblemAsync());
        Scene.Do(new SetNodeState(Serving.NodeId, NodeState.Down, "silent") { At = Scene.Now });
        Assert.Equal("no task of the service serves", await ProblemAsync());
    }

    [Fact]
    public async Task A_route_whose_secret_has_no_users_is_not_served()
    {
        Scene.Do(new CreateSecret(Scene.Ids.Next(), new() { Name = "users", Data = "hunter2"u8.ToArray() }) { At = Scene.Now });
        await RunAsync(Site with { Port = 80, BasicAuth = new() { Secret = "users" } });
        Assert.Equal("it is not served, because secret users has no line of the form NAME:HASH", await ProblemAsync());
        Assert.Empty(ServedRoutes.From(State, State.RouteIndex.ByService[Stored("web").Id]).Routes);
    }

    [Fact]
    public async Task The_users_in_a_secret_are_not_in_the_response()
    {
        Scene.Do(new CreateSecret(Scene.Ids.Next(), new() { Name = "users", Data = "ann:{SHA}digest"u8.ToArray() }) { At = Scene.Now });
        await RunAsync(Site with { Port = 80, BasicAuth = new() { Secret = "users" } });
        Assert.DoesNotContain("digest", (await SucceedAsync("GET", "/orch/routes")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_label_that_no_node_has_is_a_problem()
    {
        Configure(new() { NodeLabel = "edge" });
        await RunAsync(Site with { Port = 80 });
        Assert.Equal("no node runs a proxy: none has the label edge", await ProblemAsync());
    }

    [Fact]
    public async Task A_proxy_that_cannot_listen_is_a_problem_of_every_route()
    {
        await RunAsync(Site with { Port = 80 });
        Scene.Do(new RegisterNode(new("node-2"), Scene.NodeOf(2).Description!, "")
        {
            At = Scene.Now, Rules = ApplyRules.Newest,
            Conditions = [new() { Type = ConditionTypes.ProxyFailing, Subject = "80/tcp", Message = "nginx has port 80" }],
        });
        Assert.Equal("on node host-2, nginx has port 80", await ProblemAsync());
    }

    [Theory]
    [InlineData(true, 443, false, true)]
    [InlineData(false, 443, false, false)]
    [InlineData(true, 80, false, false)]
    [InlineData(true, 443, true, false)]
    public async Task A_route_is_blocked_if_every_firewall_denies_its_port_to_all(bool isEverywhere, int port, bool excepts, bool isBlocked)
    {
        await RunAsync(Site with { Port = 80, Schemes = RouteSchemes.Https });
        foreach (var node in Scene.State.Nodes.Values.Skip(isEverywhere ? 0 : 1).ToList())
        {
            var description = node.Description! with { DeniedPorts = [new("tcp", port, port) { HasExceptions = excepts }] };
            Scene.Do(new RegisterNode(node.Id, description, "") { At = Scene.Now, Rules = ApplyRules.Newest });
        }

        var row = Assert.Single(await ListAsync());
        Assert.Equal((isBlocked, isBlocked ? 1 : 0), (row.IsBlocked, row.Problems.Count));
        Assert.Equal(port == 443 && !excepts ? Scene.State.Nodes.Count - (isEverywhere ? 0 : 1) : 0, row.DeniedOn.Count);
    }

    [Fact]
    public async Task A_route_names_the_nodes_that_deny_the_port_of_its_URL_although_HTTP_is_open()
    {
        await RunAsync(Site with { Port = 80 });
        Scene.Do(new JoinNode(Scene.NodeOf(7)) { At = Scene.Now });
        var node = Scene.State.Nodes[Scene.NodeOf(7).Id];
        var description = node.Description! with { DeniedPorts = [new("tcp", 443, 443)] };
        Scene.Do(new RegisterNode(node.Id, description, "") { At = Scene.Now, Rules = ApplyRules.Newest });

        var row = Assert.Single(await ListAsync());

        Assert.Equal([description.Hostname], row.DeniedOn);
        Assert.False(row.IsBlocked);
    }

    private Task<IReadOnlyList<RouteOverview>> ListAsync() => GetAsync<IReadOnlyList<RouteOverview>>("/orch/routes");

    private async Task<string> ProblemAsync() => Assert.Single(Assert.Single(await ListAsync()).Problems);

    private async Task RunAsync(params HttpRoute[] routes)
    {
        await CreateAsync(Sites.Service("web", routes));
        Converge();
    }

    private void Report(ServiceTaskStatus status) => Scene.Report(Serving, status with { State = TaskState.Running }, ApplyRules.Newest);

    private void Configure(ProxyConfig config) =>
        Scene.Do(new UpdateSwarm(State.Swarm!.Version.Index, State.Swarm.Spec with { Proxy = config })
        {
            At = Scene.Now, Rules = ApplyRules.Newest,
        });
}
