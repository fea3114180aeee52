namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class AccessSupportTests
{
    [Theory]
    [InlineData("worker", "0.15.0", true, "until its upgrade")]
    [InlineData("manager", "0.15.0", false, "until you deploy again")]
    [InlineData("manager", "0.16.0", true, null)]
    public async Task A_database_port_deploys_beside_an_older_node_and_is_said_to_be_open(
        string role, string release, bool sendsRule, string? words)
    {
        var (ran, sent) = await DeployAsync(role, release, "ports: ['5432:5432']");

        Assert.Equal((0, sendsRule), (ran.Code, sent!.Contains("private", StringComparison.Ordinal)));
        Assert.Equal(words is not null, ran.Error.Contains(words ?? "open to all", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("x-orch: {allow: []}")]
    [InlineData("ports: [{target: 80, published: 8080, x-orch: {allow: [203.0.113.7]}}]")]
    [InlineData("x-orch: {routes: [{host: mqtt.test, protocol: tcp, port: 1883}]}")]
    public async Task A_rule_or_a_TCP_route_is_refused_with_the_node_to_upgrade(string keys)
    {
        var (ran, sent) = await DeployAsync("manager", "0.15.0", keys);

        Assert.Equal((1, null), (ran.Code, sent));
        Assert.Contains("upgrade host1", ran.Error, StringComparison.Ordinal);
    }

    private static async Task<(CliResult Ran, string? Sent)> DeployAsync(string role, string release, string keys)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", "[]").On("GET /tasks", "[]").On("PUT /orch/stacks/hello", "{}").On("GET /nodes", $$"""
            [{"ID":"node1","Spec":{"Role":"{{role}}"},"Status":{},
              "Description":{"Hostname":"host1","Engine":{"EngineVersion":"{{release}}"} } }]
            """);
        var ran = await Run.OrchAsync(
            ["-H", "unix://" + engine.Socket, "stack", "deploy", "--detach", "--resolve-image=never", "-c", "-", "hello"], "/",
            $"services: {{db: {{image: 'db:1', {keys}}}}}");
        var changes = engine.Calls.Where(call => call.Call.StartsWith("PUT ", StringComparison.Ordinal));
        return (ran, changes.Select(call => call.Body).SingleOrDefault());
    }
}
