namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

public sealed class StackOutdatedCommandTests
{
    private const string Moved = """
        {"Stack":"app","Name":"app_db","Image":"postgres:17","RunningDigest":"sha256:111111111111ff","LatestDigest":"sha256:222222222222ff"}
        """;
    private const string Unknown = """{"Stack":"app","Name":"app_web","Image":"web:1","Error":"no response"}""";

    [Fact]
    public async Task The_table_has_both_digests_and_is_followed_by_the_command_that_updates()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /services", "[]").On("GET /orch/outdated", $"[{Moved}]");
        var result = await engine.RunAsync("stack", "outdated", "app");
        Assert.Matches("app_db +postgres:17 +111111111111 +222222222222 +outdated", result.Out);
        Assert.Equal((0, "To update, run this in the stack's project folder: orch stack deploy --pull app\n"), (result.Code, result.Error));
        Assert.Equal("GET /orch/outdated?stack=app", engine.Calls[^1].Call);
    }

    [Fact]
    public async Task A_script_does_not_take_a_failed_lookup_for_an_outdated_service_or_for_success()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /services", "[]").On("GET /orch/outdated", $"[{Moved},{Unknown}]");
        Assert.Equal(new(1, "app_db\n", "WARNING: cannot check app_web: no response\n"), await engine.RunAsync("stack", "outdated", "-q"));
        Assert.Equal("outdated\nunknown\n", (await engine.RunAsync("stack", "outdated", "--format", "{{.Status}}")).Out);
    }
}
