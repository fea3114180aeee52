namespace Orchestrator.Tests.Unit.Cli.Commands.Swarms;

public sealed class EncryptTests
{
    [Theory]
    [InlineData("--encrypt-rotate needs --encrypt", "--encrypt-rotate")]
    [InlineData("it is not a port", "--encrypt", "--encrypt-port", "70000")]
    [InlineData("it must be more than 0", "--encrypt", "--encrypt-key-expiry", "0s")]
    public async Task Flags_that_cannot_work_change_nothing(string message, params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        var updated = await engine.On("GET /swarm", """{"ID":"swarm"}""").RunAsync(["swarm", "update", .. flags]);
        Assert.Contains(message, updated.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(engine.Calls, call => call.Call.StartsWith("POST", StringComparison.Ordinal));
    }
}
