using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Tests.Unit.Shared.Routes;
using static Orchestrator.Tests.Unit.Shared.Routes.TraefikLabelTests;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>The labels that release 0.11.0 does not understand, and the options of Traefik's own configuration.</summary>
public sealed class TraefikExtensionTests
{
    private const string Site = "R.a.rule=Host(`a.test`)", Tls = "R.a.tls=true", Using = "R.a.middlewares=m";
    private const string Enabled = "traefik.enable=true";

    private const string File = """
        providers: {swarm: {exposedByDefault: false, endpoint: "unix:///var/run/docker.sock"}}
        entryPoints:
          public: {address: ":443", http: {middlewares: [office@file], tls: {certResolver: le}}}
          websecure: {address: "10.0.0.1:443"}
        certificatesResolvers: {le: {acme: {email: a@b.example, eab: {hmacEncoded: secret}, dnsChallenge: {provider: ovh}}}}
        tls: {options: {modern: {minVersion: VersionTLS13}, staff: {clientAuth: {clientAuthType: RequireAndVerifyClientCert}}}}
        http:
          middlewares:
            office: {ipAllowList: {sourceRange: [10.0.0.0/8, "::1"]}}
            all: {chain: {middlewares: [zip]}}
            zip: {compress: {}}
        """;

    [Theory]
    [InlineData("Method(`get`, `POST`)", "a.test [method=GET|POST]")]
    [InlineData("Header(`X-A`, `1`) && Query(`b`)", "a.test [header x-a=1, query b]")]
    [InlineData("(HeadersRegexp(`X-A`, `^1`) || Query(`b=2`))", "a.test [header x-a~^1]|a.test [query b=2]")]
    [InlineData("!(PathPrefix(`/admin`) || Path(`/x`))", "a.test [not path~^/admin, not path~^/x$]")]
    [InlineData("!(Method(`GET`) && PathPrefix(`/a`))", "a.test [not method=GET]|a.test [not path~^/a]")]
    [InlineData("Path(`/u/{id:[0-9]{2}}`)", "a.test/u/ [path~^/u/(?:[0-9]{2})$]")]
    [InlineData(@"PathRegexp(`\.(?P<kind>png|css)$`)", @"a.test [path~\.(png|css)$]")]
    public void A_rule_on_methods_headers_queries_and_patterns_becomes_conditions(string rule, string claims)
    {
        var found = Read(Config(Exposed), $"{Site} && {rule}", Tls);
        Assert.Equal((claims, 0), (string.Join('|', found.Routes.Select(RouteClaim.From)), found.Problems.Count));
    }

    [Fact]
    public void A_router_with_conditions_and_a_higher_priority_also_protects_the_longer_paths()
    {
        var found = Read(
            Config(Exposed), $"{Site} && Method(`POST`)", Tls, Using, "R.a.priority=99", "M.m.ipallowlist.sourcerange=10.0.0.1",
            "R.b.rule=Host(`a.test`) && PathPrefix(`/api`)", "R.b.tls=true");
        Assert.Equal(
            ["a.test [method=POST] 1", "a.test/api [method=POST] 1", "a.test/api 0"],
            found.Routes.Select(route => $"{RouteClaim.From(route)} {route.Allow.Count}"));
    }

    [Theory]
    [InlineData(
        "forward_auth.service=auth forward_auth.port=9091 forward_auth.path=/verify?rd=x forward_auth.headers=A forward_auth.headers=X-B-*",
        "forwardAuth.address=http://auth:9091/verify?rd=x", "forwardauth.trustForwardHeader=true", "forwardauth.authResponseHeaders=A",
        "forwardauth.authResponseHeadersRegex=^X-B-")]
    [InlineData("compress=true", "compress=true")]
    [InlineData("rewrite.pattern=^ rewrite.to=/app", "addprefix.prefix=/app")]
    [InlineData("rewrite.pattern=^.+ rewrite.to=/a$$", "replacepath.path=/a$")]
    [InlineData("rewrite.pattern=^/(a)/(.*) rewrite.to=/${2}/${1}", "replacepathregex.regex=^/(?P<n>a)/(.*)",
        "replacepathregex.replacement=/$2/${n}$9")]
    [InlineData(
        "redirect_regex.pattern=/dav/(.*) redirect_regex.to=/remote/${1} redirect_regex.permanent=true", "redirectregex.regex=/dav/(.*)",
        "redirectregex.replacement=/remote/$1", "redirectregex.permanent=true")]
    [InlineData(
        "cors.origins=https://b.test cors.methods=PUT cors.headers=Accept cors.max_age=1m40s",
        "headers.accessControlAllowOriginList=https://b.test",
        "headers.accessControlAllowMethods=PUT", "headers.accessControlMaxAge=100", "headers.addVaryHeader=true")]
    public void A_middleware_becomes_an_option_of_the_route_and_an_older_manager_keeps_it_out(string options, params string[] middleware)
    {
        string[] labels = [Site, Tls, Using, .. middleware.Select(label => $"M.m.{label}")];
        var found = Read(Config(Exposed), labels);

        Assert.Equal(($"a.test {options}", 0), (RoutedSpecs.Lines(found).Single(), found.Problems.Count));
        var older = RouteLabels.Effective(
            RoutedSpecs.Labelled([.. labels.Select(Expand)]), new() { TraefikLabels = true }, null, TraefikSupport.Basic);
        Assert.DoesNotContain(older.Routes, route => route.NeedsExtendedProxy() || route.Compress || route.Cors is not null);
        Assert.NotEmpty(older.Problems);
    }

    [Theory]
    [InlineData("^https://a.test/.*", "https://b.test/tonight", "false", true)]
    [InlineData("^https://a.test/.*", "https://b.test/tonight", "true", false)]
    [InlineData("^(https?://[^/]+)/admin$", "${1}/admin/", "false", true)]
    public void A_redirect_is_permanent_only_if_its_label_says_so(string pattern, string to, string permanent, bool isTemporary)
    {
        var found = Read(
            Config(Exposed), Site, Tls, Using, $"M.m.redirectregex.regex={pattern}", $"M.m.redirectregex.replacement={to}",
            $"M.m.redirectregex.permanent={permanent}");
        Assert.Equal(isTemporary, found.Routes.Single(route => route.Redirect is not null).HasTemporaryRedirect);
    }

    [Fact]
    public void A_redirect_whose_first_group_matches_anything_also_holds_below_other_paths()
    {
        var found = Read(Config(Exposed), Site, Tls, Using, "M.m.redirectregex.regex=^(.*)/old$", "M.m.redirectregex.replacement=${1}/new");
        Assert.Matches(Assert.Single(Assert.Single(found.Routes).RedirectRules).Pattern!, "https://a.test/api/old");
    }

    [Fact]
    public void A_router_for_some_addresses_leaves_the_others_to_a_router_of_the_same_path_and_to_no_other()
    {
        var found = Read(
            Config(Exposed), Site, Tls, "R.b.rule=Host(`a.test`) && ClientIP(`192.0.2.0/24`)", "R.b.tls=true",
            "R.c.rule=Host(`a.test`) && PathPrefix(`/admin`) && ClientIP(`192.0.2.7`)", "R.c.tls=true");
        Assert.Contains("a.test [client=192.0.2.0/24] conditions=client=192.0.2.0/24", RoutedSpecs.Lines(found));
        Assert.Contains("a.test", RoutedSpecs.Lines(found));
        Assert.Equal(["192.0.2.7"], found.Routes.Single(route => route.Path == "/admin").Allow);
    }

    [Theory]
    [InlineData("forwardauth.authResponseHeaders=A")]
    [InlineData("forwardauth.address=auth:9091")]
    [InlineData("forwardauth.address=http://auth", "forwardauth.forwardBody=true")]
    [InlineData("replacepathregex.regex=(?=a)")]
    public void A_middleware_that_cannot_work_withholds_its_route(params string[] middleware) => Assert.Equal(
        ["a.test withheld"], RoutedSpecs.Lines(Read(Config(Exposed), [Site, Tls, Using, .. middleware.Select(label => $"M.m.{label}")])));

    [Theory]
    [InlineData("wiki.office.example", "*.office.example", ChallengeChoice.Wildcard)]
    [InlineData("office.example", "office.example,*.office.example", ChallengeChoice.Dns)]
    [InlineData("a.b.office.example", "*.office.example", ChallengeChoice.Auto)]
    public void The_domains_of_a_router_choose_its_challenge(string host, string domains, ChallengeChoice expected) => Assert.Equal(
        expected, Read(Config(Exposed), $"R.a.rule=Host(`{host}`)", $"R.a.tls.domains[0].sans={domains}").Routes.Single().Challenge);

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "", Enabled)]
    [InlineData(false, "", Enabled, "traefik.constraint-label=internal")]
    [InlineData(true, "", Enabled, "traefik.constraint-label=traefik-public")]
    [InlineData(true, "providers.docker.constraints=Label(`zone`, `dmz`)", Enabled, "zone=dmz")]
    [InlineData(false, "providers.docker.constraints=Label(`zone`, `dmz`)", Enabled)]
    public void A_service_that_Traefik_may_not_have_served_is_withheld(bool isServed, string option, params string[] labels)
    {
        var found = Read(Config(option == "" ? [] : [option]), [Site, Tls, .. labels]);
        Assert.Equal((isServed ? "a.test" : "a.test withheld", isServed), (RoutedSpecs.Lines(found).Single(), found.Problems.Count == 0));
    }

    [Fact]
    public void An_upgraded_cluster_serves_such_a_service_and_names_the_switch()
    {
        var found = Read(new() { TraefikLabels = true }, Site, Tls);
        Assert.Single(found.Routes);
        Assert.Contains("--traefik-option providers.swarm.exposedByDefault", Assert.Single(found.Problems));
    }

    [Fact]
    public void Labels_without_an_effect_are_no_problem() => Assert.Empty(Read(
        Config(), Enabled, Site, Tls, Using, "R.a.priority=1", "R.a.observability.tracing=false", "R.a.tls.domains[0].main=a.test",
        "M.m.retry.attempts=3", "traefik.docker.network=web", "traefik.frontend.rule=Host:a.test", "traefik.note=mine").Problems);

    [Theory]
    [InlineData("a.example allow=10.0.0.0/8 allow=::1 challenge=dns compress=true", "R.a.entrypoints=public", "R.a.middlewares=all@file")]
    [InlineData("a.example allow=10.0.0.0/8 allow=::1 challenge=dns", "R.a.tls.options=modern@file")]
    [InlineData("a.example withheld", "R.a.entrypoints=public", "R.a.tls.options=staff@file")]
    [InlineData("a.example withheld", "R.a.entrypoints=websecure")]
    [InlineData("a.example withheld", "R.a.entrypoints=public", "R.a.middlewares=missing@file")]
    public void A_file_of_Traefik_gives_entry_points_middlewares_and_TLS_options(string route, params string[] labels)
    {
        var options = TraefikFlags.Flatten(ComposeYaml.Parse("traefik.yml", File, new())!);

        Assert.DoesNotContain(options, option => option.Value == "secret");
        Assert.Equal([route], RoutedSpecs.Lines(
            Read(Config([.. options.Select(o => $"{o.Key}={o.Value}")]), [Enabled, "R.a.rule=Host(`a.example`)", .. labels])));
    }

    [Theory]
    [InlineData("m")]
    [InlineData("m@swarm")]
    public void An_entry_point_may_use_the_middleware_of_a_service(string name) => Assert.True(
        Read(Config(Exposed, $"entrypoints.websecure.http.middlewares={name}"), Site, Tls, "M.m.compress=true").Routes.Single().Compress);

    [Theory]
    [InlineData("excludedContentTypes=text/html; charset=utf-8, text/css", "!text/html !text/css")]
    [InlineData("includedContentTypes=text/css", "text/css")]
    public void The_types_of_compress_reach_the_route(string option, string types) => Assert.Equal(
        types.Split(' '), Read(Config(Exposed), Site, "R.a.middlewares=m", $"M.m.compress.{option}").Routes.Single().CompressTypes);

    [Fact]
    public void A_question_mark_in_a_replaced_path_begins_no_query() => Assert.Equal(
        "/a%3Fb", Read(Config(Exposed), Site, "R.a.middlewares=m", "M.m.replacepath.path=/a?b").Routes.Single().Rewrites.Single().To);

    [Fact]
    public void A_router_without_a_host_behind_a_redirecting_entry_point_is_reported() => Assert.Contains(
        "not served by HTTPS",
        Assert.Single(Read(
            Config(Exposed, "entrypoints.web.http.redirections.entrypoint.to=websecure"), "R.a.rule=PathPrefix(`/`)").Problems));

    [Theory]
    [InlineData("https-redirect", 0)]
    [InlineData("staff", 1)]
    public void A_missing_middleware_of_the_HTTP_router_is_a_problem_unless_it_is_named_like_a_redirect(string name, int problems)
    {
        var found = Read(Config(Exposed), Site, Tls, "R.b.rule=Host(`a.test`)", "R.b.entrypoints=web", $"R.b.middlewares={name}");
        Assert.Equal(("a.test", problems), (RoutedSpecs.Lines(found).Single(), found.Problems.Count));
    }

    private static EffectiveRoutes Read(ProxyConfig config, params string[] labels) =>
        RouteLabels.Effective(RoutedSpecs.Labelled([.. labels.Select(Expand)]), config);
}
