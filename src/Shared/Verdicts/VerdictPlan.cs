using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Shared.Verdicts;

/// <summary>The facts about a service's present spec from which its verdict follows.</summary>
/// <param name="Slots">The failures of the slots whose newest task has that spec.</param>
/// <param name="PortsBlocked">The service's problem of that type, if it has one.</param>
public sealed record ServiceFindings(ServiceProgress Progress, IReadOnlyList<SlotFailure> Slots, ClusterProblem? PortsBlocked = null)
{
    /// <summary>The crash of a task that began earlier is not counted, because the services that it needs were still starting.</summary>
    public DateTimeOffset? PeersReadyAt { get; init; }

    /// <summary>A node may run the global service, but the leader has not yet created its tasks.</summary>
    public bool AwaitsFirstTask { get; init; }
}

/// <summary>Decides whether a service's change has succeeded, may still succeed, or has failed by one of its problems.</summary>
public static class VerdictPlan
{
    /// <summary>The time that a program may listen only on other ports. Some open a port for their peers first.</summary>
    public static readonly TimeSpan PortGrace = LongWaits.FromSeconds(20);

    /// <summary>The time that a readiness check may fail after its start period. Members of a set wait for each other at first.</summary>
    public static readonly TimeSpan ReadinessGrace = LongWaits.FromSeconds(60);

    /// <summary>The time for which a change waits for an unhealthy task that is left to finish its start.</summary>
    public static readonly TimeSpan SlowStartGrace = TimeSpan.FromMinutes(5);

    /// <summary>A copy may take any time, but not its failing attempts.</summary>
    public static readonly TimeSpan VolumeGrace = LongWaits.FromSeconds(60);

    /// <summary>The time for which a task on a node that is down may lack a replacement. That node may only be restarting.</summary>
    private static readonly TimeSpan NodeGrace = LongWaits.FromSeconds(60);

    /// <summary>The time that a task may wait for a suitable node.</summary>
    private static readonly TimeSpan PlacementGrace = LongWaits.FromSeconds(10);

    /// <summary>A failure is final if the next attempt is later than this.</summary>
    private static readonly TimeSpan MaxRestartDelay = TimeSpan.FromMinutes(2);

    private const int MaxCrashes = 3;

    /// <summary>
    /// A node that rejects a task again is the best that the scheduler has. After several nodes, the others would do the same.
    /// </summary>
    private const int MaxRejectionsByNode = 2, MaxRejections = 5;

    public static ServiceVerdict Judge(Service service, ServiceFindings findings, ChangeScope scope, DateTimeOffset now)
    {
        var (progress, slots, portsBlocked) = findings;

        if (ServiceProblemPlan.FindStoppedMigration(service) is { } stoppedRun)
            return Verdict(VerdictState.Failed, stoppedRun);
        if (service is { Migration.Hold: not null } or { IsStopped: true })
            return Verdict(VerdictState.Running);

        // A change starts no run of such a job, so it has succeeded when the leader has taken up the schedule.
        if (service.ScheduleStatus is { } runs)
        {
            // Without a schedule, the first run is that of the job's last change.
            var hasSchedule = ScheduleOptions.Effective(service.Spec) is not null;
            if (!hasSchedule && runs.Runs is [{ Number: 1, IsCancelled: true }])
                return Verdict(VerdictState.Failed, ServiceProblemPlan.FindFailedRun(service));
            var isTakenUp = runs.Next is not null || runs.IsPaused || !hasSchedule;
            return ServiceProblemPlan.FindStoppedSchedule(service) is { } stopped ? Verdict(VerdictState.Failed, stopped)
                : Verdict(isTakenUp ? VerdictState.Running : VerdictState.Progressing);
        }

        if (service.ServiceStatus is { PreviousRunTasks: > 0 })
            return Verdict(VerdictState.Progressing);
        var isOwnRollback = scope.IsRollback || service.SpecVersion.Index <= scope.Since;
        if (ServiceProblemPlan.FindUpdate(service, isAutomaticRollback: !isOwnRollback, error: null) is { } update)
        {
            return update.Severity == ProblemSeverity.Notice ? Verdict(VerdictState.Running, update)
                : Verdict(service.UpdateStatus!.IsInProgress ? VerdictState.Progressing : VerdictState.Failed, update);
        }

        var isJob = service.Spec.Mode.IsJob;
        var hasNoTask = ServiceProblemPlan.HasNoTask(service, progress);
        var isComplete = !hasNoTask && progress.Finished + (isJob ? 0 : progress.Running) >= progress.Desired;
        foreach (var slot in isComplete ? [] : slots)
        {
            if (FindFinal(service, findings, slot, scope, Lasted(slot.Since)) is { } final)
                return Verdict(VerdictState.Failed, ServiceProblemPlan.Describe(service, [final]));
        }

        var lacksNode = hasNoTask && !findings.AwaitsFirstTask;
        if (lacksNode && Lasted(service.UpdatedAt) >= PlacementGrace)
            return Verdict(VerdictState.Failed, ServiceProblemPlan.DescribeNoTask(service));
        if (!isJob && FindWrongPort(progress, slots, scope) is { } wrong)
        {
            var isFinal = Lasted(wrong.Since) >= PortGrace && Lasted(wrong.Since) >= scope.MonitorPeriod(service);
            return Verdict(isFinal ? VerdictState.Failed : VerdictState.Progressing, ServiceProblemPlan.Describe(service, [wrong]));
        }

        return !isComplete || (!isJob && service.UpdateStatus is { IsInProgress: true }) ? Verdict(VerdictState.Progressing)
            : portsBlocked is null || scope.IsScaling ? Verdict(VerdictState.Running)
            : Lasted(portsBlocked.Since ?? now) >= PortsBlocked.Delay ? Verdict(VerdictState.Failed, portsBlocked)
            : Verdict(VerdictState.Progressing, portsBlocked);

        ServiceVerdict Verdict(VerdictState state, ClusterProblem? problem = null) => new(state, progress) { Problem = problem };

        TimeSpan Lasted(DateTimeOffset since) => now - (since > scope.Began ? since : scope.Began);
    }

    /// <summary>
    /// The slot's failure if waiting longer is of no use. While an update goes on, its own rules judge the tasks that end.
    /// </summary>
    private static SlotFailure? FindFinal(Service service, ServiceFindings findings, SlotFailure slot, ChangeScope scope, TimeSpan lasted)
    {
        var status = slot.Newest.Status;
        if (slot.Type == TaskNodeDown ? lasted >= NodeGrace : IsFinalWait(service, findings.Progress, slot, lasted))
            return slot with { Failures = [] };

        // A change repairs no slot that has failed for good, unless it soon gives the slot another task.
        var staysFailed = status.GivenUp is not null && (service.Spec.Mode.IsJob || lasted >= PlacementGrace);
        var ended = slot.Failures.Where(t => staysFailed || !(t.Version.Index <= scope.Since)).ToList();
        if (service.UpdateStatus is { IsInProgress: true } || status.State == TaskState.Running || ended is not [var last, ..])
            return null;
        var policy = service.Spec.TaskTemplate.RestartPolicy ?? new();
        var rejected = ended.FindAll(t => t.Status.State == TaskState.Rejected);
        var isGivenUp = status.GivenUp is not null || (status.State.IsTerminal()
            && (policy.Condition == RestartCondition.None || (policy.MaxAttempts > 0 && (ulong)ended.Count > policy.MaxAttempts)));
        var crashes = ended.Count - rejected.Count - ended.Count(t =>
            t.Status.Cause == TaskExited.Code && (t.RunningSince ?? t.UpdatedAt) < findings.PeersReadyAt);
        return isGivenUp || crashes >= MaxCrashes || rejected.Count >= MaxRejections
            || rejected.CountBy(t => t.NodeId).Any(node => node.Value >= MaxRejectionsByNode)
            || (policy.Delay > MaxRestartDelay && (status.State.IsTerminal() || slot.Newest.DesiredState < TaskState.Running))
            ? slot with { Type = SlotJudge.CauseOf(last.Status), Error = TaskFaults.FailureReason(last), Failures = ended }
            : null;
    }

    private static bool IsFinalWait(Service service, ServiceProgress progress, SlotFailure slot, TimeSpan lasted)
    {
        var (status, isJob) = (slot.Newest.Status, service.Spec.Mode.IsJob);
        if (status.Err is not { Length: > 0 } || status.State.IsTerminal() || slot.Type != SlotJudge.CauseOf(status))
            return false;
        var isUpdating = service.UpdateStatus is { IsInProgress: true };
        return (slot.Type.Code, status.State) switch
        {
            (nameof(TaskNotReady), _) => !isJob && lasted - ReadinessGrace >= SlotJudge.StartPeriod(slot),
            (nameof(TaskNeverHealthy), _) => lasted >= SlowStartGrace,
            (nameof(TaskVolumeFailing), _) => lasted >= VolumeGrace,
            (nameof(TaskStopped) or nameof(TaskNeverListens), _) => lasted >= ReadinessGrace,
            (nameof(TaskAwaitsCopy), _) => false,
            (_, TaskState.Preparing) => !isUpdating,

            // An update may free a node by going on with other slots, and a job's tasks make room for each other when they complete.
            (_, TaskState.Pending) => lasted >= PlacementGrace && !(isJob && progress.Running > 0)
                && (!isUpdating || service.UpdateStatus?.WaitReason is not null),
            _ => false,
        };
    }

    /// <summary>A task that its node holds back would be waited for without end. Among running tasks, some may be standbys.</summary>
    private static SlotFailure? FindWrongPort(ServiceProgress progress, IReadOnlyList<SlotFailure> slots, ChangeScope scope)
    {
        var wrong = slots.Where(slot => slot.Type == TaskWrongPort || slot.Type == TaskOnLocalhost).ToList();
        return wrong.Find(slot => slot.Newest.Status.State == TaskState.Starting)
            ?? (!scope.IsScaling && (ulong)wrong.Count >= Math.Min(progress.Running, ServiceProblemPlan.MaxSlots)
                ? wrong.FirstOrDefault()
                : null);
    }
}
