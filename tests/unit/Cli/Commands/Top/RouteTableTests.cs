using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Top;

namespace Orchestrator.Tests.Unit.Cli.Commands.Top;

public sealed class RouteTableTests
{
    [Fact]
    public async Task Top_shows_each_route_s_requests_errors_and_latency_and_its_problem_as_text()
    {
        await using var engine = (await FakeEngine.StartAsync())
            .OnWatch("""{"Services":[{"ID":"s","Spec":{"Name":"web","Labels":{"orch.routes":"a.test"}}}]}""")
            .On("GET /orch/routes", """
                [{"Route":{"Host":"a.test"},"ServiceID":"s","ServiceName":"web","URL":"https://a.test","Backends":["a:80"]},
                 {"Route":{"Host":"b.test"},"ServiceID":"s","ServiceName":"web","URL":"https://b.test","Problems":["\u001b[2Jno task"]}]
                """)
            .On("GET /orch/routes/traffic", """[{"ServiceID":"s","Host":"a.test","Requests":100,"Errors":3,"Latency":[60,0,0,40]}]""");
        var lines = (await engine.RunAsync("top")).Out.TrimEnd().Split('\n');
        Assert.Equal(
            [
                "ROUTES SERVICE BACKENDS REQUESTS PER SECOND ERRORS P50 P99 PROBLEM", "https://b.test web 0 0 0 ·[2Jno task",
                "https://a.test web 1 100 3 <1ms <10ms",
            ],
            lines[^3..].Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))));
    }

    [Fact]
    public async Task Top_names_a_node_whose_requests_are_missing()
    {
        await using var engine = (await FakeEngine.StartAsync())
            .OnWatch("""{"Services":[{"ID":"s","Spec":{"Name":"web","Labels":{"orch.routes":"a.test"}}}]}""")
            .On("GET /orch/routes", """[{"Route":{"Host":"a.test"},"ServiceID":"s","URL":"https://a.test"}]""")
            .On("GET /orch/routes/traffic", """[{"NodeID":"two","Problem":"the node is down"}]""");
        Assert.EndsWith("the numbers do not include two\n", (await engine.RunAsync("top")).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("<2.5ms", 1, 99)]
    [InlineData(">10s", 98, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2)]
    public void A_percentile_is_the_limit_of_its_bucket(string expected, params int[] buckets) =>
        Assert.Equal(expected, RouteTablePlan.Quantile([.. buckets.Select(count => (long)count)], 0.99));

    [Fact]
    public async Task The_rate_is_between_two_measurements_and_unknown_after_a_proxy_has_restarted()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/routes", """[{"Route":{"Host":"a.test"},"ServiceID":"s"}]""");
        using var client = new EngineClient(new EngineAddress(engine.Socket, "test"));
        var time = new FakeTimeProvider();
        var snapshot = new ClusterSnapshot([], [new() { Id = new("s"), Spec = new() { Orch = new() { Routes = [new()] } } }], []);
        var (usage, rates) = (new RouteUsage(client, time), new List<double?>());
        foreach (var requests in (int[])[100, 130, 5])
        {
            engine.On("GET /orch/routes/traffic", $$"""[{"ServiceID":"s","Host":"a.test","Requests":{{requests}}}]""");
            time.Advance(TimeSpan.FromSeconds(2));
            rates.Add((await usage.MeasureAsync(snapshot, TestContext.Current.CancellationToken)).Single().PerSecond);
        }

        Assert.Equal([null, 15, null], rates);
    }
}
