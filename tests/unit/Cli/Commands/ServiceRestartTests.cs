namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ServiceRestartTests
{
    private const string Idle = """
        {"ID":"s1","Spec":{"Name":"web","Mode":{"Replicated":{"Replicas":0}},"TaskTemplate":{"ContainerSpec":{"Image":"web:1"}}}}
        """;

    [Fact]
    public async Task A_restart_without_replicas_succeeds_and_names_the_command_that_starts_one()
    {
        await using var engine = (await FakeEngine.StartAsync())
            .On("GET /services/web", Idle).On("GET /services", $"[{Idle}]").On("GET /tasks", "[]").On("POST /services/s1/update", "{}");

        var ran = await engine.RunAsync("service", "restart", "--detach", "web");

        Assert.Equal(new(0, "web\n", "WARNING: web has no replicas to restart. Start one: orch service scale web=1\n"), ran);
    }
}
