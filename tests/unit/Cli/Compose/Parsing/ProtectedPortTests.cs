using System.Text;
using Orchestrator.Cli.Compose;

namespace Orchestrator.Tests.Unit.Cli.Compose.Parsing;

public sealed class ProtectedPortTests
{
    private const string Allowed = "x-orch: {routes: [{host: shop.example, port: 80, allow: [10.0.0.0/8]}]}";
    private const string WithoutPort = "x-orch: {routes: [{host: shop.example, allow: [10.0.0.0/8]}]}";
    private const string Router = "traefik.enable=true, 'traefik.http.routers.a.rule=Host(`shop.example`)', "
        + "traefik.http.routers.a.middlewares=b, traefik.http.middlewares.b.ipallowlist.sourcerange=10.0.0.0/8";

    [Theory]
    [InlineData("'8080:80'", Allowed)]
    [InlineData("80", Allowed)]
    [InlineData("':8080:80'", Allowed)]
    [InlineData("'8079-8081:79-81'", Allowed)]
    [InlineData("{target: 80, published: 8080, mode: host}", Allowed)]
    [InlineData("'8080:80'", "x-orch: {routes: [shop.example, {host: shop.example, path: /admin, basic_auth: users}]}")]
    [InlineData("'8080:80'", "x-orch: {routes: [{host: shop.example, forward_auth: {service: auth, port: 9091}}]}")]
    [InlineData("'3000:3000'", WithoutPort)]
    [InlineData("'2222:22', '8080:80'", WithoutPort)]
    [InlineData("'8080:80'", $"labels: [{Router}]")]
    public void A_port_that_bypasses_a_routes_protection_is_refused_with_the_ways_out(string ports, string keys)
    {
        var problem = Assert.Single(Read(ports, keys).Problems).Message;
        Assert.All(["!reset", "127.0.0.1:", "shop.example"], word => Assert.Contains(word, problem, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("'127.0.0.1:8080:80', '0.0.0.0:8081:80', '[::]:8082:80', '192.0.2.7::80'", Allowed)]
    [InlineData("{target: 80, published: 8080, host_ip: 0.0.0.0}", Allowed)]
    [InlineData("{target: 80, published: 8080, x-orch: {allow: [private]}}", Allowed)]
    [InlineData("'2222:22', '8080:80/udp', {target: 80, published: 8081, protocol: udp}", Allowed)]
    [InlineData("'2222:22', '25:25'", WithoutPort)]
    [InlineData("'8080:80'", "x-orch: {routes: [shop.example]}")]
    [InlineData("'8080:80'", "x-orch: {routes: [shop.example, {host: admin.example, port: 9000, basic_auth: users}]}")]
    [InlineData("'80:80'", $"labels: [{Router}, traefik.http.routers.a.service=api@internal]")]
    public void A_port_with_an_address_or_to_another_target_passes(string ports, string keys) => Assert.Empty(Read(ports, keys).Problems);

    private static ComposeResult Read(string ports, string keys)
    {
        var text = $"services:\n  web: {{image: web, ports: [{ports}], {keys}}}\n  auth: {{image: auth}}\n"
            + "secrets: {users: {external: true}}";
        return ComposeReader.Read(new() { Files = [new("compose.yml", Encoding.UTF8.GetBytes(text), null)], Folder = "/app" });
    }
}
