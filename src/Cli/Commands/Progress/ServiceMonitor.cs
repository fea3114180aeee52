using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Adds time to <see cref="Convergence"/>: tasks must keep running, and must listen where their service is published.</summary>
/// <remarks>All times are durations since the wait began, by the client's clock, and never those of another host.</remarks>
internal sealed class ServiceMonitor(WaitBaseline baseline)
{
    /// <summary>The minimum time for which all services must run, whatever their monitor period.</summary>
    internal static readonly TimeSpan StablePeriod = TimeSpan.FromSeconds(1);

    /// <summary>The time that a running program may listen only on other ports. Some open a port for their peers first.</summary>
    internal static readonly TimeSpan PortGrace = TimeSpan.FromSeconds(20);

    /// <summary>The time that a task may wait for a suitable node before the service counts as failed.</summary>
    private static readonly TimeSpan PlacementGrace = TimeSpan.FromSeconds(10);

    /// <summary>The time that a readiness check may fail after its start period. Members of a set wait for each other at first.</summary>
    internal static readonly TimeSpan ReadinessGrace = TimeSpan.FromMinutes(1);

    private readonly Dictionary<TaskId, TimeSpan> runningSince = [];
    private readonly Dictionary<TaskId, TimeSpan> notReadySince = [];
    private readonly Dictionary<ServiceId, TimeSpan> blockedSince = [];
    private readonly Dictionary<ServiceId, TimeSpan> wrongPortSince = [];

    /// <summary>Tasks that ended during the wait. A short task history would forget them before they add up to a crash loop.</summary>
    private readonly Dictionary<TaskId, ServiceTask> ended = [];

    private TimeSpan? steadySince;

    /// <summary>The user asked for a rollback, so it does not count as a failure.</summary>
    internal bool IsRollback { get; init; }

    /// <summary>Only the number of replicas has changed: the spec is not on trial.</summary>
    internal bool IsScaling { get; init; }

    /// <summary>Replaces the monitor period of every service.</summary>
    internal TimeSpan? Period { get; init; }

    internal VolumeWait Volumes { get; } = new();

    /// <summary>Whether the last evaluation found that all services run, and have done so for long enough.</summary>
    internal bool IsDone { get; private set; }

    /// <param name="tasks">The tasks of the services' current specs.</param>
    internal IReadOnlyList<ServiceProgress> Evaluate(IEnumerable<Service> services, IReadOnlyCollection<ServiceTask> tasks, TimeSpan now)
    {
        foreach (var task in tasks.Where(t => Convergence.Ended(t) && !baseline.Ended.Contains(t.Id)))
            ended[task.Id] = task;
        var slots = tasks.Select(t => (t.ServiceId, t.SpecVersion, TaskSlotKey.From(t))).ToHashSet();
        var tasksOf = tasks.UnionBy(ended.Values.Where(t => slots.Contains((t.ServiceId, t.SpecVersion, TaskSlotKey.From(t)))), t => t.Id)
            .ToLookup(t => t.ServiceId);
        var (seen, allRun) = (new List<ServiceProgress>(), true);
        foreach (var service in services.OrderBy(s => s.Spec.Name, StringComparer.Ordinal).Select(baseline.WithoutOldUpdate))
        {
            List<ServiceTask> own = [.. tasksOf[service.Id], .. baseline.LeftOnPausedNodes(service, tasksOf[service.Id])];
            if (Volumes.IsCopying(service.Id))
                blockedSince.Remove(service.Id);
            var blockedFor = now - blockedSince.GetValueOrDefault(service.Id, now);
            var progress = Convergence.Evaluate(service, own, new(baseline.Ended, blockedFor, PlacementGrace) { IsRollback = IsRollback });
            Track(blockedSince, service.Id, progress.Blocked ? now : null);
            allRun &= progress.Outcome == ConvergenceState.Running;
            var isOnTrial = !service.Spec.Mode.IsJob && progress.Outcome != ConvergenceState.Failed;
            if (isOnTrial)
                progress = FindNeverReady(own, progress, now) ?? Verify(service, own, progress, now);
            seen.Add(Volumes.Annotate(service.Id, progress, now));
        }

        steadySince = allRun ? steadySince ?? now : null;
        IsDone = now - steadySince >= StablePeriod && seen.TrueForAll(s => s.Outcome == ConvergenceState.Running);
        return seen;
    }

    /// <summary>The time counts from a task's first failure, so a check that flaps cannot prolong the wait for ever.</summary>
    private ServiceProgress? FindNeverReady(List<ServiceTask> tasks, ServiceProgress progress, TimeSpan now)
    {
        foreach (var task in tasks.Where(t => t is { Status.NotReady: true, DesiredState: TaskState.Running }))
        {
            notReadySince.TryAdd(task.Id, now);
            var waited = now - notReadySince[task.Id];
            if (progress.Outcome != ConvergenceState.Waiting
                || waited - ReadinessGrace < (task.Spec.ContainerSpec?.Orch?.Readiness?.StartPeriod ?? TimeSpan.Zero))
                continue;
            var time = HumanDuration.Format(waited).ToLowerInvariant();
            return progress with
            {
                Outcome = ConvergenceState.Failed,
                Text = $"failed: {task.Status.Err}",
                Reason = $"{progress.Name}.{TaskSlotKey.From(task)}: {task.Status.Err} (for {time}; it runs on and gets no traffic)",
            };
        }

        return null;
    }

    private ServiceProgress Verify(Service service, List<ServiceTask> tasks, ServiceProgress progress, TimeSpan now)
    {
        var running = tasks.FindAll(t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running });
        foreach (var task in running)
            runningSince.TryAdd(task.Id, now);

        // A task that its node holds back would be waited for without end. Among running tasks, some may be standbys.
        var wrong = tasks.Find(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Starting } && IsOnWrongPort(t))
            ?? (!IsScaling && running.TrueForAll(IsOnWrongPort) ? running.FirstOrDefault() : null);
        var isWrong = wrong is not null && (IsRollback || service.UpdateStatus?.State != UpdateState.RollbackStarted);
        Track(wrongPortSince, service.Id, isWrong ? now : null);
        var period = PeriodOf(service);
        if (isWrong)
        {
            var fault = wrong!.Status.PortMismatch!.Describe();
            var waited = now - wrongPortSince[service.Id];
            var isHeldBack = wrong.Status.State == TaskState.Starting && service.UpdateStatus is { IsInProgress: true };
            var subject = isHeldBack ? $"{progress.Name}: the new task" : progress.Name;
            return waited >= PortGrace && waited >= period
                ? progress with { Outcome = ConvergenceState.Failed, Text = $"failed: {fault}", Reason = $"{subject} {fault}" }
                : progress with { Outcome = ConvergenceState.Waiting, Text = $"started, but {fault}" };
        }

        if (progress.Outcome == ConvergenceState.Running && running is [{ Status.PortMismatch: { } closed }, ..]
            && running.TrueForAll(t => t.Status.PortMismatch is { IsTotal: true }))
            progress = progress with { Text = $"{progress.Text}, but {closed.Describe()}", HasCaveat = true };
        if (progress.Outcome != ConvergenceState.Running || IsScaling || period <= StablePeriod)
            return progress;
        var restarted = tasks.Where(Convergence.Ended).Select(TaskSlotKey.From).ToHashSet(StringComparer.Ordinal);
        var hasOtherPorts = baseline.HasOtherPorts(service);
        return running.Exists(t => now - runningSince[t.Id] < period
            && (hasOtherPorts || !baseline.WasRunning(t) || restarted.Contains(TaskSlotKey.From(t))))
            ? progress with { Outcome = ConvergenceState.Waiting, Text = $"{progress.Text}, {Convergence.Verifying}" }
            : progress;
    }

    private static bool IsOnWrongPort(ServiceTask task) => task.Status.PortMismatch is { IsWrongPort: true };

    private TimeSpan PeriodOf(Service service) => Period
        ?? ((IsRollback ? service.Spec.RollbackConfig : service.Spec.UpdateConfig)?.Monitor is { Ticks: > 0 } stated
            ? stated
            : UpdateConfig.DefaultMonitor);

    /// <param name="now">Null: the condition has ended.</param>
    private static void Track(Dictionary<ServiceId, TimeSpan> since, ServiceId service, TimeSpan? now)
    {
        if (now is { } time)
            since.TryAdd(service, time);
        else
            since.Remove(service);
    }
}
