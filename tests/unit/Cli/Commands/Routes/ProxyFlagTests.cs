using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Routes;

/// <summary>The flags of <c>swarm update</c> for the proxies and their certificate authority.</summary>
public sealed class ProxyFlagTests
{
    private const string Configured = """
        {"Acme":{"Directory":"https://ca.test/dir","Email":"a@b.test","TrustedRoots":"PEM"},
        "Proxy":{"HttpPort":8080,"NodeLabel":"edge","TrustedProxies":["10.0.0.1"],"TraefikLabels":true}}
        """;

    [Fact]
    public async Task The_word_letsencrypt_names_its_directory_which_does_not_inherit_another_authority_s_roots() => Assert.Equal(
        new() { Directory = "https://acme-v02.api.letsencrypt.org/directory", Email = "a@b.test" },
        (await UpdateAsync(Configured, "--acme-directory", "letsencrypt")).Acme);

    [Fact]
    public async Task A_flag_changes_only_its_own_setting()
    {
        var spec = await UpdateAsync(
            Configured, "--acme-dns-hook", "dns", "--proxy-https-port", "8443", "--proxy-protocol-from", "10.0.0.2,10.1.0.0/16");
        Assert.Equal(new() { Directory = "https://ca.test/dir", Email = "a@b.test", TrustedRoots = "PEM", DnsHook = "dns" }, spec.Acme);
        Assert.Equal(
            (8080, 8443, "edge", true), (spec.Proxy!.HttpPort, spec.Proxy.HttpsPort, spec.Proxy.NodeLabel, spec.Proxy.TraefikLabels));
        Assert.Equal(["10.0.0.1", "10.0.0.2", "10.1.0.0/16"], [.. spec.Proxy.TrustedProxies, .. spec.Proxy.ProxyProtocolFrom]);
    }

    [Fact]
    public async Task None_and_false_remove_settings()
    {
        var spec = await UpdateAsync(
            Configured, "--acme-directory", "none", "--proxy-node-label", "none", "--proxy-trusted", "none", "--traefik-labels=false");
        Assert.Equal(
            ("", null, 0, false), (spec.Acme!.Directory, spec.Proxy!.NodeLabel, spec.Proxy.TrustedProxies.Count, spec.Proxy.TraefikLabels));
    }

    [Theory]
    [InlineData(true, "self-signed", "--proxy-default-certificate --proxy-access-log")]
    [InlineData(true, "self-signed", "--proxy-access-log --proxy-default-certificate")]
    [InlineData(true, "origin", "--proxy-access-log true --proxy-default-certificate origin")]
    [InlineData(false, "", "--proxy-access-log=false --proxy-default-certificate=none")]
    public async Task The_values_of_the_access_log_and_the_default_certificate_are_optional(bool log, string certificate, string flags)
    {
        var proxy = (await UpdateAsync("""{"Proxy":{"AccessLog":true,"DefaultCertificate":"old"}}""", flags.Split(' '))).Proxy!;
        Assert.Equal((log, certificate), (proxy.AccessLog, proxy.DefaultCertificate));
    }

    [Fact]
    public async Task The_authority_s_roots_come_from_a_file()
    {
        var file = Checkout.At("NOTICE");
        Assert.Equal(
            await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken),
            (await UpdateAsync(Configured, "--acme-ca", file)).Acme!.TrustedRoots);
    }

    [Fact]
    public async Task The_switch_for_Traefik_names_the_labels_that_are_not_understood()
    {
        await using var engine = (await EngineAsync("{}"))
            .On("GET /services", """[{"ID":"s","Spec":{"Name":"web","Labels":{"traefik.udp.routers.a.rule":"x"}}}]""");
        Assert.Equal(
            new(0, "Swarm updated.\n",
                "WARNING: web: label 'traefik.udp.routers.a.rule': ignored: the proxy forwards no UDP; publish the port instead\n"),
            await engine.RunAsync("swarm", "update", "--traefik-labels"));
    }

    [Theory]
    [InlineData("--acme-email needs a certificate authority: add --acme-directory", "--acme-email", "a@b.test")]
    [InlineData("--acme-directory is empty", "--acme-directory", "")]
    [InlineData("--acme-directory none conflicts", "--acme-directory", "none", "--acme-email", "a@b.test")]
    public async Task A_flag_that_can_have_no_effect_is_refused(string message, params string[] flags)
    {
        await using var engine = await EngineAsync("{}");
        Assert.StartsWith(message, (await engine.RunAsync(["swarm", "update", .. flags])).Error, StringComparison.Ordinal);
        Assert.Equal("GET /swarm", engine.Calls.Single().Call);
    }

    [Theory]
    [InlineData("ovh", "^WARNING: the DNS provider ovh is untested")]
    [InlineData("hetzner", "^$")]
    [InlineData("rfc2136", "^$")]
    public async Task A_DNS_provider_without_tests_is_called_untested(string provider, string warning)
    {
        await using var engine = await EngineAsync(Configured);
        var ran = await engine.RunAsync("swarm", "update", "--acme-dns", provider);
        Assert.Equal(0, ran.Code);
        Assert.Matches(warning, ran.Error);
    }

    private static async Task<FakeEngine> EngineAsync(string spec) => (await FakeEngine.StartAsync())
        .On("GET /swarm", (http, _) => http.Response.WriteAsync($$"""{"ID":"s","Spec":{{spec}}}""", http.RequestAborted))
        .On("POST /swarm/update", (_, body) => Task.FromResult(spec = body));

    private static async Task<SwarmSpec> UpdateAsync(string before, params string[] flags)
    {
        await using var engine = await EngineAsync(before);
        Assert.Equal(new(0, "Swarm updated.\n", ""), await engine.RunAsync(["swarm", "update", .. flags]));
        var body = engine.Calls.Single(c => c.Call.StartsWith("POST", StringComparison.Ordinal)).Body;
        return ModelJson.Read<SwarmSpec>(Encoding.UTF8.GetBytes(body));
    }
}
