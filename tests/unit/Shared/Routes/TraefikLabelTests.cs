using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shared.Routes;

/// <summary>In the labels here, <c>R.</c>, <c>S.</c> and <c>M.</c> stand for the prefixes of routers, services and middlewares.</summary>
public sealed class TraefikLabelTests
{
    internal const string Exposed = "providers.swarm.exposedByDefault=true";

    private const string Site = "R.a.rule=Host(`a.test`)", Tls = "R.a.tls=true", Using = "R.a.middlewares=m";
    private const string User = "ann:$apr1$salt$hash";

    [Theory]
    [InlineData("Host(`A.test`) || Host(\"b.test\")", "a.test|b.test")]
    [InlineData("Host(`a.test`, `b.test`) && PathPrefix(`/api`)", "a.test/api match=prefix|b.test/api match=prefix")]
    [InlineData("Host(`a.test`) && (Path(`/`) || PathRegexp(`^/v1`))", "a.test/ match=exact|a.test/v1 match=prefix")]
    [InlineData("Host(`a.test`) && PathPrefix(`/`)", "a.test")]
    [InlineData("HostRegexp(`{sub:[a-z]+}.a.test`)", "*.a.test")]
    [InlineData(@"HostRegexp(`^.+\.a\.test$`)", "*.a.test")]
    [InlineData("Host(`a.test`) && (ClientIP(`10.0.0.0/8`) || ClientIP(`::1`))", "a.test allow=10.0.0.0/8 allow=::1")]
    public void Each_host_and_path_of_a_rule_becomes_a_route(string rule, string routes) =>
        Assert.Equal((routes, ""), Read($"R.a.rule={rule}", Tls));

    [Theory]
    [InlineData("Host(`a.test`) && ALPN(`h2`)", "a route cannot match by ALPN")]
    [InlineData("Host(`a.test`) && !ClientIP(`10.0.0.0/8`)", "a route cannot exclude hosts or clients with '!'")]
    [InlineData("Host(a.test)", "the rule needs a value in backticks at character 6")]
    [InlineData("Host(`a.test`) && Host(`b.test`)", "no request can match the rule")]
    public void A_rule_that_a_route_cannot_express_serves_nothing_and_is_named(string rule, string reason) =>
        Assert.Equal(("", $"label 'traefik.http.routers.a.rule': not served: {reason}"), Read($"R.a.rule={rule}", Tls));

    [Theory]
    [InlineData("a.test tls=optional", Site)]
    [InlineData("a.test tls=false", Site, "R.a.entrypoints=web")]
    [InlineData("a.test", Site, "R.a.entryPoints=web-secure")]
    [InlineData("a.test", Site, "R.a.tls=yes")]
    [InlineData("a.test", Site, "R.a.tls.certresolver=le", "traefik.enable=true", "traefik.docker.network=edge")]
    [InlineData("", Site, "traefik.enable=false")]
    [InlineData("* tls=false", "R.a.rule=PathPrefix(`/`)")]
    [InlineData("a.test tls=optional", Site, Tls, "R.b.rule=Host(`a.test`)", "R.b.entrypoints=web")]
    [InlineData("a.test", Site, Tls, "R.b.rule=HostRegexp(`.+`)", "R.b.entrypoints=web", "R.b.middlewares=m", "M.m.redirectscheme.scheme=https")]
    [InlineData("a.test port=81 protocol=h2c sticky=id", Site, Tls, "S.s.loadbalancer.server.port=81", "S.s.loadbalancer.server.scheme=h2c",
        "S.s.loadbalancer.sticky.cookie.name=id")]
    [InlineData("a.test port=81|b.test port=82", Site, Tls, "R.a.service=one", "S.one.loadbalancer.server.port=81", "R.b.rule=Host(`b.test`)",
        "R.b.tls=true", "R.b.service=two@docker", "S.two.loadbalancer.server.port=82")]
    public void Entry_points_and_services_decide_schemes_and_ports(string routes, params string[] labels) =>
        Assert.Equal((routes, ""), Read(labels));

    [Theory]
    [InlineData("strip_prefix=/a strip_prefix=/b", "M.m.stripprefix.prefixes=/a, /b")]
    [InlineData("request_headers.Authorization= basic_auth.users=1", $"M.m.basicauth.users={User}", "M.m.basicauth.removeheader=true")]
    [InlineData("allow=10.0.0.0/8", "M.m.ipwhitelist.sourcerange=10.0.0.0/8")]
    [InlineData("rate_limit.rate=6/m rate_limit.burst=1", "M.m.ratelimit.average=6", "M.m.ratelimit.period=1m")]
    [InlineData("request_headers.X-Env=live", "M.m.headers.customRequestHeaders.X-Env=live")]
    [InlineData("response_headers.Strict-Transport-Security=max-age=9; preload response_headers.X-Frame-Options=DENY",
        "M.m.headers.stsSeconds=9", "M.m.headers.stsPreload=true", "M.m.headers.frameDeny=true")]
    [InlineData("allow=::1", "M.m.chain.middlewares=m,n", "M.n.ipallowlist.sourcerange=::1")]
    public void Middlewares_become_options(string options, params string[] labels) =>
        Assert.Equal(($"a.test {options}", ""), Read([Site, Tls, Using, .. labels]));

    [Theory]
    [InlineData(@"^https?://www\.(.+)", "https://${1}", "a.test|www.a.test redirect=a.test")]
    [InlineData(@"^https?://(?:www\.)?(.+)", "https://www.${1}", "a.test redirect=www.a.test|www.a.test")]
    [InlineData(@"^https://a\.test/(.*)", "https://www.a.test/$1", "a.test redirect=www.a.test|www.a.test")]
    [InlineData(@"^https?://(www\.)?a\.test(.*)$", "https://b.test${2}", "a.test redirect=b.test|www.a.test redirect=b.test")]
    [InlineData("^https://[^/]+/(.*)", "https://b.test/${1}", "a.test redirect=b.test|www.a.test redirect=b.test")]
    [InlineData(".*", "https://b.test/gone", "a.test redirect=https://b.test/gone|www.a.test redirect=https://b.test/gone")]
    public void A_redirect_of_a_usual_form_needs_no_pattern(string pattern, string replacement, string routes) => Assert.Equal(
        routes,
        Read("R.a.rule=Host(`a.test`,`www.a.test`)", Tls, Using, $"M.m.redirectregex.regex={pattern}",
            $"M.m.redirectregex.replacement={replacement}").Routes);

    [Theory]
    [InlineData("/admin", "^(https?://[^/]+)/admin$", "${1}/admin/", "a.test/admin match=prefix|a.test/admin match=exact redirect=/admin/")]
    [InlineData("/", "^https://([^/]+)/$", "https://$1/lists", "a.test|a.test/ match=exact redirect=/lists")]
    [InlineData("/admin", "^(https?://[^/]+)/other$", "${1}/admin/", "a.test/admin match=prefix")]
    public void A_redirect_of_one_of_the_router_s_paths_is_a_further_route(string path, string pattern, string replacement, string routes)
    {
        string[] redirect = [$"M.m.redirectregex.regex={pattern}", $"M.m.redirectregex.replacement={replacement}"];
        Assert.Equal((routes, ""), Read([$"R.a.rule=Host(`a.test`) && PathPrefix(`{path}`)", Tls, Using, .. redirect]));
    }

    [Theory]
    [InlineData("M.m.plugin.sso.realm=staff", Using)]
    [InlineData("M.m.plugin.waf.enabled=true", Using)]
    [InlineData("M.m.basicauth.usersfile=/users", Using)]
    [InlineData("M.m.basicauth.users=", Using)]
    [InlineData("M.m.digestauth.users=ann:a:b", Using)]
    [InlineData("M.m.headers.allowedhosts=a.test", Using)]
    [InlineData("M.m.ipallowlist.ipstrategy.depth=2", "M.m.ipallowlist.sourcerange=::1", Using)]
    [InlineData("R.a.middlewares=m", "M.m.basicauth.users=ann:plain")]
    [InlineData("R.a.middlewares=sso@file")]
    [InlineData("R.a.middlewares=missing")]
    [InlineData("R.a.middleware=m")]
    [InlineData("R.a.tls.options=clients@file")]
    [InlineData("R.a.entrypoints=vpn")]
    [InlineData("R.a.service=other")]
    [InlineData("traefik.http.router.a.middlewares=m")]
    public void A_route_whose_protection_is_not_understood_is_withheld_and_its_label_named(string label, params string[] more)
    {
        var (routes, problems) = Read([Site, Tls, label, .. more]);
        Assert.Equal("a.test withheld", routes);
        Assert.Contains($"label '{Expand(label).Split('=')[0]}': ", problems, StringComparison.Ordinal);
        Assert.DoesNotContain("plain", problems, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host(`a.test`) && PathPrefix(`/admin`)", "a.test|a.test/admin withheld")]
    [InlineData("Host(`a.test`) && PathRegexp(`^/admin/[0-9]+`)", "a.test|a.test/admin/ [path~^/admin/[0-9]+] withheld")]
    [InlineData("Host(`a.test`) && Method(`POST`)", "a.test|a.test [method=POST] withheld")]
    [InlineData("Host(`a.test`) && ALPN(`h2`)", "a.test withheld")]
    [InlineData("PathPrefix(`/administration`)", "a.test|a.test/administration withheld")]
    public void An_open_router_does_not_take_the_requests_of_a_protected_one(string rule, string routes) =>
        Assert.Equal(routes, Read(Site, Tls, $"R.b.rule={rule}", "R.b.tls=true", "R.b.middlewares=sso@file").Routes);

    [Fact]
    public void A_protected_router_with_priority_is_not_bypassed_by_a_longer_path() => Assert.Equal(
        "a.test basic_auth.users=1",
        Read(Site, Tls, Using, $"M.m.basicauth.users={User}", "R.a.priority=99", "R.b.rule=Host(`a.test`) && Path(`/x`)", "R.b.tls=true")
            .Routes);

    [Fact]
    public void A_redirect_that_went_with_the_Traefik_service_still_leads_to_HTTPS() => Assert.Equal(
        "a.test", Read(Site, Tls, "R.b.rule=Host(`a.test`)", "R.b.entrypoints=http", "R.b.middlewares=https-redirect").Routes);

    [Theory]
    [InlineData("M.m.inflightreq.amount=9", Using)]
    [InlineData("S.s.loadbalancer.healthcheck.path=/up")]
    [InlineData("traefik.udp.routers.dns.entrypoints=dns")]
    public void A_label_that_protects_nothing_is_named_and_the_route_is_served(string label, params string[] more)
    {
        var (routes, problems) = Read([Site, Tls, label, .. more]);
        Assert.Equal("a.test", routes);
        Assert.StartsWith($"label '{Expand(label).Split('=')[0]}': ignored: ", problems, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.test port=81 tls=optional|b.test port=81 tls=optional", "frontend.rule=Host:a.test, b.test", "port=81", "protocol=ws")]
    [InlineData("a.test/api match=prefix tls=optional strip_prefix=/api", "frontend.rule=Host:a.test;PathPrefixStrip:/api")]
    [InlineData("a.test sticky=true", "frontend.rule=Host:a.test", "frontend.entryPoints=http,https", "frontend.redirect.entryPoint=https",
        "backend.loadbalancer.stickiness=true")]
    [InlineData("a.test tls=optional basic_auth.users=1 allow=::1", "frontend.rule=Host:a.test", $"frontend.auth.basic.users={User}",
        "frontend.whiteList.sourceRange=::1")]
    [InlineData("a.test tls=optional response_headers.A=1 response_headers.B=2", "frontend.rule=Host:a.test",
        "frontend.headers.customResponseHeaders=A:1||B:2")]
    [InlineData("a.test port=81 tls=optional|b.test port=82 tls=optional", "port=81", "x.frontend.rule=Host:a.test",
        "y.frontend.rule=Host:b.test", "y.port=82")]
    [InlineData("a.test withheld", "frontend.rule=Host:a.test", "frontend.auth.digest.users=ann:a:b")]
    public void Labels_of_version_1_become_routes(string routes, params string[] labels) =>
        Assert.Equal(routes, Read([.. labels.Select(label => $"traefik.{label}")]).Routes);

    [Fact]
    public void The_containers_labels_count_and_the_service_s_win()
    {
        var labels = RoutedSpecs.Labelled(Expand("R.a.rule=Host(`b.test`)"), Expand(Tls)).Labels;
        var spec = RoutedSpecs.Labelled(Expand(Site)) with { TaskTemplate = new() { ContainerSpec = new() { Labels = labels } } };
        Assert.Equal(["a.test"], RoutedSpecs.Lines(Effective(spec)));
    }

    [Fact]
    public void Rules_and_routers_beyond_the_limits_make_no_routes()
    {
        Assert.Contains("more than 32 levels", Read($"R.a.rule={new string('(', 100_000)}").Problems, StringComparison.Ordinal);
        var doubling = string.Join(" && ", Enumerable.Repeat("(Host(`a.test`) || Host(`a.test`))", 40));
        Assert.Contains("more than 1000 routes", Read($"R.a.rule={doubling}").Problems, StringComparison.Ordinal);
        Assert.Equal("", Read([.. Enumerable.Range(0, TraefikLabels.MaxRouters + 1).Select(i => $"R.r{i}.rule=Host(`h{i}.test`)")]).Routes);
    }

    /// <summary>The managers index every service's labels in Apply, so an exception would stop the cluster.</summary>
    [Fact]
    public void Any_mixture_of_labels_and_cut_values_gives_valid_routes_without_a_second_claim()
    {
        string[] known =
        [
            Site, Tls, Using, "R.a.priority=5", "R.a.entrypoints=web,websecure,vpn", "R.b.entrypoints=web", "R.b.middlewares=n,m",
            "R.b.rule=Host(`a.test`,\"10.0.0.1\") && (PathPrefix(`/a/{x}`) || PathRegexp(`^/a?|b`) || Path(`/b`) && ClientIP(`::1`))",
            @"R.c.rule=HostRegexp(`{a:[a-z]+}.test`) || HostRegexp(`^[a-z]*\.a\.test$`) || PathPrefix(`/a`)", "R.c.middlewares=n",
            "R.c.service=api@internal", "S.s.loadbalancer.server.port=8080", "M.m.stripprefix.prefixes=/a,/b",
            $"M.m.basicauth.users={User}",
            @"M.n.redirectregex.regex=^https?://(www\.)?(.*)", "M.n.redirectregex.replacement=https://www.${2}",
            "M.m.redirectregex.regex=^(.*)/a$", "M.m.redirectregex.replacement=${1}/a/", "R.d.rule=Host(`a.test`) && Path(`/a`)",
            "M.n.redirectscheme.scheme=https", "M.m.ratelimit.average=10", "M.m.ratelimit.period=10s", "M.m.headers.stsseconds=10",
            "traefik.frontend.rule=Host:a.test;PathPrefixStrip:/a", "traefik.x.port=80",
            "traefik.frontend.headers.customRequestHeaders=A:1",
        ];
        var random = new SeededRandom(37);
        for (var round = 0; round < 3000; round++)
        {
            var labels = known.Where(_ => random.Below(2) == 0).Select(label => Expand(label).Split('=', 2))
                .Select(pair => $"{Cut(pair[0])}={Cut(pair[1])}").DistinctBy(label => label.Split('=')[0], StringComparer.Ordinal);
            var found = Effective(RoutedSpecs.Labelled([.. labels]));
            Assert.Empty(found.Routes.SelectMany(RouteValidation.Check));
            Assert.Distinct(found.Routes.Concat(found.Withheld).Select(RouteClaim.From));
        }

        string Cut(string text) => random.Below(12) switch
        {
            0 => text[..random.Below(text.Length)],
            1 => text.Remove(random.Below(text.Length), 1),
            _ => text,
        };
    }

    internal static ProxyConfig Config(params string[] options) => new()
    {
        TraefikLabels = true, Traefik = new() { Options = RoutedSpecs.Labelled(options).Labels },
    };

    internal static string Expand(string label) => label switch
    {
        ['R', '.', .. var rest] => $"traefik.http.routers.{rest}",
        ['S', '.', .. var rest] => $"traefik.http.services.{rest}",
        ['M', '.', .. var rest] => $"traefik.http.middlewares.{rest}",
        _ => label,
    };

    private static EffectiveRoutes Effective(ServiceSpec spec) => RouteLabels.Effective(spec, Config(Exposed));

    private static (string Routes, string Problems) Read(params string[] labels)
    {
        var found = Effective(RoutedSpecs.Labelled([.. labels.Select(Expand)]));
        return (string.Join('|', RoutedSpecs.Lines(found)), string.Join('\n', found.Problems));
    }
}
