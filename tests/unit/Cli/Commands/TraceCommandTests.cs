namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class TraceCommandTests
{
    [Fact]
    public async Task A_trace_prints_its_hops_as_text_and_exits_with_its_verdict()
    {
        const string hop = """{"Kind":"socket","Status":"failed","Node":"n\u001b","Text":"closed\u001b[2J","Fix":"open it\u001b"}""";
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/network/trace", $$"""{"From":"a","To":"b:80/tcp","Verdict":"fails","Cause":{{hop}},"Hops":[{{hop}}]}""");

        var result = await engine.RunAsync("network", "trace", "a", "b:80");

        Assert.Equal(3, result.Code);
        Assert.Matches("failed +socket .*closed.*\n +fix: open it.*\n\nThe connection fails \\(socket on n", result.Out);
        Assert.DoesNotContain('\u001b', result.Out);
    }

    [Fact]
    public async Task A_check_prints_a_row_for_each_direction()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/network/check", """
            {"Verdict":"degraded","Nodes":2,"OmittedPairs":0,"Paths":[
              {"From":"a","To":"b","ClusterPort":"ok","Tunnel":"ok","MaxPacket":1450,"RoundTripMilliseconds":0.5},
              {"From":"b","To":"a","ClusterPort":"ok","Tunnel":"warning","MaxPacket":1300}]}
            """);

        var result = await engine.RunAsync("network", "check");

        Assert.Equal(2, result.Code);
        Assert.Matches("a +b +ok +ok +1450 +0.50 ms\nb +a +ok +MTU too large +1300 +-\n\nFaults on 1 of 2 paths", result.Out);
    }
}
