namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

public sealed class StackRemoveTests
{
    [Theory]
    [InlineData("stack rm shop", "DELETE /orch/stacks/shop")]
    [InlineData("stack rm --detach shop", "DELETE /orch/stacks/shop?detach=1")]
    public async Task Only_a_given_detach_shortens_the_wait_for_dependent_services(string command, string request)
    {
        await using var engine = (await FakeEngine.StartAsync()).On("DELETE /orch/stacks/shop", "{}");
        Assert.Equal(0, (await engine.RunAsync(command.Split(' '))).Code);
        Assert.Contains(request, engine.Calls.Select(one => one.Call));
    }
}
