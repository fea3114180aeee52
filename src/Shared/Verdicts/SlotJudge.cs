using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Shared.Verdicts;

/// <summary>The reason why one slot of a service does not run as it should.</summary>
/// <param name="Slot">Its number, or the id of its node.</param>
/// <param name="Since">The start of the newest task's wait, or the time of the last failure.</param>
/// <param name="Failures">The failed tasks of the newest task's spec, the last one first.</param>
public sealed record SlotFailure(
    ProblemType Type, string Error, string Slot, ServiceTask Newest, DateTimeOffset Since, IReadOnlyList<ServiceTask> Failures)
{
    /// <summary>Its tasks work for a while and then fail, within minutes of each other. Another one follows.</summary>
    public bool IsAlternating { get; init; }

    /// <summary>The newest task runs, but has not yet outlived the moment in which all before it have failed.</summary>
    public bool IsAboutToFail { get; init; }
}

/// <summary>
/// Decides whether one slot fails. It remembers what the state forgets: failed tasks, which a short task history deletes before they add up
/// to a crash loop, and the time at which a wait began.
/// </summary>
public sealed class SlotJudge(string slot)
{
    private const int MaxFailures = 10;

    /// <summary>A program that ends sooner has failed at its start, and has served nobody.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(3);

    private List<ServiceTask> failures = [];
    private SlotFailure? wait;
    private KillCount kills = new(default, 0, default, before: null);

    /// <summary>The newest task waits, and that becomes a failure with time alone.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The cause of a task's error.</summary>
    public static ProblemType CauseOf(ServiceTaskStatus status) => status switch
    {
        { State: TaskState.Complete, Err: null or "" } => TaskEnded,
        { Cause: nameof(TaskStopped) } => TaskStopped,
        { State: <= TaskState.Running, NotReady: true } => TaskNotReady,
        { Cause: { } code } => FindCause(code),
        _ => UncodedErrors.CauseOf(status),
    };

    /// <param name="tasks">All tasks of the slot, the history included; not empty.</param>
    public SlotFailure? Find(
        IReadOnlyList<ServiceTask> tasks, Service service, IReadOnlyDictionary<NodeId, Node> downNodes, DateTimeOffset now)
    {
        // An update that starts first and is rolled back leaves the older task running, and the failed one as the slot's newest.
        var isPaused = service.UpdateStatus is { IsPaused: true };
        var newest = tasks.MaxBy(
            t => (!isPaused && t.DesiredState <= TaskState.Running, !IsIdleStandIn(t), t.CreatedAt, t.Version.Index))!;
        Remember(tasks, newest, service);
        IsWaiting = false;
        if (TaskFaults.IsLost(newest, downNodes) && !service.Spec.Mode.IsGlobal)
        {
            var node = downNodes[newest.NodeId];
            return new(TaskNodeDown, $"its node {NodeFaults.NameOf(node)} is down", slot, newest, node.Status.SilentSince ?? now, []);
        }

        if (FindWait(newest, now) is { } found)
        {
            // A flapping check counts from its first failure, so it cannot prolong a deploy for ever.
            wait = wait is not null && wait.Newest.Id == newest.Id && wait.Type == found.Type ? found with { Since = wait.Since } : found;
            IsWaiting = true;
            var failsAtOnce = newest.Status.State == TaskState.Running && found.Type != TaskStopped;
            if (failsAtOnce || now - wait.Since - found.Type.Delay >= StartPeriod(wait))
                return wait;
        }

        if (newest.Status.State == TaskState.Running)
            return FindCrashLoop(newest, now) ?? FindLostProcesses(newest, now);

        // A newest task that has ended without a failure was stopped on purpose, or has done its work.
        var hasFailed = !newest.Status.State.IsTerminal() || failures.Exists(t => t.Id == newest.Id);
        return hasFailed && failures.Count > 0 ? DescribeFailures(newest, now) : null;
    }

    /// <summary>Until a stand-in runs, the slot's trouble is the node of the old task.</summary>
    private static bool IsIdleStandIn(ServiceTask task) => task is { Replaces.IsStandIn: true, Status.State: < TaskState.Running };

    /// <summary>The time for which the failing check is expected to fail.</summary>
    internal static TimeSpan StartPeriod(SlotFailure wait) =>
        (wait.Type == TaskNotReady ? wait.Newest.Spec.ContainerSpec?.Orch?.Readiness
            : wait.Type == TaskUnhealthy ? wait.Newest.Spec.ContainerSpec?.Healthcheck
            : null)?.StartPeriod ?? TimeSpan.Zero;

    private static bool HasTurnedUnhealthy(ServiceTask failed) =>
        failed.RunningSince is not null && CauseOf(failed.Status) == TaskUnhealthy;

    private SlotFailure DescribeFailures(ServiceTask newest, DateTimeOffset now)
    {
        var last = failures[0].Status;
        var haveWorked = failures.Take(2).Any(failed => failed.Status.RanFor >= StartTime);
        var isFrequent = failures is [_, var before, ..] && last.Timestamp - before.Status.Timestamp < FailureStreak.Window;
        var goesOn = newest.Status.GivenUp is null;
        var isYoung = newest.Status.State == TaskState.Running && now - newest.RunningSince < StartTime;
        return new(CauseOf(last), TaskFaults.FailureReason(failures[0]), slot, newest, last.Timestamp, failures)
        {
            IsAlternating = haveWorked && isFrequent && goesOn, IsAboutToFail = !haveWorked && isYoung,
        };
    }

    private SlotFailure? FindCrashLoop(ServiceTask running, DateTimeOffset now) =>
        Recurrence.FindInterval(failures.ConvertAll(t => t.Status.Timestamp)) is { } interval
        && now - (running.RunningSince ?? running.Status.Timestamp) < Recurrence.QuietTime(interval)
            ? DescribeFailures(running, now)
            : null;

    /// <summary>Each kill is reported at once, and little else changes a task that runs.</summary>
    private SlotFailure? FindLostProcesses(ServiceTask running, DateTimeOffset now)
    {
        var count = running.Status.OomKills;
        if (count > kills.Count || running.Id != kills.Task)
            kills = new(running.Id, count, running.UpdatedAt, running.Id == kills.Task && kills.Count > 0 ? kills : null);
        var interval = kills.Interval ?? Recurrence.FindInterval(count, kills.At - (running.RunningSince ?? running.CreatedAt));
        IsWaiting |= count > 0 && now - kills.At < FailureStreak.Window;
        var type = running.Spec.Resources?.Limits?.MemoryBytes > 0 ? TaskOutOfMemory : TaskNodeOutOfMemory;
        return interval is { } usual && now - kills.At < Recurrence.QuietTime(usual)
            ? new(type, TaskFaults.DescribeKills(running), slot, running, kills.At, [])
            : null;
    }

    /// <summary>Failures of an older spec say nothing about the present one, nor those before a periodic task's last success.</summary>
    private void Remember(IReadOnlyList<ServiceTask> tasks, ServiceTask newest, Service service)
    {
        failures =
        [
            .. failures.Concat(tasks).Where(t => t.SpecVersion == newest.SpecVersion && t.JobIteration == newest.JobIteration
                    && TaskFaults.HasFailed(t, service.Spec))
                .Where(t => newest.Status.State != TaskState.Running || !TaskFaults.EndedWithNode(t))
                .DistinctBy(t => t.Id).OrderByDescending(t => t.Status.Timestamp)
                .TakeWhile(t => !Completion.IsPeriodicRun(service, t)).Take(MaxFailures),
        ];
    }

    private SlotFailure? FindWait(ServiceTask task, DateTimeOffset now)
    {
        var (type, error) = task.Status switch
        {
            { State: > TaskState.Running } => (null, null),
            { State: >= TaskState.Starting, PortMismatch: { IsWrongPort: true } ports } =>
                (ports.LocalOnly.Count > 0 ? TaskOnLocalhost : TaskWrongPort, ports.Describe()),
            { State: TaskState.Running, NotReady: false, PortMismatch: { IsTotal: true } ports } => (TaskNotListening, ports.Describe()),
            { State: < TaskState.Running, Err.Length: > 0 } or { NotReady: true, Err: not null } =>
                (CauseOf(task.Status), UncodedErrors.WithoutNextAttempt(task.Status.Err!)),
            _ => ((ProblemType?)null, (string?)null),
        };

        // A program that has been healthy with this spec does not merely start slowly.
        if (type == TaskNeverHealthy && failures.Exists(HasTurnedUnhealthy))
            type = TaskUnhealthy;
        return type is null ? null : new(type, error!, slot, task, task.UpdatedAt < now ? task.UpdatedAt : now, failures);
    }

    /// <summary>The processes that a task had lost at a time.</summary>
    private sealed class KillCount(TaskId task, int count, DateTimeOffset at, KillCount? before)
    {
        internal TaskId Task => task;

        internal int Count => count;

        internal DateTimeOffset At => at;

        /// <summary>Null unless an earlier count was seen.</summary>
        internal TimeSpan? Interval { get; } = at - before?.At;
    }
}
