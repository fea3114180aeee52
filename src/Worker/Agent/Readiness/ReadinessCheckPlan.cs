using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Agent.Readiness;

/// <summary>The result of a task's readiness check, as its node reports it.</summary>
/// <param name="Reason">The error that <c>service ps</c> shows; null if the task is ready, or the check has not ended yet.</param>
internal sealed record ReadinessVerdict(bool IsReady, string? Reason)
{
    internal static ReadinessVerdict Ready { get; } = new(true, null);

    /// <summary>A restarted daemon goes on from the status that the last one has reported.</summary>
    internal static ReadinessVerdict From(ServiceTask task) =>
        task.Spec.ContainerSpec?.Orch?.Readiness is null || task.Status is { State: TaskState.Running, NotReady: false }
            ? Ready
            : new(false, task.Status.NotReady ? task.Status.Err : null);
}

/// <summary>The history of a readiness check that the next verdict depends on. Times count from the first probe.</summary>
internal sealed record ReadinessHistory(ReadinessVerdict Verdict)
{
    internal int FailingStreak { get; init; }

    /// <summary>The time of the first probe of those that have passed in a row, while the task is not ready.</summary>
    internal TimeSpan? PassingSince { get; init; }

    /// <summary>The time at which <see cref="Verdict"/> last changed.</summary>
    internal TimeSpan ChangedAt { get; init; }

    /// <summary>The number of times in a row that the task was ready only briefly.</summary>
    internal int Flaps { get; init; }

    /// <summary>The number of reasons that were reported since the task was last ready.</summary>
    internal int Reasons { get; init; }
}

/// <summary>
/// Decides how a probe changes a task's readiness. Each new verdict is an entry of the managers' log and a new table on other nodes, so
/// a check that flaps, or whose output differs each time, changes it ever more rarely. Taking traffic away is never put off.
/// </summary>
internal static class ReadinessCheckPlan
{
    /// <summary>The times that a task may lose its readiness in quick succession and still get it back with the first probe.</summary>
    private const int FreeFlaps = 3;

    /// <summary>A task that has been ready for this long does not flap.</summary>
    private static readonly TimeSpan SteadyTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstHold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FirstReasonDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxReasonDelay = TimeSpan.FromMinutes(10);

    /// <summary>The defaults are shorter than a health check's: a wrong verdict costs little, and a late one costs requests.</summary>
    internal static HealthConfig WithDefaults(HealthConfig check) => check with
    {
        Interval = Given(check.Interval, 5),
        Timeout = Given(check.Timeout, 10),
        StartInterval = Given(check.StartInterval, 1),
        Retries = check.Retries > 0 ? check.Retries : 3,
    };

    /// <summary>The time from the end of a probe to the next one.</summary>
    internal static TimeSpan NextProbeDelay(HealthConfig check, ReadinessHistory history) =>
        history.Verdict.IsReady || check.Interval < check.StartInterval ? check.Interval : check.StartInterval;

    /// <param name="failure">The output of a probe that failed; null if it passed.</param>
    internal static ReadinessHistory After(HealthConfig check, ReadinessHistory before, string? failure, TimeSpan now) =>
        (before.Verdict.IsReady, failure) switch
        {
            (true, null) => before with { FailingStreak = 0 },
            (true, _) when before.FailingStreak + 1 < check.Retries => before with { FailingStreak = before.FailingStreak + 1 },
            (true, _) => new(NotReady(failure))
            {
                ChangedAt = now, Reasons = 1, Flaps = now - before.ChangedAt < SteadyTime ? before.Flaps + 1 : 0,
            },
            (false, null) when now - (before.PassingSince ?? now) < Hold(before) =>
                before with { PassingSince = before.PassingSince ?? now },
            (false, null) => new(ReadinessVerdict.Ready) { ChangedAt = now, Flaps = before.Flaps },
            _ when NotReady(failure) == before.Verdict || now - before.ChangedAt < ReasonDelay(before) =>
                before with { PassingSince = null },
            _ => before with { Verdict = NotReady(failure), PassingSince = null, ChangedAt = now, Reasons = before.Reasons + 1 },
        };

    private static ReadinessVerdict NotReady(string output) => new(false, $"not ready: {output}");

    /// <summary>The time for which the check must pass before the task is ready again.</summary>
    private static TimeSpan Hold(ReadinessHistory history) => Doubled(FirstHold, history.Flaps - FreeFlaps, MaxHold);

    private static TimeSpan ReasonDelay(ReadinessHistory history) => Doubled(FirstReasonDelay, history.Reasons, MaxReasonDelay);

    /// <summary>Zero before step 1, then the first time, and twice as much with each further step.</summary>
    private static TimeSpan Doubled(TimeSpan first, int step, TimeSpan max) =>
        step < 1 ? TimeSpan.Zero : TimeSpan.FromTicks(Math.Min(max.Ticks, first.Ticks << Math.Min(step - 1, 20)));

    private static TimeSpan Given(TimeSpan asked, int seconds) => asked == TimeSpan.Zero ? TimeSpan.FromSeconds(seconds) : asked;
}
