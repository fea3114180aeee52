using System.Security.Authentication;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class ClientTlsTests
{
    [Fact]
    public async Task The_server_name_chooses_the_certificate_and_an_unknown_name_gets_none()
    {
        await using var proxy = await StartAsync();
        await proxy.ApplyAsync(new() { Certificates = [Certificate("*.shop.test"), Certificate("own.shop.test")] });

        foreach (var (name, subject) in new[] { ("SHOP.test", Host), ("a.shop.test", "*.shop.test"), ("own.shop.test", "own.shop.test") })
        {
            await using var tls = await proxy.HandshakeAsync(name);
            Assert.Equal($"CN={subject}", tls.RemoteCertificate!.Subject);
        }

        var refusal = await Assert.ThrowsAsync<AuthenticationException>(() => proxy.HandshakeAsync("a.b.shop.test"));
        Assert.Contains("unrecognized name", refusal.ToString());
        var logged = Assert.Single(await proxy.LogAsync(1));
        Assert.Equal(("a.b.shop.test", "the server name has no certificate"), (logged.Host, logged.Error));
    }

    [Theory]
    [InlineData("xn--bcher-kva.test", "xn--bcher-kva.test")]
    [InlineData("xn--strae-oqa.xn--p1ai.test", "*.xn--p1ai.test")]
    public async Task An_international_name_gets_its_certificate_and_its_route(string name, string certificate)
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ApplyAsync(
            Service("web", [Secure with { Host = name }], task.Backend) with { Certificates = [Certificate(certificate)] });

        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", "", name, await proxy.HandshakeAsync(name)));
    }

    [Fact]
    public async Task A_trusted_load_balancer_needs_no_server_name_and_other_clients_need_a_default_certificate()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);
        await Assert.ThrowsAsync<AuthenticationException>(() => proxy.HandshakeAsync(""));

        await proxy.ApplyAsync(new() { Config = proxy.Config with { TrustedProxies = ["127.0.0.1"] } });
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", connection: await proxy.HandshakeAsync("")));
        await proxy.ApplyAsync(new() { Config = proxy.Config with { DefaultCertificate = "own" }, Certificates = [Certificate("*")] });

        var tls = await proxy.HandshakeAsync("unknown.test");
        Assert.Equal("CN=*", tls.RemoteCertificate!.Subject);
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", connection: tls));
    }

    [Fact]
    public async Task A_CDN_gets_the_token_of_a_first_order_by_HTTPS()
    {
        await using var proxy = await StartAsync();
        await proxy.ApplyAsync(Service("web", [Secure with { Host = "new.test" }]) with { Challenges = [new("token", "token.key")] });

        Assert.Equal("token.key", await proxy.Http.GetStringAsync("https://new.test/.well-known/acme-challenge/token"));
        await Assert.ThrowsAsync<AuthenticationException>(() => proxy.HandshakeAsync("unrouted.test"));
    }

    [Fact]
    public async Task A_host_is_served_only_on_a_connection_with_its_certificate()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ApplyAsync(
            Service("web", [Secure, Secure with { Host = "*.shop.test" }, Plain with { Host = "plain.test" }], task.Backend)
                with { Certificates = [Certificate("*.shop.test")] });
        async Task<string> Get(string name, string host) => await proxy.GetAsync("/", "", host, await proxy.HandshakeAsync(name));

        Assert.Contains("X-Forwarded-Proto: https\n", await Get(Host, Host));
        Assert.StartsWith("HTTP/1.1 200", await Get("a.shop.test", "b.shop.test"));
        Assert.StartsWith("HTTP/1.1 421", await Get("a.shop.test", Host));
        Assert.StartsWith("HTTP/1.1 404", await Get(Host, "plain.test"));
    }

    [Fact]
    public async Task A_renewed_certificate_is_presented_at_once_and_open_connections_go_on()
    {
        await using var task = await FakeTask.EchoAsync();
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Secure, task.Backend);
        var before = await proxy.HandshakeAsync(Host);

        await proxy.ApplyAsync(new() { Certificates = [Certificate(Host)] });

        await using var after = await proxy.HandshakeAsync(Host);
        Assert.NotEqual(before.RemoteCertificate!.GetRawCertData(), after.RemoteCertificate!.GetRawCertData());
        Assert.StartsWith("HTTP/1.1 200", await proxy.GetAsync("/", connection: before));
    }

    [Fact]
    public async Task An_expired_or_invalid_certificate_is_reported_and_other_hosts_go_on()
    {
        await using var proxy = await StartAsync();
        var withOtherKey = Certificate("bad.test") with { Key = Certificate(Host).Key };
        await proxy.ApplyAsync(new() { Certificates = [Certificate("old.test", days: -1), withOtherKey] });

        await Assert.ThrowsAsync<AuthenticationException>(() => proxy.HandshakeAsync("bad.test"));
        await using var old = await proxy.HandshakeAsync("old.test");
        await using var good = await proxy.HandshakeAsync(Host);

        Assert.Collection(
            (await proxy.StatusAsync()).Problems.Order(),
            problem => Assert.StartsWith("the certificate of bad.test cannot be used", problem),
            problem => Assert.StartsWith("the certificate of old.test expired at", problem));
    }
}
