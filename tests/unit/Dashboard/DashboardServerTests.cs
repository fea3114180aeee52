using System.Net;
using System.Net.WebSockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Dashboard;

namespace Orchestrator.Tests.Unit.Dashboard;

/// <summary>The server as a browser meets it, with a daemon that records the calls.</summary>
public sealed class DashboardServerTests : IAsyncLifetime
{
    private readonly List<string> calls = [];
    private readonly HttpClient browser = new(new SocketsHttpHandler { AllowAutoRedirect = false });
    private DashboardServer server = null!;

    public async ValueTask InitializeAsync() => server = await StartAsync(new DashboardOptions());

    public async ValueTask DisposeAsync()
    {
        browser.Dispose();
        await server.DisposeAsync();
    }

    [Fact]
    public async Task The_printed_address_opens_the_page_once_for_one_browser()
    {
        var entry = server.NewLoginUrl();
        using var first = await browser.GetAsync(entry);
        using var page = await browser.GetAsync(server.Address);
        using var other = new HttpClient();
        using var second = await other.GetAsync(entry);

        Assert.Equal(
            (HttpStatusCode.OK, HttpStatusCode.OK, HttpStatusCode.Unauthorized), (first.StatusCode, page.StatusCode, second.StatusCode));
        var cookie = Assert.Single(first.Headers.GetValues("Set-Cookie"));
        Assert.Contains("httponly", cookie, StringComparison.Ordinal);
        Assert.Contains("samesite=strict", cookie, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("identity", null)]
    [InlineData("br, gzip", "gzip")]
    public async Task Only_a_client_that_accepts_gzip_gets_it(string accepted, string? encoding)
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Add("Accept-Encoding", accepted);

        using var page = await client.GetAsync(server.Address);

        Assert.Equal(encoding, page.Content.Headers.ContentEncoding.SingleOrDefault());
        Assert.Equal(encoding is null, (await page.Content.ReadAsStringAsync()).Contains("<title>", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_browser_that_has_lost_its_session_does_not_get_the_page_from_its_cache()
    {
        using var cached = await browser.GetAsync(server.NewLoginUrl());
        using var other = new HttpClient();
        other.DefaultRequestHeaders.IfNoneMatch.Add(cached.Headers.ETag!);

        using var page = await other.GetAsync(server.Address);
        using var module = await other.GetAsync(server.Address + "web/main.js");

        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.NotModified), (page.StatusCode, module.StatusCode));
    }

    [Theory]
    [InlineData("api/services")]
    [InlineData("own/session")]
    [InlineData("terminal/abc")]
    [InlineData("v1.50/api/services")]
    public async Task Without_a_key_nothing_of_the_cluster_is_shown(string path)
    {
        using var response = await browser.GetAsync(server.Address + path);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Contains("orch dashboard", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Empty(calls);
    }

    [Fact]
    public async Task Allowed_calls_reach_the_daemon_as_they_were_compared()
    {
        await EnterAsync();

        Assert.Equal("[]", await browser.GetStringAsync(server.Address + "api/services/a%20b/logs?stdout=1&since=2"));
        using var update = await browser.PostAsync(
            server.Address + "api/services/web/update?version=7", new StringContent("{}", Encoding.UTF8, "application/json"));

        Assert.Equal(["GET /services/a%20b/logs?stdout=1&since=2 ", "POST /services/web/update?version=7 {}"], calls);
    }

    /// <summary>A browser opens only six ordinary connections to a host, for all its tabs together.</summary>
    [Fact]
    public async Task A_WebSocket_brings_the_type_of_a_response_and_then_its_body()
    {
        using var socket = await FollowAsync("api/services");

        Assert.Equal(["application/json; charset=utf-8", "[]", ""],
            [await MessageAsync(socket), await MessageAsync(socket), await MessageAsync(socket)]);
    }

    [Theory]
    [InlineData("GET", "orch/problems?all=1")]
    [InlineData("POST", "orch/problems/ack")]
    [InlineData("POST", "orch/problems/silence")]
    [InlineData("GET", "orch/what-if?drain=host2")]
    [InlineData("DELETE", "orch/nodes/host2/volumes/data")]
    public async Task The_calls_for_problems_predictions_and_other_nodes_volumes_are_passed_on(string method, string path)
    {
        await EnterAsync();
        using var request = new HttpRequestMessage(new(method), $"{server.Address}api/{path}");

        (await browser.SendAsync(request)).Dispose();

        Assert.Equal([$"{method} /{path} "], calls);
    }

    [Theory]
    [InlineData("api/swarm")] // shows the join tokens
    [InlineData("api/swarm/unlockkey")]
    [InlineData("api/services/..%2Fswarm/unlockkey")]
    [InlineData("api/services/../swarm")]
    public async Task Other_calls_are_refused(string path)
    {
        await EnterAsync();

        using var response = await browser.GetAsync(server.Address + path);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Empty(calls);
    }

    [Fact]
    public async Task A_read_only_dashboard_reads_and_changes_nothing()
    {
        await server.DisposeAsync();
        server = await StartAsync(new DashboardOptions { ReadOnly = true });
        await EnterAsync();

        using var read = await browser.GetAsync(server.Address + "api/services");
        using var change = await browser.DeleteAsync(server.Address + "api/services/web");
        using var shell = await browser.GetAsync(server.Address + "terminal/abc");

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Forbidden, HttpStatusCode.Forbidden),
            (read.StatusCode, change.StatusCode, shell.StatusCode));
        Assert.Contains("--read-only", await change.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(["GET /services "], calls);
    }

    [Theory]
    [InlineData("own/lines", 403)] // a GET that is in no list
    [InlineData("v1.50/own/lines", 403)]
    [InlineData("own//lines/", 403)]
    [InlineData("api/orch/containers/web/files?path=/run/secrets", 403)]
    [InlineData("v1.41/api/orch/containers/web/files?path=/run/secrets", 403)]
    [InlineData("api/containers/web/top", 403)]
    [InlineData("api/images/web/history", 403)]
    [InlineData("api/containers/web/archive?path=/run/secrets", 404)]
    [InlineData("api/v1.50/containers/web/archive?path=/run/secrets", 404)]
    [InlineData("api/containers/web/export", 404)]
    [InlineData("api/containers/web/attach/ws?stream=1", 404)]
    [InlineData("api/images/get?names=web", 404)]
    [InlineData("api/images/web/get", 404)]
    [InlineData("api/swarm", 404)]
    [InlineData("api/swarm/unlockkey", 404)]
    [InlineData("api/orch/registry/tokens", 404)]
    public async Task A_read_only_dashboard_refuses_every_GET_that_is_not_in_its_list(string path, int status)
    {
        await server.DisposeAsync();
        server = await StartAsync(new DashboardOptions { ReadOnly = true });
        await EnterAsync();

        using var response = await browser.GetAsync(server.Address + path);

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Empty(calls);
    }

    [Theory]
    [InlineData("v1.50/api/services", "/services")]
    [InlineData("/api//services/", "/services")]
    [InlineData("api/containers/web%2Farchive%3Fpath=%2Fa%23/json", "/containers/web%2Farchive%3Fpath%3D%2Fa%23/json")]
    [InlineData("api/services/%252e%252e", "/services/%252e%252e")]
    public async Task The_daemon_gets_the_route_that_was_allowed_however_the_path_is_spelled(string path, string sent)
    {
        await EnterAsync();

        (await browser.GetAsync(server.Address + path)).Dispose();

        Assert.Equal([$"GET {sent} "], calls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("services/web")]
    [InlineData("web/main.js")]
    [InlineData("api/services")]
    public async Task Every_response_forbids_inline_code_and_frames(string path)
    {
        using var response = await browser.GetAsync(server.Address + path);

        var policy = Assert.Single(response.Headers.GetValues("Content-Security-Policy"));
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
        Assert.Contains("frame-ancestors 'none'", policy, StringComparison.Ordinal);
        Assert.Equal("nosniff", Assert.Single(response.Headers.GetValues("X-Content-Type-Options")));
    }

    [Fact]
    public async Task A_page_of_another_site_is_refused_even_with_the_cookie()
    {
        await EnterAsync();
        using var request = new HttpRequestMessage(HttpMethod.Delete, server.Address + "api/services/web");
        request.Headers.Add("Origin", "http://127.0.0.1:3000");

        using var response = await browser.SendAsync(request);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Empty(calls);
    }

    [Fact]
    public async Task With_a_password_the_page_asks_for_it()
    {
        await server.DisposeAsync();
        server = await StartAsync(new DashboardOptions { Password = "correct horse battery" });

        using var before = await browser.GetAsync(server.Address);
        using var login = await browser.PostAsync(server.Address + "login", new StringContent("correct horse battery"));
        using var after = await browser.GetAsync(server.Address + "api/services");

        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.NoContent, HttpStatusCode.OK),
            (before.StatusCode, login.StatusCode, after.StatusCode));
    }

    private async Task<ClientWebSocket> FollowAsync(string path)
    {
        using var page = await browser.GetAsync(server.NewLoginUrl());
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Cookie", page.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
        await socket.ConnectAsync(new UriBuilder(server.Address + path) { Scheme = "ws" }.Uri, CancellationToken.None);
        return socket;
    }

    private static async Task<string> MessageAsync(ClientWebSocket socket)
    {
        var buffer = new byte[256];
        var read = await socket.ReceiveAsync(buffer, CancellationToken.None);
        return Encoding.UTF8.GetString(buffer, 0, read.Count);
    }

    private async Task EnterAsync() => (await browser.GetAsync(server.NewLoginUrl())).Dispose();

    private Task<DashboardServer> StartAsync(DashboardOptions options) =>
        DashboardServer.StartAsync(
            options, new DaemonClient("unix:///test", RespondAsync, (_, _, _) => throw new IOException("no program")),
            (routes, _) => routes.Map("GET /own/lines", request => request.ReplyAsync(204)), TimeProvider.System,
            NullLoggerFactory.Instance, CancellationToken.None);

    private async Task<HttpResponseMessage> RespondAsync(HttpMethod method, string path, HttpContent? body, CancellationToken stop)
    {
        calls.Add($"{method} {path} {(body is null ? "" : await body.ReadAsStringAsync(stop))}");
        return new(HttpStatusCode.OK) { Content = new StringContent("[]", Encoding.UTF8, "application/json") };
    }
}
