namespace Orchestrator.Tests.Unit.Cli.Commands.Placements;

/// <summary><c>orch rebalance</c> and <c>orch what-if</c>.</summary>
public sealed class PlacementCommandTests
{
    private const string Move = """ "TaskID":"t","ServiceName":"web","Slot":3,"FromName":"one","ToName":"two","Reason":"uneven" """;
    private const string Preview = $$"""{"Digest":"d","Moves":[{ {{Move}} }],"Stays":[{"ServiceName":"db","Reason":"it has data"}]}""";

    [Theory]
    [InlineData("--dry-run", "", 0, null)]
    [InlineData("web", "n\n", 1, null)]
    [InlineData("web", "y\n", 0, """{"Services":["web"],"WithData":false,"Digest":"d"}""")]
    [InlineData("--yes", "", 0, """{"WithData":false}""")]
    public async Task Tasks_move_only_after_a_confirmation(string argument, string input, int code, string? request)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/rebalance/preview", Preview).On("POST /orch/rebalance", $$"""{"Moves":[{ {{Move}},"State":"done"}]}""");
        var ran = await Run.OrchAsync(["-H", "unix://" + engine.Socket, "rebalance", argument], input: input);
        Assert.Equal((code, request), (ran.Code, engine.Calls.Find(call => call.Call == "POST /orch/rebalance").Body));
        Assert.Matches(@"web\.3 +one +two +start-first +uneven\n\nSTAYS +REASON\ndb +it has data\n", ran.Out);
    }

    [Fact]
    public async Task A_failed_move_is_shown_with_its_error_and_fails_the_command()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/rebalance/preview", Preview)
            .On("POST /orch/rebalance", $$"""{"Moves":[{ {{Move}},"State":"failed","Error":"no\u001b image"}]}""");
        var ran = await engine.RunAsync("rebalance", "--yes");
        Assert.Equal(1, ran.Code);
        Assert.Contains("web.3  one -> two  failed: no", ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', ran.Out);
    }

    [Theory]
    [InlineData("survives", 0)]
    [InlineData("degraded", 2)]
    [InlineData("fails", 3)]
    public async Task The_exit_code_is_the_verdict(string verdict, int code)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/what-if", $$$"""{"Verdict":"{{{verdict}}}","Quorum":{"Managers":3,"Left":2,"Holds":true}}""")
            .On("GET /orch/what-if/nodes", $$"""{"Verdict":"{{verdict}}"}""");
        Assert.Equal(code, (await engine.RunAsync("what-if", "--lose", "a", "b", "--drain", "c", "--scale", "web=3")).Code);
        Assert.Contains(engine.Calls, call => call.Call == "GET /orch/what-if?lose=a&lose=b&drain=c&scale=web=3");
        var ran = await engine.RunAsync("what-if", "--format", "json");
        Assert.Equal(code, ran.Code);
        Assert.StartsWith($$"""{"Verdict":"{{verdict}}",""", ran.Out, StringComparison.Ordinal);
    }
}
