using Orchestrator.Cli.Compose;
using static Orchestrator.Tests.Unit.Cli.Previews.PreviewPlanTests;

namespace Orchestrator.Tests.Unit.Cli.Previews;

/// <summary>Production publishes <c>db</c> as 5432 and 6000, and <c>web</c> as 8000 and at <c>shop.example</c>.</summary>
public sealed class PreviewAddressTests
{
    private const string Gateway = "extra_hosts: ['host.docker.internal:host-gateway']";
    private const string Outside = "Preview pr-17 may share these outside addresses with production: ";

    [Theory]
    [InlineData($"{Gateway}, environment: {{A: 'host.docker.internal:6000'}}", "environment: host.docker.internal:6000 in A leads to")]
    [InlineData($"{Gateway}, environment: {{A: 'postgres://u:hunter2@host.docker.internal/shop'}}", "port 5432")]
    [InlineData($"{Gateway}, environment: {{A: 'Host=host.docker.internal;Port=6000;Password=hunter2'}}", "use db:7000")]
    [InlineData($"{Gateway}, environment: {{A: 'u:hunter2@tcp(host.docker.internal:6000)/shop'}}", "port 6000")]
    [InlineData($"{Gateway}, environment: {{X_HOST: Host.Docker.Internal, X_PORT: 6000}}", "port 6000")]
    [InlineData($"{Gateway}, environment: {{DB_HOST: host.docker.internal}}", "port 5432")]
    [InlineData($"{Gateway}, environment: {{MYSQL_HOST: host.docker.internal}}", "port 23306, because a preview publishes no port: use db:3306")]
    [InlineData($"{Gateway}, environment: {{API: 'http://host.docker.internal:8000'}}", "use web:8000")]
    [InlineData("environment: {X_HOST: '2001:db8::7', X_PORT: 6003}", "[2001:db8::7]:6003 in X_HOST leads")]
    [InlineData("environment: {DB_HOST: shop.example, DB_PORT: 6000}", "port 6000")]
    [InlineData($"{Gateway}, command: [psql, -h, host.docker.internal, -p, '6000']", "web.command: host.docker.internal leads")]
    [InlineData($"{Gateway}, entrypoint: [nc, host.docker.internal, '6000']", "web.entrypoint: ")]
    [InlineData("post_start: [{command: 'migrate 172.17.0.1:6000'}]", "172.17.0.1:6000 leads")]
    [InlineData("extra_hosts: ['database:192.0.2.7'], environment: {A: 'database:6001'}", "port 6001")]
    [InlineData("environment: {A: 'shop.example:6000'}", "port 6000")]
    [InlineData("build: {args: {A: 'postgres://u:hunter2@shop.example/shop'}}", "web.build.args: shop.example in A leads")]
    [InlineData($"build: {{{Gateway}, args: {{A: 'host.docker.internal:6000'}}}}", "port 6000")]
    [InlineData("environment: {A: 'pr-17.shop.example:6000'}", "port 6000")]
    [InlineData("command: [curl, -d, '', 'https://u:hunter2@shop.example/cron']", "the URL with shop.example leads to production")]
    [InlineData("extra_hosts: ['shop.example:host-gateway']", "web.extra_hosts: shop.example leads to production")]
    public void An_address_that_would_lead_to_production_is_refused(string keys, string expected)
    {
        var problem = Assert.Single(ComposeReader.Read(Inputs(FileWith(keys))).Problems).ToString();
        Assert.Contains(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("environment: {A: 'db:5432', B: 'http://localhost:6000', C: 'http://0.0.0.0:6000', D: 'https://pr-17.shop.example'}", "")]
    [InlineData("environment: {A: 'postgres://u:hunter2@db.example.com:5432/shop?password=hunter2'}", "db.example.com:5432 (A)")]
    [InlineData("environment: {A: 'postgres://u:hun@ter.two@[2001:db8::1]/shop'}", "[2001:db8::1] (A)")]
    [InlineData("environment: {A: 'postgres://hun.ter:22/x@db', B_AUTH: 'hun.ter:22', C: 'slack://hunter2/x', TO_ADDRESS: a.b@c.de}", "")]
    [InlineData("environment: {SMTP_HOST: mail.example.com, SMTP_PORT: 587}", "mail.example.com:587 (SMTP_HOST)")]
    [InlineData("environment: {A: 'postgres://pr-17-db.example.com:5432'}", "")]
    [InlineData("environment: {VIRTUAL_HOST: shop.example}", "shop.example (VIRTUAL_HOST)")]
    [InlineData("environment: {VIRTUAL_HOST: shop.example, VIRTUAL_PORT: 8000}", "shop.example:8000 (VIRTUAL_HOST)")]
    [InlineData("environment: {APP_URL: 'http://192.0.2.7:6001'}", "192.0.2.7:6001 (APP_URL)")]
    [InlineData("build: {args: {A: 'https://api.example.com', B: 'http://web:8000'}}", "api.example.com (build argument A)")]
    [InlineData("environment: {SMTP: 'mail.example.com:587'}", "mail.example.com:587 (SMTP)")]
    [InlineData($"{Gateway}, environment: {{A: 'mysql://host.docker.internal/shop'}}", "host.docker.internal (A)")]
    [InlineData("command: [mongo, -h, db.example.com, -p, '1234']", "db.example.com (a command of web)")]
    [InlineData("extra_hosts: ['shop.example:127.0.0.1'], command: [curl, 'http://shop.example']", "")]
    [InlineData($"{Gateway}, environment: {{A: 'http://host.docker.internal:11434'}}", "host.docker.internal:11434 (A)")]
    [InlineData($"{Gateway}, environment: {{A: 'http://host.docker.internal:6002'}}", "host.docker.internal:6002 (A)")]
    [InlineData($"{Gateway}, environment: {{REDIS_HOST: host.docker.internal}}", "host.docker.internal (REDIS_HOST)")]
    public void One_line_names_the_outside_addresses_without_any_part_of_a_password(string keys, string expected)
    {
        var file = Read(FileWith(keys));
        var line = file.PreviewChanges.SingleOrDefault(change => change.StartsWith(Outside, StringComparison.Ordinal));
        Assert.Equal(expected, line?[Outside.Length..] ?? "");
        Assert.Equal(keys.Contains("extra_hosts", StringComparison.Ordinal), file.Services.Any(one => one.Container.Hosts.Count > 0));
    }

    [Fact]
    public void A_name_for_the_node_with_an_unknown_port_is_dropped_if_the_file_publishes_any()
    {
        var file = Read(FileWith($"{Gateway}, environment: {{XDEBUG_CONFIG: client_host=host.docker.internal}}"));
        Assert.All(file.Services, service => Assert.Empty(service.Container.Hosts));
        Assert.Contains(file.PreviewChanges, line => line.Contains("no host.docker.internal in web", StringComparison.Ordinal));
        Assert.Single(Read($"services: {{web: {{image: web, {Gateway}}}}}").Services[0].Container.Hosts);
    }

    [Fact]
    public void A_build_argument_with_productions_host_name_is_listed() => Assert.Contains(
        Read(FileWith("build: {args: {DOMAIN: shop.example, OWN: pr-17.shop.example, VERSION: '1.2'}}")).PreviewChanges,
        line => line.EndsWith("host name in the value of build argument DOMAIN", StringComparison.Ordinal));

    [Fact]
    public void A_bind_mount_does_not_pass_as_a_tmpfs()
    {
        var file = FileWith("volumes: [d:/d]") + "\nvolumes: {d: {driver_opts: {type: tmpfs, o: 'rw,bind', device: /srv}}}";
        Assert.Contains("driver_opts", Assert.Single(ComposeReader.Read(Inputs(file)).Problems).Message, StringComparison.Ordinal);
    }

    private static string FileWith(string keys) => $$"""
        services:
          db:
            image: db
            ports: ["5432:5432", "23306:3306", "6000:7000", "192.0.2.7:6001:7000", "127.0.0.1:6002:7000", "[2001:db8::7]:6003:7000"]
          web: {image: web, ports: ["8000:8000"], x-orch: {routes: [shop.example]}, {{keys}} }
        """;
}
