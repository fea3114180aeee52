using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>TCP routes claim a server name on a port, and that port on every node.</summary>
public sealed class TcpRouteClaimTests : AppliedApiScene
{
    private static readonly HttpRoute Mqtt = new() { Host = "mqtt.example", Protocol = BackendProtocol.Tcp, Port = 1883, Published = 8883 };
    private static readonly HttpRoute Site = new() { Host = Mqtt.Host, Port = 9001 };

    [Fact]
    public async Task Services_share_a_port_by_their_names_and_a_name_by_their_ports()
    {
        await CreateAsync(Sites.Service("a", Mqtt, Site));
        await CreateAsync(Sites.Service("b", Mqtt with { Host = "b.example" }, Mqtt with { Published = 5671 }));
        await CreateAsync(Sites.Service("c", Mqtt with { Host = "c.example", Published = null }));
        Assert.Equal(409, await TryCreateAsync(Sites.Service("d", Mqtt)));
        Assert.Equal([80, 443, 5671, 8883], State.RouteIndex.ReservedPorts);
        Assert.Equal(
            ["tls://b.example:8883", "tls://c.example:443", "https://mqtt.example", "tls://mqtt.example:5671", "tls://mqtt.example:8883"],
            (await GetAsync<IReadOnlyList<RouteOverview>>("/orch/routes")).Select(row => row.Url));
        await SucceedAsync("DELETE", "/services/b");
        Assert.Equal([80, 443, 8883], State.RouteIndex.ReservedPorts);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(443)]
    public async Task A_name_on_the_HTTPS_port_is_for_HTTPS_or_for_TCP_whichever_came_first(int? published)
    {
        await CreateAsync(Sites.Service("web", Site with { Path = "/api" }));
        Assert.Equal(409, await TryCreateAsync(Sites.Service("broker", Mqtt with { Published = published })));
        await UpdateAsync("web", _ => Sites.Service("web", Site with { Schemes = RouteSchemes.Http }));
        await CreateAsync(Sites.Service("broker", Mqtt with { Published = published }));
        Assert.Equal(409, await TryCreateAsync(Sites.Service("api", Site with { Path = "/api" })));
    }

    [Theory]
    [InlineData(80)]
    [InlineData(2377)]
    [InlineData(2378)]
    [InlineData(8080)]
    public async Task A_port_of_the_cluster_or_of_a_service_is_refused_at_the_route(int port)
    {
        var manager = Scene.NodeOf(9, NodeRole.Manager) with { ManagerStatus = new() { Addr = "192.0.2.9:2377" } };
        Scene.Do(new JoinNode(manager) { At = Scene.Now });
        await CreateAsync(Publishing("web", 8080));
        var broker = Sites.Service("shop_broker", Mqtt with { Published = port }) with { Labels = InShop };
        var refused = await SendAsync("PUT", "/orch/stacks/shop", Json(new StackSpec { Services = [broker] }));
        Assert.Equal(409, refused.Status);
        Assert.Contains("published", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Neither_a_service_nor_the_proxys_HTTP_takes_the_port_later()
    {
        await CreateAsync(Sites.Service("broker", Mqtt));
        Assert.NotEqual(201, await TryCreateAsync(Publishing("web", 8883)));
        var moved = State.Swarm!.Spec with { Proxy = new() { HttpPort = 8883 } };
        Assert.NotEqual(200, (await SendAsync("POST", $"/swarm/update?version={State.Swarm.Version.Index}", Json(moved))).Status);
    }

    [Fact]
    public async Task The_number_of_ports_is_limited()
    {
        var routes = Enumerable.Range(9000, TcpRouteChecks.MaxPorts).Select(port => Mqtt with { Published = port });
        await CreateAsync(Sites.Service("a", routes));
        Assert.Equal(409, await TryCreateAsync(Sites.Service("b", Mqtt)));
        await CreateAsync(Sites.Service("b", Mqtt with { Host = "b.example", Published = 9000 }));
    }

    [Fact]
    public async Task The_proxies_get_a_certificate_and_no_list_of_HTTP_has_the_route()
    {
        await CreateAsync(Sites.Service("broker", Mqtt));
        var served = ServedRoutes.From(State, State.RouteIndex.ByService[Stored("broker").Id]);
        Assert.Equal(8883, Assert.Single(served.Tcp!).Published);
        Assert.Empty(served.Routes.Concat(served.Extended).Concat(served.Withheld));
        Assert.Equal(CertificateSource.Acme, CertificateNeed.Find(State, Mqtt.Host)?.Source);
    }

    [Fact]
    public async Task A_dropped_allow_list_is_a_loss_and_a_removed_TCP_route_opens_nothing_to_HTTP()
    {
        await CreateAsync(Sites.Service("broker", Mqtt with { Allow = ["10.0.0.0/8"] }, Site));
        var path = $"/services/broker/update?version={Stored("broker").Version.Index}";
        Assert.Contains(
            "RouteUnprotected", await RefusalAsync("POST", path, Json(Sites.Service("broker", Mqtt, Site))), StringComparison.Ordinal);
        await UpdateAsync("broker", _ => Sites.Service("broker", Site));
    }

    [Fact]
    public async Task TCP_routes_and_a_node_of_the_last_release_exclude_each_other()
    {
        var node = Scene.NodeOf(9, NodeRole.Worker);
        var join = new JoinNode(node with { Description = node.Description! with { Engine = new() { EngineVersion = "0.15.0" } } })
        {
            At = Scene.Now,
        };
        await CreateAsync(Sites.Service("broker", Mqtt));
        Assert.NotNull(Preflight.Check(State, join));

        await SucceedAsync("DELETE", "/services/broker");
        Assert.Null(Preflight.Check(State, join));
        Scene.Do(join);
        Assert.Equal(400, await TryCreateAsync(Sites.Service("next", Mqtt)));
        await CreateAsync(Sites.Service("web", Site));
    }

    private static ServiceSpec Publishing(string name, int port) =>
        Scene.Publishing(Scene.Spec(name), new PortConfig { TargetPort = 80, PublishedPort = port });

    private async Task<int> TryCreateAsync(ServiceSpec spec) => (await SendAsync("POST", "/services/create", Json(spec))).Status;
}
