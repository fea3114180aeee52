using Microsoft.Extensions.Time.Testing;

namespace Orchestrator.Tests.Unit.Cli.Commands.Routes;

/// <summary><c>orch route ls</c>, <c>logs</c> and <c>ca</c>.</summary>
public sealed class RouteCommandTests
{
    private const string Listed = """
        [{"Route":{"Host":"www.shop.example","Redirect":"shop.example"},"ServiceName":"web","URL":"https://www.shop.example",
          "Certificate":{"Source":"acme","Problem":"www.shop.example points to 203.0.113.9, which is no node"}},
         {"Route":{"Host":"shop.example"},"ServiceName":"web","URL":"https://shop.example","Backends":["a:80","b:80","c:80"],
          "Certificate":{"Source":"acme","NotAfter":"2026-03-01T00:00:00Z"}},
         {"Route":{"Host":"old.test","Path":"/x","Match":"exact"},"ServiceName":"old","URL":"https://old.test/x",
          "Certificate":{"Source":"secret","NotAfter":"2025-12-01T00:00:00Z"},"Problems":["\u001b[2Jno\ntask","label 'traefik.x': ignored"],
          "LabelProblems":["label 'traefik.x': ignored"]}]
        """;

    private const string Logged = """
        {"Time":"2026-01-01T00:00:00Z","Node":"two","Error":"the access log of this node is missing: it is down"}
        {"Time":"2026-01-01T00:00:01.5Z","Node":"one","Client":"192.0.2.7","Method":"GET","Scheme":"https","Host":"shop.example",
         "Path":"/a b\u001b[2J","Status":200,"Duration":1500000,"Service":"web","Backend":"10.0.0.2:80"}
        {"Time":"2026-01-01T00:00:02Z","Node":"one","Client":"192.0.2.7","Method":"GET","Scheme":"http","Host":"x","Path":"/",
         "Status":404,"Error":"no route"}
        """;

    private static readonly FakeTimeProvider Clock = new(new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task The_list_shows_backends_the_end_of_each_certificate_and_why_a_name_has_none()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes", Listed).On("GET /swarm", """{"ID":"s"}""");
        var ran = await engine.RunAsync(Clock, "route", "ls");
        Assert.Equal(
            [
                "URL|SERVICE|BACKENDS|CERTIFICATE|PROBLEM",
                @"https://old.test/x (exact)|old|none|secret, EXPIRED 2025-12-01|\u001b[2Jno\ntask; 1 label not understood",
                "https://shop.example|web|a:80, b:80 and 1 more|acme, until 2026-03-01",
                "https://www.shop.example|web|redirect to shop.example|none|www.shop.example points to 203.0.113.9, which is no node",
            ],
            Cells(ran.Out));
        Assert.Equal((0, "WARNING: old: label 'traefik.x': ignored\n"), (ran.Code, ran.Error));
    }

    [Theory]
    [InlineData("https://shop.example\nhttps://www.shop.example\n", "-q", "web")]
    [InlineData("https://shop.example\n", "-q", "Shop.Example.")]
    [InlineData("a:80,b:80,c:80 2026-03-01T00:00:00Z\n", "--format", "{{.Backends}} {{.NotAfter}}", "shop.example")]
    public async Task Names_select_hosts_and_services_and_templates_get_plain_values(string expected, params string[] args)
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes", Listed);
        Assert.Equal(new(0, expected, ""), await engine.RunAsync(["route", "ls", .. args]));
    }

    [Fact]
    public async Task The_list_names_the_labels_of_a_service_that_gets_no_route_at_all()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes", "[]")
            .On("GET /swarm", """{"ID":"s","Spec":{"Proxy":{"TraefikLabels":true}}}""")
            .On("GET /services", """[{"ID":"s","Spec":{"Name":"db","Labels":{"traefik.udp.routers.db.service":"db"}}}]""");
        Assert.Equal(
            "WARNING: db: label 'traefik.udp.routers.db.service': ignored: the proxy forwards no UDP; publish the port instead\n",
            (await engine.RunAsync("route", "ls")).Error);
    }

    [Fact]
    public async Task A_request_is_one_line_of_text_and_a_node_without_its_log_is_a_warning()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes/logs", Logged);
        var ran = await engine.RunAsync(Clock, "route", "logs", "-n", "5", "--since", "1m", "Shop.example");
        Assert.Equal(
            """
            2026-01-01T00:00:01.500Z one 192.0.2.7 GET https://shop.example/a%20b\u001b[2J 200 1.5ms web 10.0.0.2:80
            2026-01-01T00:00:02.000Z one 192.0.2.7 GET http://x/ 404 0.0ms - - no route

            """,
            ran.Out);
        Assert.Equal((0, "WARNING: two: the access log of this node is missing: it is down\n"), (ran.Code, ran.Error));
        Assert.Matches(@"\?since=1767225540[.0]*&tail=5&name=Shop.example&name=shop.example$", engine.Calls.Single().Call);
    }

    [Fact]
    public async Task The_log_takes_a_template()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes/logs", Logged);
        Assert.Equal("200 web\n404 \n", (await engine.RunAsync("route", "logs", "--format", "{{.Status}} {{.Service}}")).Out);
    }

    [Fact]
    public async Task The_root_is_printed_as_it_is()
    {
        const string Pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes/ca", Pem);
        Assert.Equal(new(0, Pem, ""), await engine.RunAsync("route", "ca"));
    }

    private static IEnumerable<string> Cells(string table) => table.TrimEnd().Split('\n')
        .Select(line => string.Join('|', line.Split("  ", StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)));
}
