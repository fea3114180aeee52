using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Shared.Verdicts;

/// <summary>Finds the problems that a service's own status and its slots' failures show.</summary>
public static class ServiceProblemPlan
{
    /// <summary>The number of a service's failing slots that are looked at.</summary>
    public const int MaxSlots = 50;

    /// <summary>One problem for each cause. Their order does not depend on the number of slots, so that their keys stay.</summary>
    /// <param name="service">With its <see cref="Service.ServiceStatus"/>.</param>
    public static IEnumerable<ClusterProblem> ListTasks(Service service, IEnumerable<SlotFailure> slots) => slots
        .GroupBy(slot => slot.Type.Code, StringComparer.Ordinal).OrderBy(same => same.Key, StringComparer.Ordinal)
        .Select(same => Describe(service, [.. same]));

    /// <param name="slots">They have the same cause.</param>
    public static ClusterProblem Describe(Service service, IReadOnlyList<SlotFailure> slots)
    {
        var usual = slots.GroupBy(slot => slot.Error, StringComparer.Ordinal).MaxBy(same => same.Count())!.MaxBy(slot => slot.Since)!;
        var (counts, update) = (service.ServiceStatus ?? new(), service.UpdateStatus);
        var isClosed = (ulong)slots.Count(slot => slot.Newest.Status is { State: TaskState.Running, PortMismatch.IsTotal: true })
            >= Math.Min(counts.RunningTasks, MaxSlots);
        var isQueued = counts.RunningTasks > 0 && slots.All(slot => slot is { Newest.Status.State: TaskState.Pending, Failures.Count: 0 });

        // A crash loop has one summary and one severity, whether its tasks run at this instant or not.
        var running = counts.RunningTasks - Math.Min(counts.RunningTasks, (ulong)slots.Count(slot => slot.IsAboutToFail));
        var isLoop = slots.All(slot => slot.IsAlternating);
        var runningInLoop = isLoop ? (ulong)slots.Count(slot => slot.Newest.Status.State == TaskState.Running) : 0;
        var hasSteadyTask = running > runningInLoop;
        var effect = service.Spec.Mode.IsJob ? (isQueued ? "queued" : "job")
            : isLoop ? "restarting"
            : running == 0 ? "down"
            : isClosed ? "closed"
            : running < counts.DesiredTasks ? "running"
            : "restarting";
        var isOutage = !service.Spec.Mode.IsJob && (!hasSteadyTask || effect == "closed");
        var mayRollBack = service.PreviousSpec is not null;
        var problem = usual.Type.On(
            ProblemSubject.For(service),
            ("error", usual.Error), (effect, effect == "running" ? running : true), ("desired", counts.DesiredTasks),
            ("slot", usual.Slot), ("slots", slots.Count),
            ("preemptor", usual.Newest.Status.State == TaskState.Pending ? usual.Newest.PreemptedBy : null),
            ("together", usual.Error.Contains(ReplicaSharing.Advice, StringComparison.Ordinal)), // a volume keeps them from other nodes
            ("times", slots.Max(slot => Math.Max(slot.Failures.Count, StreakOf(slot)?.Count ?? 0))),
            ("task", usual.Failures is [var last, ..] ? last.Id.Value : null),
            ("nextAttempt", slots.Min(slot => slot.Newest.Status.NextAttempt)),
            ("givenUp", slots.All(slot => slot.Newest.Status.GivenUp is not null) ? usual.Newest.Status.GivenUp : null),
            ("updating", mayRollBack && update?.State is UpdateState.Updating or UpdateState.Paused),
            ("updated", mayRollBack && update?.State == UpdateState.Completed));
        return problem with
        {
            Severity = problem.Severity == ProblemSeverity.Warning && isOutage ? ProblemSeverity.Critical : problem.Severity,
            Since = slots.Min(slot => StreakOf(slot)?.Since is { } first && first < slot.Since ? first : slot.Since),
            Tasks = [.. slots.Select(slot => slot.Newest.Id)],
            IsConfidential = usual.Failures.Append(usual.Newest).Any(Confidential.IsErrorOf),
        };
    }

    /// <summary>Null if the slot's problem is a wait, or if the last failure is its first.</summary>
    private static FailureStreak? StreakOf(SlotFailure slot) =>
        slot.Failures is [{ EarlierFailures: not null } last, ..] && last.Status.Timestamp == slot.Since
            ? FailureStreak.EndingWith(last)
            : null;

    /// <summary>A pause or a rollback that a person has asked for is no failure.</summary>
    /// <param name="error">That of a task of the update, which says more than the update's message.</param>
    /// <param name="stack">Set if the service must be rolled back together with this stack.</param>
    public static ClusterProblem? FindUpdate(Service service, bool isAutomaticRollback, string? error, string? stack = null)
    {
        var update = service.UpdateStatus;
        var type = update switch
        {
            { IsPaused: true } => service.UpdatesPaused ? UpdatesPaused : UpdateFailed,
            { State: UpdateState.RollbackStarted or UpdateState.RollbackCompleted } when isAutomaticRollback => UpdateRolledBack,
            _ => CanaryOptions.AwaitsPromotion(service) ? CanaryWaits : null,
        };
        if (type is null)
            return null;
        var mayRollBack = update!.State == UpdateState.Paused && type == UpdateFailed;
        var problem = type.On(
            ProblemSubject.For(service),
            ("error", update.CanaryFailure ?? error ?? update.Message), ("rollback", update.State == UpdateState.RollbackPaused),
            ("alone", mayRollBack && stack is null), ("stack", mayRollBack ? stack : null));
        return type.IsPast ? problem with { Since = update.StartedAt } : problem;
    }

    /// <summary>A global service runs on no node. Nobody asks for that, unlike for zero replicas.</summary>
    public static bool HasNoTask(Service service, ServiceProgress progress) =>
        service.Spec.Mode.IsGlobal && progress is { Desired: 0, Running: 0, Finished: 0 };

    public static ClusterProblem DescribeNoTask(Service service) => ServiceWithoutNode.On(
        ProblemSubject.For(service), ("constraints", string.Join(", ", service.Spec.TaskTemplate.Placement?.Constraints ?? [])));

    public static IEnumerable<ClusterProblem> ListStoppedStacks(IEnumerable<Service> stopped) =>
        from service in stopped
        group service by ProblemSubject.For(service).Stack ?? "" into stack
        let names = string.Join(", ", stack.Select(service => service.Spec.Name).Order(StringComparer.Ordinal))
        select StackStopped.On(new(ProblemSubject.StackKind, stack.Key, stack.Key, stack.Key), ("services", names));

    public static ClusterProblem? FindStoppedSchedule(Service service) =>
        service.ScheduleStatus?.Problem is { } error ? JobScheduleStopped.On(ProblemSubject.For(service), ("error", error)) : null;

    public static ClusterProblem? FindStoppedMigration(Service service) =>
        service.Migration?.StopReason is { } error ? MigrationStopped.On(ProblemSubject.For(service), ("error", error)) : null;

    /// <summary>A run that the leader begins by itself needs no person.</summary>
    public static ClusterProblem? FindOutdatedMigration(Service service) =>
        service.Migration is { Due: { } due } status && (!due.IsAutomatic || status.Hold is not null)
            ? MigrationOutdated.On(ProblemSubject.For(service), ("volume", due.Volume), ("job", service.Spec.Mode.IsJob))
            : null;

    public static ClusterProblem? FindFailedRun(Service service) => service.ScheduleStatus?.LastResult is { HasFailed: true } run
        ? JobRunFailed.On(ProblemSubject.For(service), ("error", ScheduleText.Describe(run))) with
        {
            Since = run.EndedAt ?? run.ScheduledAt, IsConfidential = Confidential.HasDriverOptions(service.Spec.TaskTemplate),
        }
        : null;

    /// <summary>A run that hangs has no result: it only makes later ones be skipped, or is replaced by them.</summary>
    public static ClusterProblem? FindOverlap(Service service)
    {
        if (service.ScheduleStatus is not { Running: { } running } status)
            return null;
        var finished = status.LastResult?.EndedAt ?? DateTimeOffset.MinValue;
        var lost = status.Runs.Where(run => run.State == RunState.Skipped ? run.Number > running.Number
            : run.State == RunState.Replaced && run.EndedAt > finished).ToList();
        var since = lost.Append(running).Min(run => run.StartedAt);
        return lost.Count > 1 || lost.Exists(run => run.ScheduledUntil > run.ScheduledAt)
            ? JobRunsOverlap.On(ProblemSubject.For(service), ("since", since)) with { Since = since }
            : null;
    }
}
