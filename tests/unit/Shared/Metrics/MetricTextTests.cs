using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Tests.Unit.Shared.Metrics;

public sealed class MetricTextTests
{
    [Fact]
    public void Values_have_help_type_and_escaped_labels() => Assert.Equal(
        """
        # HELP up Whether it \\ runs\nnow
        # TYPE up gauge
        up 1
        # HELP calls_total Calls
        # TYPE calls_total counter
        calls_total{code="2\"0\\0\n"} 0.5
        calls_total{code="b"} 1E+20
        # HELP build_info Facts
        # TYPE build_info gauge
        build_info{version="1",os="linux"} 1

        """,
        MetricText.Format(new MetricList()
            .Gauge("up", "Whether it \\ runs\nnow", 1)
            .Counters("calls_total", "Calls", "code", [("2\"0\\0\n", 0.5), ("b", 1e20)])
            .Info("build_info", "Facts", ("version", "1"), ("os", "linux"))));

    [Fact]
    public void A_histogram_counts_each_duration_in_every_range_that_contains_it()
    {
        var durations = new Histogram([0.1, 1]);
        foreach (var milliseconds in new[] { 100, 101, 1000, 2000 })
            durations.Add(TimeSpan.FromMilliseconds(milliseconds));
        Assert.Equal(
            """
            # HELP x_seconds X
            # TYPE x_seconds histogram
            x_seconds_bucket{le="0.1"} 1
            x_seconds_bucket{le="1"} 3
            x_seconds_bucket{le="+Inf"} 4
            x_seconds_sum 3.201
            x_seconds_count 4

            """,
            MetricText.Format(new MetricList().Histogram("x_seconds", "X", durations)));
    }

    [Fact]
    public async Task Work_that_fails_is_not_measured()
    {
        var time = new FakeTimeProvider();
        var actions = new ActionHistograms(time, "start", "stop");
        await actions.MeasureAsync("start", () =>
        {
            time.Advance(TimeSpan.FromSeconds(3));
            return Task.FromResult(true);
        });
        await Assert.ThrowsAsync<IOException>(() => actions.MeasureAsync<bool>("stop", () => throw new IOException()));
        var text = MetricText.Format(new MetricList().Histograms("a_seconds", "A", "action", actions));
        Assert.Contains("a_seconds_sum{action=\"start\"} 3\n", text, StringComparison.Ordinal);
        Assert.Contains("a_seconds_count{action=\"stop\"} 0\n", text, StringComparison.Ordinal);
    }
}
