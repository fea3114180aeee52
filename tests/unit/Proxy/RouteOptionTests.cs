using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>Conditions, rewrites, redirects, raw paths, CORS, compression and pages. Routes are written as the flags have them.</summary>
public sealed class RouteOptionTests : IAsyncLifetime
{
    private static readonly string Text = string.Concat(Enumerable.Repeat("<p>compress me</p>\n", 10_000));

    private TestProxy proxy = null!;
    private FakeTask task = null!;

    public async ValueTask InitializeAsync() =>
        (proxy, task) = (await StartAsync(options => options with { BackendWait = TimeSpan.Zero }), await FakeTask.EchoAsync());

    public async ValueTask DisposeAsync()
    {
        await proxy.DisposeAsync();
        await task.DisposeAsync();
    }

    [Theory]
    [InlineData("path=/old rewrite=/new", "/old/a?b", "/new/a?b")]
    [InlineData("path=/old rewrite=/new", "/old", "/new")]
    [InlineData("path=/old rewrite=/", "/old/a", "/a")]
    [InlineData("rewrite=/app", "/a/b", "/app/a/b")]
    [InlineData("rewrite=/app", "/", "/app/")]
    [InlineData("path=/robots.txt match=exact rewrite=/static/robots", "/robots.txt", "/static/robots")]
    [InlineData("rewrite.pattern=^/u/([a-z]+)/(.*) rewrite.to=/$2/of/$1", "/u/ann/a%2Fb", "/a%2Fb/of/ann")]
    [InlineData("rewrite.pattern=^/u/(.*) rewrite.to=/users/$1", "/other", "/other")]
    [InlineData("rewrite.pattern=^/p/(.*) rewrite.to=/index.php?id=$1", "/p/7", "/index.php?id=7")]
    [InlineData("rewrite.pattern=^/p/(.*) rewrite.to=/index.php?id=$1", "/p/7?page=2", "/index.php?id=7&page=2")]
    [InlineData("rewrite.pattern=^/p/([^/]+) rewrite.to=/i?id=$1", "/p/a&admin=1", "/i?id=a%26admin=1")]
    [InlineData("rewrite.pattern=^/p/([^/]+) rewrite.to=/i?id=$1", "/p/a/b&admin=1", "/i?id=a/b%26admin=1")]
    [InlineData("rewrite.pattern=^/p/(.*) rewrite.to=/i?id=$1", "/p/a%26b%20c%25", "/i?id=a%26b%20c%25")]
    [InlineData("rewrite.pattern=^/p/(.*) rewrite.to=/$1?a=$1&b=c+d", "/p/x+y;z?e&f", "/x+y;z?a=x%2By%3Bz&b=c+d&e&f")]
    [InlineData("rewrite.pattern=^/p/.* rewrite.to=/i?a=$&&b=$$&c", "/p/x&y", "/i?a=/p/x%26y&b=$&c")]
    [InlineData("rewrite.pattern=^/p/(.*) rewrite.to=/$1", "/p/a%3Fb", "/a%3Fb")]
    [InlineData("rewrite.pattern=^/u(.*) rewrite.to=/users/$1", "/u../secret", null)]
    [InlineData("path=/old match=prefix rewrite=/new/", "/old../secret", null)]
    [InlineData("raw_path=true", "/bucket//a/./b%2f%7E?c=%2e", "/bucket//a/./b%2f%7E?c=%2e")]
    [InlineData("raw_path=true", "/fetch/https%3A%2F%2Fa%2F..%2Fb", "/fetch/https%3A%2F%2Fa%2F..%2Fb")]
    [InlineData("path=/s3 raw_path=true", "/s3//https://a", "/s3//https://a")]
    [InlineData("path=/s3 raw_path=true", "/admin/../s3/a", null)]
    public async Task A_task_gets_the_path_that_its_route_makes(string options, string sent, string? expected)
    {
        await ServeAsync(options);

        Assert.Contains(expected is null ? "HTTP/1.1 400" : $"task {expected}\n", await proxy.GetAsync(sent));
    }

    [Theory]
    [InlineData("//admin", 403)]
    [InlineData("/admin/../open", 400)]
    [InlineData("/open/..%2Fadmin", 400)]
    public async Task A_raw_path_does_not_avoid_the_protection_of_another_route(string path, int status)
    {
        await ServeAsync("raw_path=true", "path=/admin allow=192.0.2.1");

        Assert.StartsWith($"HTTP/1.1 {status}", await proxy.GetAsync(path));
    }

    [Fact]
    public async Task A_pattern_redirects_the_URLs_that_match_and_no_others()
    {
        await ServeAsync(@"redirect_regex.pattern=^http://([^/]+)/blog/(\d+)(.*) redirect_regex.to=https://blog.$1/p/$2$3");

        Assert.Matches("(?s)^HTTP/1.1 302.*Location: https://blog.shop.test/p/7\\?a\r", await proxy.GetAsync("/blog/7?a"));
        Assert.Contains("task /blog/new\n", await proxy.GetAsync("/blog/new"));
    }

    [Fact]
    public async Task Routes_with_conditions_come_first_and_in_their_order()
    {
        await ServeAsync(
            "rewrite=/plain", "methods=POST,PUT allow=192.0.2.1", "match_headers.X-Version=2 rewrite=/two", "path=/long rewrite=/longest");
        Task<string> Send(string line, string headers = "") => proxy.SendAsync($"{line} HTTP/1.0\r\nHost: shop.test\r\n{headers}\r\n");

        Assert.Contains("task /plain/a\n", await Send("GET /a", "X-Version: 1\r\n"));
        Assert.Contains("task /two/a\n", await Send("GET /a", "x-version: 2\r\n"));
        Assert.StartsWith("HTTP/1.1 403", await Send("PUT /a", "X-Version: 2\r\n"));
        Assert.Contains("task /longest\n", await Send("GET /long", "X-Version: 2\r\n"));
    }

    [Fact]
    public async Task An_excluded_path_is_excluded_in_its_lenient_reading_and_a_condition_sees_no_forged_address()
    {
        RouteCondition excluded = new() { Subject = ConditionSubject.Path, Pattern = "^/admin/", IsNegated = true };
        RouteCondition office = new() { Subject = ConditionSubject.Header, Name = "X-Real-Ip", Values = ["192.0.2.1"] };
        await proxy.ApplyAsync(
            Service("web", [Plain with { Conditions = [excluded] }, Plain with { Conditions = [office] }], task.Backend));

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/open"));
        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/admin%2Fx", "X-Real-Ip: 192.0.2.1\r\n"));
    }

    [Fact]
    public async Task Only_the_listed_origins_may_read_responses()
    {
        await ServeAsync("cors=https://app.test cors.credentials=true cors.expose=X-Total cors.max_age=10m");
        Task<string> Preflight(string origin) => proxy.SendAsync(
            $"OPTIONS / HTTP/1.0\r\nHost: shop.test\r\nOrigin: {origin}\r\nAccess-Control-Request-Method: PUT\r\n"
            + "Access-Control-Request-Headers: x-a\r\n\r\n");

        var (preflight, response) = (await Preflight("https://app.test"), await proxy.GetAsync("/", "Origin: https://app.test\r\n"));

        Assert.All(["204", "Allow-Methods: PUT\r", "Allow-Headers: x-a\r", "Max-Age: 600\r"], part => Assert.Contains(part, preflight));
        Assert.All(
            ["Allow-Origin: https://app.test\r", "Allow-Credentials: true\r", "Expose-Headers: X-Total\r", "Vary: Origin\r"],
            part => Assert.Contains(part, response));
        Assert.DoesNotContain(
            "Access-Control-Allow", await Preflight("https://app.test.evil") + await proxy.GetAsync("/", "Origin: null\r\n"));
    }

    [Theory]
    [InlineData("gzip, br", "text/html", "", "br")]
    [InlineData("gzip, br;q=0", "application/ld+json; charset=utf-8", "", "gzip")]
    [InlineData("identity", "text/html", "", null)]
    [InlineData("gzip", "image/png", "", null)]
    [InlineData("gzip", "text/event-stream", "", null)]
    [InlineData("gzip", "text/html", "Cache-Control=no-transform", null)]
    [InlineData("gzip", "text/html", "Content-Range=bytes 0-189999/200000", null)]
    public async Task Text_is_compressed_in_a_coding_that_the_client_accepts(string accepted, string type, string header, string? coding)
    {
        await using var site = await FakeTask.StartAsync(http =>
        {
            (http.Response.ContentType, http.Response.ContentLength, http.Response.Headers.ETag) = (type, Text.Length, "\"1\"");
            if (header.Split('=') is [var name, var value])
                http.Response.Headers[name] = value;
            return http.Response.WriteAsync(Text);
        });
        await proxy.ServeAsync(Route("compress=true"), site.Backend);
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://shop.test/") { Headers = { { "Accept-Encoding", accepted } } };

        using var response = await proxy.Http.SendAsync(request);

        var body = await response.Content.ReadAsStreamAsync();
        using var reader = new StreamReader(
            coding == "br" ? new BrotliStream(body, CompressionMode.Decompress)
            : coding == "gzip" ? new GZipStream(body, CompressionMode.Decompress)
            : body);
        Assert.Equal((coding, "\"1\""), (response.Content.Headers.ContentEncoding.SingleOrDefault(), $"{response.Headers.ETag}"));
        Assert.Equal(Text, await reader.ReadToEndAsync());
        Assert.Equal(coding is not null || accepted == "identity", response.Headers.Vary.Contains("Accept-Encoding"));
    }

    [Theory]
    [InlineData("!text/html", null)]
    [InlineData("!text/css", "gzip")]
    [InlineData("text/css", null)]
    [InlineData("text/css,TEXT/HTML", "gzip")]
    public async Task A_list_of_types_limits_what_is_compressed(string types, string? coding)
    {
        await using var site = await FakeTask.StartAsync(http =>
        {
            http.Response.ContentType = "text/html; charset=utf-8";
            return http.Response.WriteAsync(Text);
        });
        await proxy.ServeAsync(Route("compress=true") with { CompressTypes = types.Split(',') }, site.Backend);
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://shop.test/") { Headers = { { "Accept-Encoding", "gzip" } } };

        using var response = await proxy.Http.SendAsync(request);

        Assert.Equal(coding, response.Content.Headers.ContentEncoding.SingleOrDefault());
    }

    [Fact]
    public async Task Each_part_of_a_compressed_stream_arrives_before_the_next()
    {
        using var raw = new RawTask().Listen();
        await proxy.ServeAsync(Route("compress=true"), raw.Backend);
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://shop.test/") { Headers = { { "Accept-Encoding", "gzip" } } };
        var pending = proxy.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var accepted = await raw.AcceptAsync("\r\n\r\n", proxy.Deadline);

        await DuplexTests.SendAsync(accepted, "HTTP/1.0 200 OK\r\nContent-Type: application/x-ndjson\r\n\r\n{}\n");

        using var response = await pending;
        await using var body = new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress);
        var line = new byte[3];
        await body.ReadExactlyAsync(line, proxy.Deadline);
        Assert.Equal("{}\n", Encoding.ASCII.GetString(line));
    }

    [Fact]
    public async Task A_browser_gets_a_page_without_the_reason_and_a_program_gets_the_reason()
    {
        await proxy.ServeAsync(Plain);

        Assert.Matches(
            "(?s)^HTTP/1.1 503(?!.*task).*text/html.*no-store.*<h1>This site is unavailable",
            await proxy.GetAsync("/", "Accept: text/html,*/*;q=0.8\r\n"));
        Assert.EndsWith("the service has no running task\n", await proxy.GetAsync("/", "Accept: */*\r\n"));
    }

    [Fact]
    public async Task In_maintenance_visitors_get_a_page_and_the_authority_its_token()
    {
        var changes = Service("web", [Plain], task.Backend) with { Challenges = [new("token", "token.key")] };
        await proxy.ApplyAsync(changes with { Routes = [changes.Routes[0] with { IsInMaintenance = true }] });

        Assert.Matches("(?s)^HTTP/1.1 503.*Retry-After: 60.*Down for maintenance", await proxy.GetAsync("/", "Accept: text/html\r\n"));
        Assert.EndsWith("token.key", await proxy.GetAsync("/.well-known/acme-challenge/token"));
    }

    [Fact]
    public async Task The_key_of_a_maintenance_becomes_a_cookie_that_passes_and_others_get_the_routes_own_page()
    {
        var changes = Service("web", [Route("error_page=page")], task.Backend);
        var pages = new Dictionary<string, string>(StringComparer.Ordinal) { ["page"] = "<p>{status}: {title}" };
        await proxy.ApplyAsync(changes with
        {
            Routes = [changes.Routes[0] with { IsInMaintenance = true, MaintenanceKey = "key", ErrorPages = pages }],
        });

        Assert.EndsWith("<p>503: Down for maintenance", await proxy.GetAsync("/?orch-maintenance=wrong", "Accept: text/html\r\n"));
        Assert.Matches("(?s)^HTTP/1.1 302.*Location: /a\r.*Set-Cookie: orch-maintenance=key;", await proxy.GetAsync("/a?orch-maintenance=key"));
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/a", "Cookie: orch-maintenance=key\r\n"));
    }

    [Theory]
    [InlineData("127.0.0.1", "", 200)]
    [InlineData("192.0.2.1", "", 401)]
    [InlineData("192.0.2.1", "Authorization: Basic YTph\r\n", 200)]
    public async Task An_address_or_a_password_is_enough(string allowed, string headers, int status)
    {
        BasicAuthConfig users = new() { Users = ["a:{SHA}hvfkN/qlp/zhXR3cuerq6jd2Z7g="] };
        await proxy.ServeAsync(Plain with { Allow = [allowed], BasicAuth = users, Satisfy = SatisfyRule.Any }, task.Backend);
        Assert.StartsWith($"HTTP/1.1 {status}", await proxy.GetAsync("/", headers));
    }

    [Theory]
    [InlineData("PUT", 204)]
    [InlineData("DELETE", 404)]
    public async Task A_preflight_matches_the_route_of_the_request_that_it_announces(string method, int status)
    {
        await ServeAsync("methods=GET,PUT match_headers.X-Api=1 cors=https://app.test");
        Assert.StartsWith($"HTTP/1.1 {status}", await proxy.SendAsync(
            "OPTIONS / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\nOrigin: https://app.test\r\n"
            + $"Access-Control-Request-Method: {method}\r\nAccess-Control-Request-Headers: x-api\r\n\r\n"));
    }

    private static HttpRoute Route(string options)
    {
        var problems = new List<Problem>();
        var route = RouteOptions.Parse(
            $"host={Host} tls=false {options}".Split(' ').Select(text => text.Split('=', 2)).Select(p => KeyValuePair.Create(p[0], p[1])),
            problems);
        Assert.Empty(problems);
        return route;
    }

    private Task ServeAsync(params string[] routes) => proxy.ApplyAsync(Service("web", [.. routes.Select(Route)], task.Backend));
}
