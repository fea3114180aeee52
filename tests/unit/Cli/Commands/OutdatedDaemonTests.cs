using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class OutdatedDaemonTests
{
    [Theory]
    [InlineData("stack deploy -c - app")]
    [InlineData("service ls")]
    [InlineData("swarm update --volumes follow")]
    [InlineData("events")]
    public async Task A_daemon_before_the_oldest_release_is_refused_at_its_first_response(string command)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.Release = "0.14.0";
        var ran = await Run.OrchAsync(["-H", $"unix://{engine.Socket}", .. command.Split(' ')], input: "services: {web: {image: x}}");
        Assert.Equal(1, ran.Code);
        Assert.Contains(OldestRelease.Advice, ran.Error, StringComparison.Ordinal);
        Assert.StartsWith("GET ", Assert.Single(engine.Calls).Call, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_was_the_first_request_is_named()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("POST /containers/web/pause", "", 204);
        engine.Release = "0.14.0";
        var ran = await engine.RunAsync("pause", "web");
        Assert.Equal(1, ran.Code);
        Assert.Contains("POST /containers/web/pause", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.14.0", "version")]
    [InlineData("0.15.0", "ps")]
    public async Task Its_version_can_be_read_and_the_oldest_release_is_served(string release, string command)
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /version", """{"Version":"0"}""").On("GET /containers/json", "[]");
        engine.Release = release;
        Assert.Equal(0, (await engine.RunAsync(command)).Code);
    }
}
