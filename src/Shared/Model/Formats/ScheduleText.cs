using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Schedules and runs as text for an operator. Times are in UTC, because a client may lack the schedule's zone.</summary>
public static class ScheduleText
{
    public static string Time(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.UtcDateTime:yyyy-MM-dd HH:mm} UTC");

    /// <summary><c>timed out</c></summary>
    public static string State(JobRun run) => run.IsCancelled ? "cancelled" : Words(run.State);

    /// <summary><c>run 7 failed: task: non-zero exit (3)</c></summary>
    public static string Describe(JobRun run)
    {
        var verb = run.State switch
        {
            RunState.Queued or RunState.Running => "is ",
            RunState.Replaced or RunState.Skipped or RunState.Missed => "was ",
            _ => "",
        };
        var reason = run.Reason is null ? "" : ": " + run.Reason;
        return string.Create(CultureInfo.InvariantCulture, $"run {run.Number} {verb}{Words(run.State)}{reason}");
    }

    /// <summary>The present run, the last result and the next time, as far as the job has them.</summary>
    public static string Describe(ScheduleStatus status)
    {
        var runs = new[] { status.LastResult, status.Running, status.Queued }.OfType<JobRun>().Select(run => Describe(run));
        return string.Join("; ", DescribeNext(status) is { } next ? runs.Append(next) : runs);
    }

    /// <summary>The next time, or the reason why the job has none. Null without a schedule.</summary>
    public static string? DescribeNext(ScheduleStatus status) => status.Problem is { } problem ? $"its schedule is stopped: {problem}"
        : status.IsPaused ? "its schedule is paused"
        : status.Next is { } time ? $"next run at {Time(time)}"
        : null;

    private static string Words(RunState state) => state.ToWireName().Replace('_', ' ');
}
