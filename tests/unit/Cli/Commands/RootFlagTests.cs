namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class RootFlagTests
{
    [Theory]
    [InlineData("-H", "unix:///nowhere.sock")]
    [InlineData("--log-level", "info", "--log-level", "warn")]
    public async Task Of_a_flag_that_is_given_twice_the_last_counts(params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /containers/json", "[]");
        Assert.Equal(new CliResult(0, "", ""), await Run.OrchAsync([.. flags, "-H", $"unix://{engine.Socket}", "ps", "-q"]));
    }
}
