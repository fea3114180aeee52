namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

/// <summary>The volumes <c>data</c> and <c>log</c> belong to a stopped service on the node <c>n1</c>, and <c>junk</c> to none.</summary>
public sealed class VolumeRemoveTests
{
    private const string Refusal = """
        {"message":"in use: pass --node","Problems":[{"Where":"","Message":"this deletes the data of db","Member":"Loss","Item":"n1"}]}
        """;

    [Fact]
    public async Task A_script_that_names_only_the_data_of_a_stopped_service_is_refused()
    {
        await using var engine = await StartAsync();
        var ran = await engine.RunAsync("volume", "rm", "data", "log");
        Assert.Equal((1, "", 0), (ran.Code, ran.Out, CountResets(engine)));
    }

    [Fact]
    public async Task A_script_removes_the_unused_volumes_and_leaves_that_data_also_with_force()
    {
        await using var engine = await StartAsync();
        var ran = await engine.RunAsync("volume", "rm", "--force", "data", "junk");
        Assert.Equal((1, "junk\n", 0), (ran.Code, ran.Out, CountResets(engine)));
        Assert.Contains("in use: pass --node", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("y\n", 0, 1)]
    [InlineData("\n", 1, 0)]
    public async Task A_person_is_asked(string typed, int code, int resets)
    {
        await using var engine = await StartAsync();
        var ran = await Run.WithPersonAsync(typed, ["-H", $"unix://{engine.Socket}", "volume", "rm", "data"]);
        Assert.Equal((code, resets), (ran.Code, CountResets(engine)));
    }

    private static int CountResets(FakeEngine engine) =>
        engine.Calls.Count(one => one.Call.StartsWith("DELETE /orch/nodes/n1/volumes/", StringComparison.Ordinal));

    private static async Task<FakeEngine> StartAsync()
    {
        var engine = (await FakeEngine.StartAsync()).On("DELETE /volumes/junk", "", 204);
        foreach (var name in new[] { "data", "log" })
            engine.On($"DELETE /volumes/{name}", Refusal, 409).On($"DELETE /orch/nodes/n1/volumes/{name}", "", 204);
        return engine;
    }
}
