using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The site has an open route, and a route for /admin that asks a server. That admits the cookie <c>session=ann</c>.</summary>
public sealed class ForwardAuthTests : IAsyncLifetime
{
    private const string Session = "Cookie: session=ann\r\n";
    private const string Forged = "Remote-User: root\r\nRemote_User: root\r\nX-Auth-Groups: root\r\nConnection: Remote-User\r\n";

    private static readonly HttpRoute Admin = Plain with
    {
        Path = "/admin",
        ForwardAuth = new() { Service = "auth", Path = "/verify?rd=login", Headers = ["Remote-User", "X-Auth-*"], Cookies = ["session"] },
    };

    private TestProxy proxy = null!;
    private FakeTask task = null!;
    private FakeTask server = null!;
    private string asked = "";

    public async ValueTask InitializeAsync()
    {
        (proxy, task) = (await StartAsync(options => options with { BackendWait = TimeSpan.Zero }), await FakeTask.EchoAsync());
        server = await FakeTask.StartAsync(VerifyAsync);
        await ServeAsync(Admin);
        await ServeAuthAsync(server.Backend);
    }

    public async ValueTask DisposeAsync()
    {
        await proxy.DisposeAsync();
        await task.DisposeAsync();
        await server.DisposeAsync();
    }

    [Fact]
    public async Task An_admitted_request_has_the_identity_of_the_server_and_its_body()
    {
        var response =
            await proxy.SendAsync($"POST /admin/a?b HTTP/1.0\r\nHost: shop.test\r\n{Session}{Forged}Content-Length: 4\r\n\r\nbody");

        Assert.Matches("(?s)^HTTP/1.1 200.*Set-Cookie: session=renewed\r.*task /admin/a\\?b\n.*Remote-User: ann\n.*body$", response);
        Assert.DoesNotMatch("root|X-Internal|tracking", response);
        Assert.Equal("GET /verify?rd=login: POST http://shop.test/admin/a?b from 127.0.0.1, no body", asked);
    }

    [Fact]
    public async Task A_client_that_is_not_admitted_gets_the_response_of_the_server()
    {
        Assert.Matches("(?s)^HTTP/1.1 302.*Location: /login\r.*log in", await proxy.GetAsync("/admin", Forged));
        Assert.Equal("the forward authentication has not admitted the request", (await proxy.LogAsync(1))[0].Error);
    }

    [Theory]
    [InlineData("text/html", "https://auth.test/start", "302.*Location: https://auth.test/start\\?rd=http%3A%2F%2Fshop.test%2Fadmin\r")]
    [InlineData("text/html", "/in?next={url}&a", "302.*Location: /in\\?next=http%3A%2F%2Fshop.test%2Fadmin&a\r")]
    [InlineData("*/*", "https://auth.test/start", "401.*auth:9091")]
    public async Task A_browser_is_sent_to_the_login_in_place_of_a_401_of_a_server_that_is_asked_by_its_own_name(
        string accepted, string login, string expected)
    {
        await using var strict = await FakeTask.StartAsync(http =>
        {
            http.Response.StatusCode = 401;
            return http.Response.WriteAsync(http.Request.Host.Value!);
        });
        await ServeAsync(Admin with { ForwardAuth = new() { Service = "auth", Host = "auth:9091", Login = login } });
        await ServeAuthAsync(strict.Backend);
        Assert.Matches($"(?s)^HTTP/1.1 {expected}", await proxy.GetAsync("/admin", $"Accept: {accepted}\r\n"));
    }

    [Theory]
    [InlineData("/ADMIN")]
    [InlineData("/admin%2Fx")]
    [InlineData("/x/../admin")]
    public async Task No_spelling_of_the_path_avoids_the_server(string path) =>
        Assert.StartsWith("HTTP/1.1 302", await proxy.GetAsync(path));

    [Fact]
    public async Task The_open_route_of_the_service_passes_no_forged_identity() =>
        Assert.Matches("(?s)^HTTP/1.1 200(?!.*root)", await proxy.GetAsync("/public", Forged.Replace("Connection", "X")));

    [Fact]
    public async Task A_client_behind_a_load_balancer_cannot_choose_the_address_that_the_server_judges()
    {
        await proxy.ApplyAsync(new() { Config = proxy.Config with { TrustedProxies = ["127.0.0.1"] } });

        await proxy.GetAsync("/admin", "X-Forwarded-Host: open.test\r\nX-Forwarded-Uri: /open\r\nX-Original-URL: http://open.test/\r\n");

        Assert.Equal("GET /verify?rd=login: GET http://shop.test/admin from 127.0.0.1, no body", asked);
    }

    [Fact]
    public async Task Requests_are_refused_while_the_server_is_away_unknown_or_broken()
    {
        using var broken = new RawTask().Listen();
        await ServeAuthAsync(broken.Backend);
        var response = proxy.GetAsync("/admin", Session);
        using var accepted = await broken.AcceptAsync("\r\n\r\n", proxy.Deadline);
        await DuplexTests.SendAsync(accepted, "OK\r\n");
        Assert.Matches("(?s)^HTTP/1.1 502.*forward authentication: ", await response);

        await ServeAuthAsync();
        Assert.StartsWith("HTTP/1.1 503", await proxy.GetAsync("/admin", Session));
        await ServeAsync(Admin with { ForwardAuth = new() { Service = "unknown" } });
        Assert.StartsWith("HTTP/1.1 503", await proxy.GetAsync("/admin", Session));
    }

    [Fact]
    public async Task A_preflight_needs_no_login_and_reaches_no_task()
    {
        await ServeAsync(Admin with { Cors = new() { Origins = ["https://app.test"] } });

        var response = await proxy.SendAsync(
            "OPTIONS /admin HTTP/1.0\r\nHost: shop.test\r\nOrigin: https://app.test\r\nAccess-Control-Request-Method: PUT\r\n\r\n");

        Assert.Equal(("HTTP/1.1 204", ""), (response[..12], asked));
    }

    /// <summary>As the leader sends it: the claim is also withheld, for older proxies.</summary>
    private Task ServeAsync(HttpRoute guarded)
    {
        var changes = Service("web", [Plain], task.Backend);
        return proxy.ApplyAsync(
            changes with { Routes = [changes.Routes[0] with { Extended = [guarded], Withheld = [EffectiveRoutes.Withhold(guarded)] }] });
    }

    private Task ServeAuthAsync(params RouteBackend[] backends)
    {
        var changes = Service("auth", [], backends);
        return proxy.ApplyAsync(changes with { Routes = [changes.Routes[0] with { Authenticates = true }] });
    }

    private Task VerifyAsync(HttpContext http)
    {
        var (request, headers) = (http.Request, http.Request.Headers);
        var url = $"{headers["X-Original-URL"]}{headers["X-Forwarded-Proto"]}://{headers["X-Forwarded-Host"]}{headers["X-Forwarded-Uri"]}";
        asked = $"{request.Method} {request.Path}{request.QueryString}: {headers["X-Forwarded-Method"]} {url} "
            + $"from {headers["X-Forwarded-For"]}{headers["Remote-User"]}, {request.ContentLength?.ToString() ?? "no"} body";
        if (request.Cookies["session"] != "ann")
        {
            http.Response.Redirect("/login");
            return http.Response.WriteAsync("log in");
        }

        (http.Response.Headers["Remote-User"], http.Response.Headers["X-Internal"]) = ("ann", "1");
        http.Response.Headers.SetCookie = new(["session=renewed", "tracking=1"]);
        return http.Response.WriteAsync("welcome");
    }
}
