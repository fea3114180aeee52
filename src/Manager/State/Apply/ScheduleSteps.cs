using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that queue, start and end a job's runs. It reads neither a cron expression nor a zone.</summary>
internal static class ScheduleSteps
{
    internal static bool IsScheduled(Draft draft, ServiceSpec spec) => ScheduleOf(draft, spec) is not null;

    /// <summary>The status of a job that gets this spec.</summary>
    /// <returns>Null if the spec starts a run by itself, as a changed template without a schedule does.</returns>
    internal static ScheduleStatus? AfterChange(Draft draft, Service service, ServiceSpec spec, bool hasSameTasks)
    {
        var schedule = ScheduleOf(draft, spec);
        if (schedule is null && (service.ScheduleStatus is null || !hasSameTasks))
            return null;
        var (status, old) = (service.ScheduleStatus ?? Adopt(service), ScheduleOptions.Effective(service.Spec));
        var hasSameTimes = old?.Cron == schedule?.Cron && old?.Zone == schedule?.Zone;
        return Trim(
            hasSameTimes ? status : status with { Next = null, Problem = null, IsPaused = status.IsPaused && schedule is not null }, spec);
    }

    internal static void Request(Draft draft, RunJob command)
    {
        if (FindJob(draft, command.Id) is not { } service)
            return;
        if (FindOverlap(draft, service) is { } overlap)
            draft.Refuse(RefusalKind.Conflict, $"job {service.Spec.Name} cannot run now: {overlap}");
        else
            Store(draft, service, Append(draft, service.ScheduleStatus ?? Adopt(service), new() { State = RunState.Queued }));
    }

    /// <summary>The tasks are stopped in this entry. A task that was left to the leader could be spared by a change of the job.</summary>
    internal static void Cancel(Draft draft, CancelRun command)
    {
        if (FindJob(draft, command.Id) is not { } job)
            return;
        var live = draft.Tasks.OfService(job.Id).Where(task => task.IsLive).ToList();
        var status = job.ScheduleStatus ?? (IsUnfinished(draft, job, live) ? Adopt(job) : new());
        var hasPrevious = JobTasks.CountPrevious(draft.Tasks, job) > 0;
        if (hasPrevious)
            live.RemoveAll(task => JobTasks.IsOfPresentRun(job, task));
        if (!hasPrevious && (status.Running ?? status.Queued) is { } run)
        {
            var reason = command.By is { Length: > 0 } by ? $"cancelled by {by}" : "cancelled on request";
            var cancelled = run with { State = RunState.Failed, IsCancelled = true, EndedAt = draft.At, Reason = reason };
            Store(draft, job, Replace(status, cancelled));
        }
        else if (live.Exists(task => !task.Status.State.IsTerminal()))
        {
            draft.Record(job); // the run has no record, and the audit trail lists no tasks
        }
        else
        {
            draft.Refuse(RefusalKind.Conflict, $"job {job.Spec.Name} has no run in progress");
            return;
        }

        foreach (var task in live)
            draft.Put(task, task with { DesiredState = TaskState.Shutdown });
    }

    /// <summary>Pauses or resumes a schedule. Without a next time the leader begins at the present, and catches nothing up.</summary>
    internal static void Control(Draft draft, Service job, UpdateAction action)
    {
        var isPaused = action == UpdateAction.Pause;
        if (!IsScheduled(draft, job.Spec) || job.ScheduleStatus is not { } status)
        {
            draft.Refuse(RefusalKind.Conflict, $"job {job.Spec.Name} has no schedule to {(isPaused ? "pause" : "resume")}");
        }
        else if (!isPaused && !status.IsPaused)
        {
            draft.Refuse(RefusalKind.Conflict, $"job {job.Spec.Name} is not paused");
        }
        else
        {
            if (status.Queued is { ScheduledAt: not null } due)
                status = Replace(status, due with { State = RunState.Skipped, EndedAt = draft.At, Reason = "the schedule was paused" });
            Store(draft, job, status with { IsPaused = isPaused, Next = null, Problem = null });
        }
    }

    /// <summary>The lost cluster may have done what was due since its backup, so a restored schedule begins at the present.</summary>
    internal static void BeginAfterRestore(Draft draft, Service job)
    {
        const string Reason = "the swarm was restored from a backup, after which it may have run";
        if (job.ScheduleStatus is not { } status)
            return;
        if (status.Running is { ScheduledAt: not null } running)
        {
            status = Replace(status, running with { State = RunState.Failed, EndedAt = draft.At, Reason = Reason });
            foreach (var task in draft.Tasks.OfService(job.Id).Where(task => task.IsLive).ToList())
                draft.Put(task, task with { DesiredState = TaskState.Shutdown });
        }

        if (status.Queued is { ScheduledAt: not null } queued)
            status = Replace(status, queued with { State = RunState.Missed, EndedAt = draft.At, Reason = Reason });
        if (status.Next <= draft.At)
        {
            var missed = new JobRun { State = RunState.Missed, ScheduledAt = status.Next, ScheduledUntil = draft.At, Reason = Reason };
            status = Append(draft, status with { Next = null }, missed);
        }

        Store(draft, job, status);
    }

    /// <summary>A time that was handled is refused, whichever leader names it and whatever its clock says.</summary>
    internal static void Advance(Draft draft, AdvanceSchedule command)
    {
        if (ServiceSteps.Current(draft, command.Id, command.SpecVersion) is not { ScheduleStatus: { IsPaused: false } status } service
            || status.Next != command.From
            || command.Runs.Any(run => run.ScheduledAt is not { } time || status.Handled.Any(range => range.Contains(time))))
            return;
        status = status with { Next = command.Next, Problem = command.Problem, Handled = command.Handled };
        Store(draft, service, command.Runs.Aggregate(status, (longer, run) => Append(draft, longer, run)));
    }

    internal static void Start(Draft draft, StartRun command)
    {
        if (draft.Services.GetValueOrDefault(command.Id) is not { PendingDelete: false, ScheduleStatus: { Running: null } status } service
            || status.Queued is not { JobIteration: { } iteration } run || run.Number != command.Number)
            return;
        Store(
            draft, service with { JobStatus = new() { JobIteration = iteration, LastExecution = draft.At } },
            Replace(status, run with { State = RunState.Running, StartedAt = draft.At }));
    }

    internal static void End(Draft draft, EndRun command)
    {
        if (draft.Services.GetValueOrDefault(command.Id) is not { PendingDelete: false, ScheduleStatus: { } status } service
            || status.Runs.FirstOrDefault(one => one.Number == command.Number) is not { HasEnded: false } run)
            return;
        var ended = run with { State = command.State, EndedAt = command.EndedAt, ExitCode = command.ExitCode, Reason = command.Reason };
        if (ended.HasEnded)
            Store(draft, service, Replace(status, ended));
    }

    /// <summary>Refuses the entry and returns null unless the service is a job.</summary>
    private static Service? FindJob(Draft draft, ServiceId id)
    {
        if (!draft.Services.TryGetValue(id, out var service) || service.PendingDelete)
            draft.Refuse(RefusalKind.NotFound, $"service {id} not found");
        else if (!service.Spec.Mode.IsJob)
            draft.Refuse(RefusalKind.Invalid, $"service {service.Spec.Name} is not a job: its mode must be replicated-job or global-job");
        else
            return service;
        return null;
    }

    /// <summary>The run of a job without a status has a task that is still to complete, or a slot that has had no task yet.</summary>
    private static bool IsUnfinished(Draft draft, Service job, List<ServiceTask> live) =>
        live.Exists(task => task.Status.State != TaskState.Complete)
        || draft.Tasks.IndexFor(job.Id).Templates.Sum(t => t.JobIteration == job.JobStatus?.JobIteration.Index ? t.Slots : 0)
            < ServiceIndex.SlotsOf(job);

    private static JobSchedule? ScheduleOf(Draft draft, ServiceSpec spec) =>
        spec.Mode.IsJob && draft.Has(ApplyChanges.Schedules) ? ScheduleOptions.Effective(spec) : null;

    /// <summary>The run that the job's deploy has started becomes its first. The leader records the result, also if that is old.</summary>
    private static ScheduleStatus Adopt(Service service) => service.JobStatus is not { } job ? new() : new()
    {
        Runs = [new() { Number = 1, State = RunState.Running, JobIteration = job.JobIteration, StartedAt = job.LastExecution }],
    };

    private static string? FindOverlap(Draft draft, Service service) => service.ScheduleStatus switch
    {
        null => draft.Tasks.IndexFor(service.Id).Counts.Unfinished > 0 ? "the run of its deploy has not ended" : null,
        { Queued: { } queued } => ScheduleText.Describe(queued),
        { Running: { } running } when ScheduleOptions.Effective(service.Spec) is null or { Overlap: RunOverlap.Skip } =>
            ScheduleText.Describe(running),
        _ => null,
    };

    /// <summary>Times that are left out in a row for one reason share a record, so that they do not push others out.</summary>
    private static ScheduleStatus Append(Draft draft, ScheduleStatus status, JobRun run)
    {
        var last = status.Runs.Count == 0 ? null : status.Runs[^1];
        if (run.State == RunState.Skipped && last is { State: RunState.Skipped } && last.Reason == run.Reason)
            return Replace(status, last with { ScheduledUntil = run.ScheduledAt });
        var added = run.State == RunState.Queued ? run with { JobIteration = draft.Version } : run with { EndedAt = draft.At };
        return status with { Runs = [.. status.Runs, added with { Number = (last?.Number ?? 0) + 1 }] };
    }

    private static ScheduleStatus Replace(ScheduleStatus status, JobRun run) =>
        status with { Runs = [.. status.Runs.Select(old => old.Number == run.Number ? run : old)] };

    /// <summary>The runs that had tasks and those that had none each get the length of the history. An open run does not count.</summary>
    private static ScheduleStatus Trim(ScheduleStatus status, ServiceSpec spec)
    {
        var length = Math.Max(1, ScheduleOptions.Effective(spec)?.History ?? JobSchedule.DefaultHistory);
        if (status.Runs.Count <= length)
            return status;
        var dropped = status.Runs.Where(run => run.HasEnded).GroupBy(run => run.StartedAt is null)
            .SelectMany(kind => kind.SkipLast(length)).Select(run => run.Number).ToHashSet();
        return status with { Runs = [.. status.Runs.Where(run => !dropped.Contains(run.Number))] };
    }

    /// <summary>A run is no change of the service: its version and the time of its last update stay.</summary>
    private static void Store(Draft draft, Service service, ScheduleStatus status) =>
        draft.Put(StoredKinds.Services, service with { ScheduleStatus = Trim(status, service.Spec) });
}
