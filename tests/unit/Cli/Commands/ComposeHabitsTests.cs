namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class ComposeHabitsTests
{
    [Theory]
    [InlineData("compose up -d", "orch stack deploy -c compose.yml STACK")]
    [InlineData("compose -f other.yml -p shop logs web", "orch stack logs --follow STACK")]
    [InlineData("compose", "orch stack deploy")]
    [InlineData("down", "orch stack rm STACK")]
    [InlineData("stack restart shop", "orch service restart STACK_SERVICE")]
    public async Task A_command_of_Compose_gets_that_of_orch(string typed, string advice)
    {
        var result = await Run.OrchAsync(typed.Split(' '), "/", "");
        Assert.Equal(1, result.Code);
        Assert.Contains(advice, result.Error, StringComparison.Ordinal);
    }
}
