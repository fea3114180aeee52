using Google.Protobuf;
using Orchestrator.Daemon.Metrics.Otlp;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Tests.Unit.Daemon.Metrics.Otlp;

public sealed class MetricsRequestTests
{
    private static readonly DateTimeOffset now = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
    private static readonly DateTimeOffset began = now - TimeSpan.FromMinutes(1);

    [Fact]
    public void The_bytes_are_those_of_opentelemetrys_own_library()
    {
        var durations = new Histogram([0.1, 1]);
        foreach (var milliseconds in new[] { 100, 1200, 1300 })
            durations.Add(TimeSpan.FromMilliseconds(milliseconds));
        var metrics = new MetricList()
            .Gauge("up", "Up", 1)
            .Counters("calls_total", "Calls", "code", [("200", 7), ("500", 0)])
            .Gauges("of_none", "A metric without values", "name", [])
            .Histogram("x_seconds", "X", durations);
        var request = MetricsRequest.Build(metrics, [new("service.name", "orch")], new CounterStartTimes(began).Next(metrics, now), now);
        request.ResourceMetrics[0].ScopeMetrics[0].Scope.Version = "1.2.3";
        // Written by the Python package opentelemetry-proto from the same metrics as JSON.
        Assert.Equal(
            "CqYCChgKFgoMc2VydmljZS5uYW1lEgYKBG9yY2gSiQIKDQoEb3JjaBIFMS4yLjMSHgoCdXASAlVwKhQKEhkAACo2/pyXFyEAAAAAAADwPxJyCgtjYWxsc190b3RhbBIFQ2FsbHM6XAoqEQCo4j3wnJ"
            + "cXGQAAKjb+nJcXIQAAAAAAABxAOg0KBGNvZGUSBQoDMjAwCioRAKjiPfCclxcZAAAqNv6clxchAAAAAAAAAAA6DQoEY29kZRIFCgM1MDAQAhgBEmQKCXhfc2Vjb25kcxIBWEpUClARAKjiPfCclxcZ"
            + "AAAqNv6clxchAwAAAAAAAAApzczMzMzMBEAyGAEAAAAAAAAAAAAAAAAAAAACAAAAAAAAADoQmpmZmZmZuT8AAAAAAADwPxAC",
            Convert.ToBase64String(request.ToByteArray()));
    }

    [Fact]
    public void A_count_that_appears_or_falls_began_after_the_former_report()
    {
        var starts = new CounterStartTimes(began);
        Assert.Equal([began, began], Since(now, 5, 2));
        Assert.Equal([began, now], Since(now.AddMinutes(1), 5, 1));
        Assert.Equal([began, now, now.AddMinutes(1)], Since(now.AddMinutes(2), 6, 4, 3));

        IEnumerable<DateTimeOffset> Since(DateTimeOffset at, params double[] counts)
        {
            var metrics = new MetricList().Gauge("up", "", 1)
                .Counters("failures_total", "", "service", counts.Select((c, i) => ($"s{i}", c)));
            starts = starts.Next(metrics, at);
            return metrics.All[1].Points.Select(p => starts.For(metrics.All[1], p));
        }
    }
}
