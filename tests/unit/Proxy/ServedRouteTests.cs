using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The options of a route, as a client and a task see them.</summary>
public sealed class ServedRouteTests : IAsyncLifetime
{
    private const string Forged = "X-Forwarded-For: 6.6.6.6, 203.0.113.9\r\nX-Forwarded-Proto: https\r\nX-Forwarded-Host: front.test\r\n"
        + "X_Forwarded_For: 6.6.6.6\r\nForwarded: for=6.6.6.6\r\nX-Real-IP: 6.6.6.6\r\nProxy: 6.6.6.6\r\n";

    private static readonly BasicAuthConfig Ann = new() { Users = [$"ann:{GuardTests.Bcrypt}"], Realm = "Shop" };

    private TestProxy proxy = null!;
    private FakeTask task = null!;

    public async ValueTask InitializeAsync() => (proxy, task) = (await StartAsync(), await FakeTask.EchoAsync());

    public async ValueTask DisposeAsync()
    {
        await proxy.DisposeAsync();
        await task.DisposeAsync();
    }

    [Fact]
    public async Task A_task_gets_the_normal_path_the_query_the_host_and_the_bytes_of_headers()
    {
        await proxy.ServeAsync(Plain, task.Backend);

        var response = await proxy.GetAsync("//a/../b%2Fc/%2541?d=%2e%2e/", "X-Name: M\u00fcller\r\n", "SHOP.test.:8080");

        Assert.Contains("task /b%2Fc/%2541?d=%2e%2e/\n", response);
        Assert.Contains("Host: SHOP.test.:8080\n", response);
        Assert.Contains("X-Forwarded-Port: 8080\n", response);
        Assert.Contains("X-Name: M\u00fcller\n", response);
        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/", host: "other.test"));
    }

    [Fact]
    public async Task A_client_gets_the_status_and_the_headers_of_the_task_except_those_of_its_connection()
    {
        using var raw = new RawTask().Listen();
        await proxy.ServeAsync(Plain, raw.Backend);
        var response = proxy.GetAsync("/");
        const string Kept = "Set-Cookie: a=1\r\nSet-Cookie: b=2\r\nStrict-Transport-Security: max-age=1\r\nLocation: /a b/%zz\r\n";

        using var accepted = await raw.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await accepted.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.0 299 Fine\r\n{Kept}Connection: X-Hop\r\nX-Hop: 1\r\n\r\nbody"));
        accepted.Shutdown(SocketShutdown.Send);

        var text = await response;
        Assert.All([.. Kept.Split('\n'), "HTTP/1.1 299 Fine\r", "\r\nbody\r\n0\r\n"], part => Assert.Contains(part, text));
        Assert.DoesNotContain("X-Hop", text);
    }

    [Fact]
    public async Task A_client_can_neither_forge_nor_remove_the_forwarded_headers()
    {
        await proxy.ServeAsync(Plain, task.Backend);

        // HTTP/1.0 ends the connection. Kestrel would reduce a header Connection with "close" to that word.
        var response = await proxy.SendAsync(
            $"GET / HTTP/1.0\r\nHost: shop.test\r\n{Forged}X-Forwarded-Prefix: /6.6.6.6\r\n"
            + "Connection: X-Forwarded-For, X-Hop, (\r\nX-Hop: 6.6.6.6\r\n\r\n");

        Assert.Contains("X-Forwarded-For: 127.0.0.1\n", response);
        Assert.Contains("X-Forwarded-Proto: http\n", response);
        Assert.Contains("X-Forwarded-Host: shop.test\n", response);
        Assert.DoesNotContain("6.6.6.6", response);
    }

    [Fact]
    public async Task A_trusted_load_balancer_names_the_client_and_the_scheme()
    {
        await proxy.ServeAsync(Secure with { Allow = ["203.0.113.9"] }, task.Backend);
        Assert.StartsWith("HTTP/1.1 403", await proxy.GetAsync("/", Forged));
        await proxy.ApplyAsync(new() { Config = proxy.Config with { TrustedProxies = ["127.0.0.0/8"] } });

        var response = await proxy.GetAsync("/", Forged);

        Assert.Contains("X-Forwarded-For: 203.0.113.9, 127.0.0.1\n", response);
        Assert.Contains("X-Forwarded-Proto: https\n", response);
        Assert.Contains("X-Forwarded-Host: front.test\n", response);
        Assert.DoesNotContain("6.6.6.6", response);
        Assert.StartsWith("HTTP/1.1 403", await proxy.GetAsync("/", "X-Forwarded-For: 203.0.113.9, 6.6.6.6\r\n"));
    }

    [Fact]
    public async Task HTTP_goes_to_HTTPS_before_a_password_is_asked_for_except_for_a_challenge()
    {
        await proxy.ServeAsync(Secure with { BasicAuth = Ann }, task.Backend);
        await proxy.ApplyAsync(new() { Challenges = [new("token", "token.key")] });

        using var get = await proxy.Http.GetAsync("http://shop.test/a?b");
        using var post = await proxy.Http.PostAsync("http://shop.test/", null);

        Assert.Equal($"301 https://shop.test:{proxy.Config.HttpsPort}/a?b", $"{(int)get.StatusCode} {get.Headers.Location}");
        Assert.Equal(HttpStatusCode.PermanentRedirect, post.StatusCode);
        Assert.Equal("token.key", await proxy.Http.GetStringAsync("http://shop.test/.well-known/acme-challenge/token"));
    }

    [Theory]
    [InlineData("www.test", "http://www.test:PORT/a?b")]
    [InlineData("https://www.test/sale", "https://www.test/sale")]
    public async Task A_redirect_to_a_host_keeps_the_path_and_one_to_a_URL_does_not(string redirect, string location)
    {
        await proxy.ServeAsync(Plain with { Redirect = redirect });

        Assert.Contains($"Location: {location.Replace("PORT", $"{proxy.Config.HttpPort}")}\r\n", await proxy.GetAsync("/a?b"));
    }

    [Fact]
    public async Task A_prefix_is_stripped_and_headers_are_set_and_removed()
    {
        await proxy.ServeAsync(
            Plain with
            {
                StripPrefixes = ["/other", "/api"],
                RequestHeaders = new Dictionary<string, string> { ["X-Set"] = "route", ["X-Drop"] = "" },
                ResponseHeaders = new Dictionary<string, string> { ["X-Frame-Options"] = "DENY" },
            },
            task.Backend);

        var response = await proxy.GetAsync("/api/users", "X-Set: client\r\nX-Drop: client\r\n");

        Assert.All(
            ["task /users\n", "X-Forwarded-Prefix: /api\n", "X-Set: route\n", "X-Frame-Options: DENY\r\n"], t => Assert.Contains(t, response));
        Assert.DoesNotContain("client", response);
        Assert.StartsWith("HTTP/1.1 400", await proxy.GetAsync("/api../secret"));
    }

    [Fact]
    public async Task No_spelling_of_a_path_passes_its_password()
    {
        await proxy.ApplyAsync(Service("web", [Plain, Plain with { Path = "/admin", BasicAuth = Ann }], task.Backend));
        string[] spellings =
        [
            "/admin", "//admin", "/x/../admin", "/x/%2e%2e/admin", "/%61dmin", "/admin%2fx", "/Admin", "/admin;x", "/x/..%2fadmin",
            "/x/..;/admin", "/./admin", "http://shop.test/admin",
        ];

        foreach (var spelling in spellings)
            Assert.Matches("^HTTP/1.1 40[01]", await proxy.GetAsync(spelling));
        Assert.Contains(
            "WWW-Authenticate: Basic realm=\"Shop\"", await proxy.GetAsync("/admin", $"Authorization: {GuardTests.Basic("ann:x")}\r\n"));
        Assert.Contains("task /admin\n", await proxy.GetAsync("/admin", $"Authorization: {GuardTests.Basic("ann:secret")}\r\n"));
        Assert.Contains("task /public\n", await proxy.GetAsync("/public"));
    }

    [Fact]
    public async Task The_requests_of_a_withheld_route_do_not_reach_a_shorter_path()
    {
        var changes = Service("web", [Plain], task.Backend);
        await proxy.ApplyAsync(changes with { Routes = [changes.Routes[0] with { Withheld = [Plain with { Path = "/admin" }] }] });

        Assert.StartsWith("HTTP/1.1 503", await proxy.GetAsync("/admin/x"));
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/x"));
    }

    [Fact]
    public async Task A_request_above_the_rate_learns_when_to_return()
    {
        await proxy.ServeAsync(Plain with { RateLimit = new() { Requests = 1, Period = TimeSpan.FromHours(1) } }, task.Backend);

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/"));
        Assert.Matches(@"(?s)^HTTP/1.1 429.*Retry-After: 3\d\d\d\r", await proxy.GetAsync("/"));
    }

    [Fact]
    public async Task An_exact_route_has_another_bucket_than_the_route_below_the_same_path()
    {
        var below = Plain with { Path = "/login", RateLimit = new() { Requests = 1, Period = TimeSpan.FromHours(1) } };
        await proxy.ApplyAsync(Service("web", [below, below with { Match = PathMatch.Exact }], task.Backend));

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/login/logo.png"));
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/login"));
        Assert.StartsWith("HTTP/1.1 429", await proxy.GetAsync("/login"));
    }

    [Theory]
    [InlineData("Content-Length: 5\r\n\r\n12345", 200)]
    [InlineData("Content-Length: 6\r\n\r\n123456", 413)]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n3\r\n123\r\n3\r\n456\r\n0\r\n\r\n", 413)]
    public async Task A_body_above_the_limit_is_refused(string rest, int status)
    {
        await proxy.ServeAsync(Plain with { MaxBody = 5 }, task.Backend);

        Assert.StartsWith(
            $"HTTP/1.1 {status}", await proxy.SendAsync($"POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n{rest}"));
    }

    [Fact]
    public async Task A_sticky_client_stays_with_its_task_until_that_is_gone()
    {
        await using var other = await FakeTask.EchoAsync("other");
        await proxy.ServeAsync(Plain with { StickyCookie = "at" }, task.Backend);
        using var first = await proxy.Http.GetAsync("http://shop.test/");
        var cookie = $"Cookie: a=b; {first.Headers.GetValues("Set-Cookie").Single().Split(';')[0]}\r\n";
        await proxy.ServeAsync(Plain with { StickyCookie = "at" }, other.Backend, task.Backend);

        for (var i = 0; i < 4; i++)
            Assert.DoesNotMatch("other /|Set-Cookie", await proxy.GetAsync("/", cookie));
        await proxy.ServeAsync(Plain with { StickyCookie = "at" }, other.Backend);
        Assert.Matches("(?s)Set-Cookie: at=.*HttpOnly.*other /", await proxy.GetAsync("/", cookie));
    }

    [Fact]
    public async Task A_route_with_a_port_uses_it_and_a_task_without_one_gets_no_other_requests()
    {
        await using var impatient = await StartAsync(options => options with { BackendWait = TimeSpan.Zero });
        await impatient.ApplyAsync(
            Service("web", [Plain, Plain with { Path = "/named", Port = task.Backend.Port }], task.Backend with { Port = null }));

        Assert.Contains("task /named\n", await impatient.GetAsync("/named"));
        Assert.Matches("(?s)^HTTP/1.1 503.*port .* is not known", await impatient.GetAsync("/"));
    }

    [Fact]
    public async Task Requests_and_errors_are_counted_by_route_and_for_a_canary()
    {
        await using var failing = await FakeTask.StartAsync(http =>
        {
            http.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        await proxy.ServeAsync(Plain with { MaxBody = 1 }, task.Backend, failing.Backend with { IsCanary = true });

        for (var i = 1; i <= 4; i++)
        {
            await proxy.GetAsync("/");
            await proxy.LogAsync(i);
        }

        await proxy.GetAsync("/", "Content-Length: 2\r\n\r\n");
        await proxy.LogAsync(5);

        var status = await proxy.StatusAsync();
        var traffic = Assert.Single(status.Traffic);
        Assert.Equal(("web", Host, 5, 1, 2), (traffic.ServiceName, traffic.Host, traffic.Requests, traffic.ClientErrors, traffic.Errors));
        Assert.Equal((RouteTraffic.LatencyLimits.Count + 1, 5), (traffic.Latency.Count, traffic.Latency.Sum()));
        Assert.Equal(new(new("web"), "127.0.0.1", 2, 2), Assert.Single(status.Canaries));
    }
}
