namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>The log line to write about a report.</summary>
internal enum ExportLogEvent
{
    None,
    Taken,
    Problem,
}

/// <summary>The state that the loop keeps from one report to the next.</summary>
/// <param name="LastLogged">The last line in the log.</param>
/// <param name="Warned">The time of the last line about a problem, counted from the loop's start.</param>
/// <param name="Problems">The reports with a problem since that line, with the latest one.</param>
internal sealed record ExportState(ExportLogEvent LastLogged, TimeSpan? Warned, int Problems)
{
    internal static readonly ExportState None = new(ExportLogEvent.None, Warned: null, Problems: 0);
}

/// <summary>
/// Decides the log line and the delay after a report. A lost report is not repeated: the next one has the same counters with newer values,
/// so nothing has to be kept for a collector that is unreachable.
/// </summary>
/// <param name="Wait">The time until the next report.</param>
internal sealed record ExportPlan(ExportState State, ExportLogEvent Line, TimeSpan Wait)
{
    /// <summary>The time between two lines about problems.</summary>
    internal static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(30);

    /// <summary>The longest wait that a collector can ask for.</summary>
    internal static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    /// <param name="took">The duration of the report.</param>
    /// <param name="now">Counted from the loop's start.</param>
    internal static ExportPlan After(ExportState before, ExportOutcome outcome, TimeSpan took, TimeSpan interval, TimeSpan now)
    {
        var asked = outcome.RetryAfter > MaxRetryAfter ? MaxRetryAfter : outcome.RetryAfter ?? TimeSpan.Zero;
        var wait = new[] { interval - took, asked, TimeSpan.Zero }.Max();
        if (outcome.Problem is null)
        {
            var isChange = before.LastLogged != ExportLogEvent.Taken;
            return new(before with { LastLogged = ExportLogEvent.Taken }, isChange ? ExportLogEvent.Taken : ExportLogEvent.None, wait);
        }

        var memory = before with { Problems = before.Problems + 1 };
        return before.Warned is { } warned && now - warned < WarningInterval
            ? new(memory, ExportLogEvent.None, wait)
            : new(new(ExportLogEvent.Problem, now, Problems: 0), ExportLogEvent.Problem, wait);
    }
}
