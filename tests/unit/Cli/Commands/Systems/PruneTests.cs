namespace Orchestrator.Tests.Unit.Cli.Commands.Systems;

public sealed class PruneTests
{
    private const string Reclaimed = """{"SpaceReclaimed":1093456}""";

    [Theory]
    [InlineData("container", "/containers/prune")]
    [InlineData("image", "/images/prune")]
    [InlineData("volume", "/volumes/prune")]
    [InlineData("network", "/networks/prune")]
    [InlineData("system", "/containers/prune")]
    public async Task Every_prune_takes_the_same_answers_and_says_nothing_of_a_no(string noun, string path)
    {
        await using var engine = await FakeEngine.StartAsync();
        foreach (var all in (string[])["/containers/prune", "/images/prune", "/volumes/prune", "/networks/prune", "/build/prune"])
            engine.On("POST " + all, all == "/networks/prune" ? "{}" : Reclaimed);
        foreach (var response in (string[])["", "n", "maybe"])
            Assert.Equal((0, ""), await AskAsync(engine, noun, response));
        Assert.Empty(engine.Calls);
        foreach (var response in (string[])["y", "Y", "yes"])
        {
            var (code, output) = await AskAsync(engine, noun, response);
            Assert.Equal(0, code);
            Assert.True(
                noun == "network" || output.EndsWith(noun == "system" ? "3.28MB\n" : "1.093MB\n", StringComparison.Ordinal), output);
        }

        Assert.Equal(3, engine.Calls.Count(c => c.Call.StartsWith("POST " + path, StringComparison.Ordinal)));
    }

    private static async Task<(int Code, string Output)> AskAsync(FakeEngine engine, string noun, string response)
    {
        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, noun, "prune"], input: response + "\n");
        return (ran.Code, ran.Out[(ran.Out.IndexOf("[y/N] ", StringComparison.Ordinal) + "[y/N] ".Length)..]);
    }
}
