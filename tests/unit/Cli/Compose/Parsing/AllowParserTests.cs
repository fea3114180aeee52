using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Compose.Parsing;

public sealed class AllowParserTests
{
    private const string Others = """
        services:
          api: {image: api, pre_start: [{command: [migrate]}]}
          my_tool: {image: tool, profiles: [debug]}
          db: {image: db}
        """;

    [Theory]
    [InlineData("[api]", "shop_api shop_api-pre-start-1")]
    [InlineData("my_tool", "shop_my_tool")]
    [InlineData("[monitoring_prometheus, 'pr-*']", "monitoring_prometheus pr-*")]
    [InlineData("[]", "shop_db")]
    public void A_service_names_keys_of_the_file_and_full_names(string allow, string expected) =>
        Assert.Equal(expected, string.Join(' ', Database($"x-orch: {{allow: {allow}}}").Orch!.Allow));

    [Theory]
    [InlineData("'5432:5432'", "private")]
    [InlineData("'5432'", "private")]
    [InlineData("{target: 6379, published: 7000, mode: host}", "private")]
    [InlineData("'0.0.0.0:5432:5432'", "0.0.0.0/0")]
    [InlineData("'[::]:25435:5432'", "::/0")]
    [InlineData("'[::]:8080:80'", "::/0")]
    [InlineData("'0.0.0.0:5432:5432', '[::]:5432:5432'", "")]
    [InlineData("'8080:80', '[::]:8080:80'", "")]
    [InlineData("'5432:5432', '[::]:5432:5432'", "::/0 private")]
    [InlineData("{target: 5432, published: 5432, host_ip: '::', mode: host}", "::/0")]
    [InlineData("{target: 80, host_ip: 0.0.0.0, mode: host}", "")]
    [InlineData("'192.168.1.5:5432:5432'", "")]
    [InlineData("{target: 5432, published: 5432, host_ip: 0.0.0.0}", "0.0.0.0/0")]
    [InlineData("'8080:80'", "")]
    [InlineData("{target: 5432, published: 5432, x-orch: {allow: [203.0.113.7, '2001:db8::/32']}}", "2001:db8::/32 203.0.113.7")]
    public void A_port_admits_what_its_number_address_or_rule_says_also_in_its_recovered_file(string port, string expected)
    {
        var spec = Database($"ports: [{port}]");
        var recovered = Read(ComposeWriter.Write(RecoveredFile.Build(new() { Services = [spec] }, "shop", _ => null)));

        Assert.Equal(expected, string.Join(' ', Assert.Single(spec.EndpointSpec!.Ports).Allow));
        Assert.Equal(spec.EndpointSpec.Ports, Assert.Single(recovered.File!.Services).Ports);
    }

    [Theory]
    [InlineData("'8080:80'", "203.0.113.7")]
    [InlineData("{target: 80, published: 8080, mode: host}", "203.0.113.7")]
    [InlineData("{target: 80, published: 8080, x-orch: {allow: private}}", "private")]
    [InlineData("'0.0.0.0:8080:80'", "203.0.113.7")]
    [InlineData("{target: 80, published: 8080, x-orch: {allow: 0.0.0.0/0}}", "0.0.0.0/0")]
    public void A_later_file_opens_a_port_only_by_a_rule_of_its_own(string later, string expected)
    {
        var spec = Database("ports: [{target: 80, published: 8080, x-orch: {allow: [203.0.113.7]}}]", $"ports: [{later}]");

        Assert.Equal([expected], Assert.Single(spec.EndpointSpec!.Ports).Allow);
    }

    [Theory]
    [InlineData("x-orch: {allow: [apy]}", "x-orch.allow")]
    [InlineData("x-orch: {allow: [10.0.0.0/8]}", "x-orch.allow")]
    [InlineData("x-orch: {allow: ['*']}", "x-orch.allow")]
    [InlineData("x-orch: {allow: '${UNSET:-}'}", "x-orch.allow")]
    [InlineData("x-orch: {allow: }", "x-orch.allow")]
    [InlineData("network_mode: host, x-orch: {allow: [api]}", "allow")]
    [InlineData("ports: [{target: 80, x-orch: {allow: []}}]", "x-orch.allow")]
    [InlineData("ports: [{target: 80, x-orch: {allow: [api]}}]", "x-orch.allow")]
    [InlineData("ports: [{target: 80, x-orch: {allow: ['${UNSET:-}']}}]", "x-orch.allow")]
    [InlineData("ports: [{target: 80, x-orch: {alow: [private]}}]", "alow")]
    [InlineData("ports: [{target: 80, mode: host, x-orch: {allow: [private]}}]", "allow")]
    public void A_rule_that_would_not_mean_what_it_says_is_refused_with_its_key(string keys, string key) =>
        Assert.Contains(key, $"{Assert.Single(Read(Others, $"services: {{db: {{{keys}}}}}").Problems)}", StringComparison.Ordinal);

    private static ComposeResult Read(params string[] files) => ComposeReader.Read(new ComposeInputs
    {
        Files = [.. files.Select((text, i) => new ComposeText($"file{i}.yml", Encoding.UTF8.GetBytes(text), null))], Folder = "/",
    });

    private static ServiceSpec Database(params string[] keys)
    {
        var read = Read([Others, .. keys.Select(some => $"services: {{db: {{{some}}}}}")]);
        Assert.Empty(read.Problems);
        return StackConversion.Convert(read.File!, "shop", prune: false).Services.Single(spec => spec.Name == "shop_db");
    }
}
