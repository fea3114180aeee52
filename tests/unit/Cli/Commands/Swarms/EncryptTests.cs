namespace Orchestrator.Tests.Unit.Cli.Commands.Swarms;

public sealed class EncryptTests
{
    [Theory]
    [InlineData("203.0.113.5", "10.0.0.1:2377", "off", true)]
    [InlineData("192.168.1.5", "[2001:db8::1]:2377", "off", true)]
    [InlineData("203.0.113.5", "203.0.113.1:2377", "on", false)]
    [InlineData("100.64.0.5", "10.0.0.1:2377", "off", false)]
    public async Task A_join_advises_encryption_when_the_path_is_public(string own, string manager, string state, bool isAdvised)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /_ping", "").On("POST /swarm/join", "").On(
            "GET /info",
            $$$"""{"Swarm":{"NodeAddr":"{{{own}}}","RemoteManagers":[{"Addr":"{{{manager}}}"}],"Encryption":"{{{state}}}"}}""");
        var joined = await engine.RunAsync("swarm", "join", "--token", "token", manager);
        Assert.Equal((0, isAdvised), (joined.Code, joined.Error.Contains("orch swarm update --encrypt", StringComparison.Ordinal)));
    }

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
