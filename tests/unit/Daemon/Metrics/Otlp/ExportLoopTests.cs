using System.IO.Compression;
using System.Net;
using Orchestrator.Daemon.Metrics.Otlp;
using Orchestrator.Daemon.Metrics.Otlp.Messages;
using Orchestrator.Daemon.Settings;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Daemon.Metrics.Otlp;

public sealed class ExportLoopTests
{
    private static readonly OtlpSettings settings = new(new("http://c:4318/v1/metrics?key=secret"))
    {
        Headers = [new("Authorization", "secret"), new("User-Agent", "mine")], Gzip = true,
    };

    private readonly RecordingLogger<ExportLoop> log = new();
    private readonly LeapingClock clock = new();

    [Fact]
    public async Task The_daemon_keeps_sending_the_newest_metrics_whatever_the_collector_answers()
    {
        using var ending = new CancellationTokenSource();
        var reports = 0;
        var seen = new List<string>();
        using var http = new HttpMessageInvoker(new Collector(async (request, stop) =>
        {
            Assert.Equal(("POST", settings.Address, "secret", "mine"), (request.Method.Method, request.RequestUri,
                request.Headers.Authorization?.ToString(), request.Headers.UserAgent.ToString()));
            Assert.Equal("application/x-protobuf", request.Content?.Headers.ContentType?.ToString());
            await using var body = new GZipStream(await request.Content!.ReadAsStreamAsync(stop), CompressionMode.Decompress);
            using var plain = new MemoryStream();
            await body.CopyToAsync(plain, stop);
            var name = ExportMetricsServiceRequest.Parser.ParseFrom(plain.ToArray()).ResourceMetrics[0].ScopeMetrics[0].Metrics[0].Name;
            seen.Add($"{name} at {clock.Now.TotalMinutes}");
            switch (seen.Count)
            {
                case 1:
                    throw new HttpRequestException("Connection refused");
                case 2:
                    return new(HttpStatusCode.ServiceUnavailable) { Headers = { RetryAfter = new(TimeSpan.FromMinutes(5)) } };
                case 3:
                    return new(HttpStatusCode.BadRequest);
                case 4:
                    return new(HttpStatusCode.OK);
                default:
                    await ending.CancelAsync();
                    return new(HttpStatusCode.OK);
            }
        }));
        var loop = new ExportLoop(settings, _ => Task.FromResult(Report($"m{++reports}")), http, clock, log);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop.RunAsync(ending.Token));
        Assert.Equal(["m1 at 0", "m2 at 1", "m3 at 6", "m4 at 7", "m5 at 8"], seen);
        Assert.Equal(
            [
                "The collector at http://c:4318/v1/metrics did not take the metrics: Connection refused",
                "The collector at http://c:4318/v1/metrics takes the metrics, every 60 s",
            ],
            log.Lines);
    }

    [Fact]
    public async Task The_daemon_does_not_wait_for_a_slow_collector_when_it_stops()
    {
        using var ending = new CancellationTokenSource();
        using var http = new HttpMessageInvoker(new Collector(async (_, stop) =>
        {
            await ending.CancelAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
            return new(HttpStatusCode.OK);
        }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new ExportLoop(settings, _ => Task.FromResult(Report("m")), http, clock, log).RunAsync(ending.Token));
        Assert.Empty(log.Lines);
    }

    [Fact]
    public async Task A_collector_that_does_not_answer_in_time_is_given_up()
    {
        using var ending = new CancellationTokenSource();
        var calls = 0;
        using var http = new HttpMessageInvoker(new Collector(async (_, stop) =>
        {
            if (++calls == 2)
                await ending.CancelAsync();
            clock.FireLimits();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
            return new(HttpStatusCode.OK);
        }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new ExportLoop(settings, _ => Task.FromResult(Report("m")), http, clock, log).RunAsync(ending.Token));
        Assert.Contains("it did not answer within 10 s", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    private static ExportMetricsServiceRequest Report(string name) =>
        new()
        {
            ResourceMetrics = { new ResourceMetrics { ScopeMetrics = { new ScopeMetrics { Metrics = { new Metric { Name = name } } } } } },
        };

    private sealed class Collector(Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> response) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            response(request, cancellationToken);
    }

    /// <summary>The time for which the loop waits passes at once. The limits of calls come when the test says so.</summary>
    private sealed class LeapingClock : TimeProvider
    {
        private readonly List<Action> limits = [];

        internal TimeSpan Now { get; private set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == settings.Timeout)
            {
                limits.Add(() => callback(state));
            }
            else
            {
                Now += dueTime;
                ThreadPool.QueueUserWorkItem(_ => callback(state));
            }

            return new Fired();
        }

        internal void FireLimits() => limits.ForEach(l => l());

        private sealed class Fired : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => true;

            public ValueTask DisposeAsync() => ValueTask.CompletedTask;

            public void Dispose()
            {
            }
        }
    }
}
