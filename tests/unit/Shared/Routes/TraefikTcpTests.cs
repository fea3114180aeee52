using Orchestrator.Shared.Previews;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Tests.Unit.Shared.Routes;

/// <summary>The labels here stand below <c>traefik.tcp</c>. A problem is shown by the label that it names.</summary>
public sealed class TraefikTcpTests
{
    private const string Rule = "routers.a.rule=HostSNI(`a.test`)", Tls = "routers.a.tls=true", Mqtt = "routers.a.entrypoints=mqtt";
    private const string Port = "services.s.loadbalancer.server.port=1883", Using = "routers.a.middlewares=m";
    private const string Served = "a.test:8883 port=1883 protocol=tcp published=8883", Withheld = "a.test:8883 withheld";

    private static readonly string[] Options =
    [
        TraefikLabelTests.Exposed, "entrypoints.mqtt.address=:8883/tcp", "entrypoints.local.address=127.0.0.1:9000",
        "entrypoints.websecure.address=:443", "certificatesresolvers.dns.acme.dnschallenge.provider=hetzner",
    ];

    [Theory]
    [InlineData(Served, Rule, Tls, Mqtt)]
    [InlineData("a.test:https port=1883 protocol=tcp", Rule, Tls, "routers.a.entrypoints=websecure")]
    [InlineData(Served + " allow=10.0.0.0/8 allow=::1", Rule, Tls, Mqtt, Using, "middlewares.m.ipallowlist.sourcerange=10.0.0.0/8, ::1")]
    [InlineData(Served + " allow=10.0.0.0/8", Rule + " && ClientIP(`10.0.0.0/8`)", Tls, Mqtt)]
    [InlineData(Served, Rule, Tls, Mqtt, "routers.a.tls.passthrough=false", "routers.a.service=s@swarm")]
    [InlineData("*.a.test:8883 port=1883 protocol=tcp published=8883", @"routers.a.rule=HostSNIRegexp(`^.+\.a\.test$`)", Tls, Mqtt)]
    [InlineData(
        "a.example:8883 port=1883 protocol=tcp published=8883 challenge=dns", "routers.a.rule=HostSNI(`a.example`)", Mqtt,
        "routers.a.tls.certresolver=dns")]
    public void A_router_that_ends_TLS_becomes_a_TCP_route(string routes, params string[] labels) =>
        Assert.Equal((routes, ""), Read([Port, .. labels]));

    [Theory]
    [InlineData("routers.a.tls.passthrough", Rule, Mqtt, "routers.a.tls.passthrough=true")]
    [InlineData("routers.a.rule", "routers.a.rule=HostSNI(`*`)", Mqtt)]
    [InlineData("routers.a.rule", "routers.a.rule=HostSNI(`*`)", Mqtt, Tls)]
    [InlineData("routers.a.rule", "routers.a.rule=Host(`a.test`)", Mqtt, Tls)]
    [InlineData("routers.a.entrypoints", Rule, Tls, "routers.a.entrypoints=unknown")]
    [InlineData("routers.a.entrypoints", Rule, Tls, "routers.a.entrypoints=local")]
    [InlineData("routers.a.entrypoints", Rule, Tls, "routers.a.entrypoints=web")]
    public void A_router_that_cannot_work_opens_no_port_and_names_its_label(string label, params string[] labels) =>
        Assert.Equal(("", label), Read([Port, .. labels]));

    [Theory]
    [InlineData("routers.a.middlewares", Rule, Port, Using)]
    [InlineData("middlewares.m.ipallowlist.sourcerang", Rule, Port, Using, "middlewares.m.ipallowlist.sourcerang=10.0.0.0/8")]
    [InlineData("routers.a.rule", Rule, Port, Using, "middlewares.m.ipallowlist.sourcerange=office")]
    [InlineData("routers.a.tls.options", Rule, Port, "routers.a.tls.options=mtls@file")]
    [InlineData("routers.a.rule", Rule + " && ALPN(`mqtt`)", Port)]
    [InlineData("services.s.loadbalancer.proxyprotocol.version", Rule, Port, "services.s.loadbalancer.proxyprotocol.version=2")]
    [InlineData("routers.a.rule", Rule)]
    public void A_router_that_is_not_understood_is_withheld(string label, params string[] labels) =>
        Assert.Equal((Withheld, label), Read([Tls, Mqtt, .. labels]));

    [Fact]
    public void A_router_without_entry_points_opens_no_other_port_than_that_of_HTTPS() =>
        Assert.Equal("a.test:https port=1883 protocol=tcp", Read([Rule, Tls, Port]).Routes);

    [Fact]
    public void An_open_router_does_not_get_the_clients_of_a_protected_one_with_priority() => Assert.Equal(
        (Served + " allow=10.0.0.1", "routers.b.rule"),
        Read([Rule + " && ClientIP(`10.0.0.1`)", Tls, Mqtt, Port, "routers.b.rule=HostSNI(`a.test`)", "routers.b.tls=true",
            "routers.b.entrypoints=mqtt"]));

    [Fact]
    public void No_router_is_served_while_a_node_lacks_TCP_routes() =>
        Assert.Equal(("", "routers.a.rule"), Read([Rule, Tls, Mqtt, Port], TraefikSupport.Pages));

    [Theory]
    [InlineData(8883, 0)]
    [InlineData(1883, 1)]
    public void A_port_that_the_service_publishes_stays_its_own(int published, int routes)
    {
        var spec = RoutedSpecs.Labelled([.. new[] { Rule, Tls, Mqtt, Port }.Select(label => $"traefik.tcp.{label}")]) with
        {
            EndpointSpec = new() { Ports = [new() { TargetPort = 1883, PublishedPort = published }] },
        };
        Assert.Equal(routes, RouteLabels.Effective(spec, TraefikLabelTests.Config(Options)).Routes.Count);
    }

    [Fact]
    public void A_preview_knows_the_server_names() =>
        Assert.Equal(["a.test"], PreviewRules.ListHosts(RoutedSpecs.Labelled($"traefik.tcp.{Rule} || HostSNI(`*`)")));

    private static (string Routes, string Labels) Read(string[] labels, TraefikSupport support = TraefikSupport.Full)
    {
        var spec = RoutedSpecs.Labelled([.. labels.Select(label => $"traefik.tcp.{label}")]);
        var found = RouteLabels.Effective(spec, TraefikLabelTests.Config(Options), null, support);
        var named = found.Problems.Select(problem => problem.Split('\'')[1]["traefik.tcp.".Length..]);
        return (string.Join('|', RoutedSpecs.Lines(found)), string.Join(' ', named));
    }
}
