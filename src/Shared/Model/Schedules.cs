using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The times at which a job runs, and the limits of its runs.</summary>
public sealed record JobSchedule
{
    public const int DefaultHistory = 10;

    /// <summary>Five fields, or a name such as <c>@daily</c>.</summary>
    public string Cron { get => field ?? ""; init; } = "";

    /// <summary>A name such as <c>Europe/Berlin</c>; null: UTC.</summary>
    public string? Zone { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public RunOverlap Overlap { get; init; }

    /// <summary>A run that cannot start within this time after its scheduled one is missed. Zero: it starts however late.</summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Deadline { get; init; }

    /// <summary>A run that takes longer is stopped. Zero: no limit.</summary>
    [JsonAs(typeof(NanosecondsContract)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan Timeout { get; init; }

    /// <summary>The number of runs that are kept with their logs; null: <see cref="DefaultHistory"/>.</summary>
    public int? History { get; init; }
}

/// <summary>The rule for a run that is due while the previous one has not ended.</summary>
[JsonNames]
public enum RunOverlap
{
    /// <summary>The new run is left out.</summary>
    [JsonStringEnumMemberName("skip")] Skip,

    /// <summary>The new run waits. At most one does, and further ones are left out.</summary>
    [JsonStringEnumMemberName("queue")] Queue,

    /// <summary>The previous run is stopped.</summary>
    [JsonStringEnumMemberName("replace")] Replace,
}

/// <summary>The runs of a job that has a schedule, or was run on request. Such a job has tasks only for these runs.</summary>
public sealed record ScheduleStatus
{
    /// <summary>The next scheduled time, as the leader computed it. Null: the job has no schedule, a new or a paused one.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>An operator has paused the schedule. Its times pass without a run or a record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPaused { get; init; }

    /// <summary>The reason why the leader cannot follow the schedule, such as a time zone that its host lacks.</summary>
    public string? Problem { get; init; }

    /// <summary>The scheduled times that were run or skipped, the range that grew last at the end. No such time is run again.</summary>
    public IReadOnlyList<TimeRange> Handled { get; init => field = value ?? []; } = [];

    /// <summary>The recent runs, in the order of their numbers.</summary>
    public IReadOnlyList<JobRun> Runs { get; init => field = value ?? []; } = [];

    /// <summary>At most one run is in this state.</summary>
    [JsonIgnore] public JobRun? Running => Runs.LastOrDefault(static run => run.State == RunState.Running);

    /// <summary>The run that starts next.</summary>
    [JsonIgnore] public JobRun? Queued => Runs.FirstOrDefault(static run => run.State == RunState.Queued);

    /// <summary>The newest run that has succeeded or <see cref="JobRun.HasFailed"/>.</summary>
    [JsonIgnore] public JobRun? LastResult => Runs.LastOrDefault(static run => run.State == RunState.Succeeded || run.HasFailed);
}

/// <summary>The times between two ends, with both of them.</summary>
public sealed record TimeRange
{
    public DateTimeOffset From { get; init; }
    public DateTimeOffset Until { get; init; }

    public bool Contains(DateTimeOffset time) => From <= time && time <= Until;
}

/// <summary>One run of a job, or scheduled times at which it did not run.</summary>
public sealed record JobRun
{
    /// <summary>From 1, in each job.</summary>
    public int Number { get; init; }
    public RunState State { get; init; }

    /// <summary>The <see cref="ServiceTask.JobIteration"/> of its tasks. Null: it was never queued.</summary>
    public ObjectVersion? JobIteration { get; init; }

    /// <summary>Null: it was started on request.</summary>
    public DateTimeOffset? ScheduledAt { get; init; }

    /// <summary>The last of several times in a row that were skipped or missed; <see cref="ScheduledAt"/> is the first.</summary>
    public DateTimeOffset? ScheduledUntil { get; init; }
    public DateTimeOffset? StartedAt { get; init; }
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Zero after a success; else that of the first task that failed, if its program ended by itself.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The reason why it did not succeed.</summary>
    public string? Reason { get; init; }

    /// <summary>A user has ended the run, so it has failed. It has no state of its own, which released clients would refuse.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsCancelled { get; init; }

    [JsonIgnore] public bool HasEnded => State is not (RunState.Queued or RunState.Running);

    /// <summary>Its work was not done, and no rule for overlap wanted that.</summary>
    [JsonIgnore] public bool HasFailed => State is RunState.Failed or RunState.TimedOut or RunState.Missed;
}

/// <summary>The stage or the result of a <see cref="JobRun"/>.</summary>
[JsonNames]
public enum RunState
{
    /// <summary>It starts when the tasks of the previous run have ended.</summary>
    [JsonStringEnumMemberName("queued")] Queued,
    [JsonStringEnumMemberName("running")] Running,
    [JsonStringEnumMemberName("succeeded")] Succeeded,
    [JsonStringEnumMemberName("failed")] Failed,
    [JsonStringEnumMemberName("timed_out")] TimedOut,

    /// <summary>It was stopped for the next run.</summary>
    [JsonStringEnumMemberName("replaced")] Replaced,

    /// <summary>It was due while the previous run had not ended, or was queued when its schedule was paused.</summary>
    [JsonStringEnumMemberName("skipped")] Skipped,

    /// <summary>It could not start before its deadline, or before the next scheduled time.</summary>
    [JsonStringEnumMemberName("missed")] Missed,
}
