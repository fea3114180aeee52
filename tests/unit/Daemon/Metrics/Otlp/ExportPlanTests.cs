using Google.Protobuf;
using Orchestrator.Daemon.Metrics.Otlp;
using Orchestrator.Daemon.Metrics.Otlp.Messages;

namespace Orchestrator.Tests.Unit.Daemon.Metrics.Otlp;

public sealed class ExportPlanTests
{
    private static readonly TimeSpan minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_collector_that_takes_everything_is_no_problem()
    {
        Assert.Null(ExportOutcome.FromResponse(200, [], location: null, retryAfter: null).Problem);
        Assert.Null(ExportOutcome.FromResponse(202, "OK"u8.ToArray(), location: null, retryAfter: null).Problem);
    }

    [Fact]
    public void Every_other_response_says_what_is_wrong()
    {
        var partly = new ExportMetricsServiceResponse { PartialSuccess = new() { RejectedDataPoints = 3, ErrorMessage = "too old" } };
        Assert.Equal(
            "it rejected 3 values: too old",
            ExportOutcome.FromResponse(200, partly.ToByteArray(), location: null, retryAfter: null).Problem);
        Assert.Equal("it answered with status 400: bad name",
            ExportOutcome.FromResponse(400, new Status { Message = "bad name" }.ToByteArray(), location: null, retryAfter: null).Problem);
        Assert.Equal("it answered with status 404",
            ExportOutcome.FromResponse(404, "404 page not found"u8.ToArray(), location: null, retryAfter: null).Problem);
        Assert.Equal(new("it answered with status 429", minute), ExportOutcome.FromResponse(429, [], location: null, minute));
        Assert.Equal("it redirects to http://b/, which orch does not follow: set that address",
            ExportOutcome.FromResponse(307, [], new("http://b/"), retryAfter: null).Problem);
    }

    [Theory]
    [InlineData(null, 2, 58)]
    [InlineData(null, 70, 0)]
    [InlineData(5, 2, 58)]
    [InlineData(300, 2, 300)]
    [InlineData(-300, 2, 58)]
    [InlineData(1_000_000_000, 2, 3600)]
    public void The_next_report_follows_after_the_interval_or_when_the_collector_wants_it(int? retryAfter, int took, int wait)
    {
        var outcome = new ExportOutcome("busy", retryAfter is { } seconds ? TimeSpan.FromSeconds(seconds) : null);
        Assert.Equal(
            TimeSpan.FromSeconds(wait), ExportPlan.After(ExportState.None, outcome, TimeSpan.FromSeconds(took), minute, minute).Wait);
    }

    [Fact]
    public void The_log_reports_the_first_problem_at_once_and_later_ones_every_half_hour()
    {
        var memory = ExportState.None;
        var lines = new List<string>();
        // Works for 5 minutes, is away for 40, and then fails every second time.
        for (var turn = 0; turn < 80; turn++)
        {
            var outcome = new ExportOutcome(turn is >= 5 and < 45 || (turn > 45 && turn % 2 == 0) ? "away" : null);
            var plan = ExportPlan.After(memory, outcome, TimeSpan.Zero, minute, turn * minute);
            if (plan.Line != ExportLogEvent.None)
                lines.Add($"{turn} {plan.Line} {memory.Problems}");
            memory = plan.State;
        }

        Assert.Equal(["0 Taken 0", "5 Problem 0", "35 Problem 29", "45 Taken 9", "66 Problem 19", "67 Taken 0"], lines);
    }
}
