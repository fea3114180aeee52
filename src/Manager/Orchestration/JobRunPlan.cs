using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Ends the present run of a job that has a <see cref="ScheduleStatus"/>, and starts the queued one.</summary>
internal static class JobRunPlan
{
    private const int MaxReasonLength = 300;

    /// <param name="schedule">Null: the job runs only on request.</param>
    internal static Decision Plan(ServiceContext context, JobProgress progress, JobSchedule? schedule)
    {
        var (service, status) = (context.Service, context.Service.ScheduleStatus!);
        var (running, queued) = (status.Running, status.Queued);
        var timeoutAt = running is null ? null : TimeoutAt(context, running, schedule);
        var deadlineAt = schedule is { Deadline.Ticks: > 0 } ? queued?.ScheduledAt + schedule.Deadline + context.State.ClockLead : null;
        if (running is not null && progress.IsFinished(service) && !context.AwaitsPreviousRun)
            return new([Finish(context, running)]);
        if (timeoutAt <= context.Now)
            return new([End(context, running!, RunState.TimedOut, ExplainTimeout(context))]);
        if (deadlineAt < context.Now)
            return new([End(context, queued!, RunState.Missed, "its deadline passed while it waited for the previous run")]);
        if (running is not null && queued is not null && schedule?.Overlap == RunOverlap.Replace)
            return new([End(context, running, RunState.Replaced, $"run {queued.Number} was due")]);
        if (running is null && queued is not null && progress.StoppingSlots == 0)
            return new([new StartRun(service.Id, queued.Number) { At = context.Now }]);
        return new([], Decision.Earlier(timeoutAt, deadlineAt + TimeSpan.FromTicks(1)));
    }

    /// <summary>A start that is far ahead was written by a broken clock, and must not put the timeout off until then.</summary>
    private static DateTimeOffset? TimeoutAt(ServiceContext context, JobRun run, JobSchedule? schedule) =>
        (schedule?.Timeout ?? context.Service.Spec.Orch?.Timeout) is { Ticks: > 0 } timeout && run.StartedAt is { } started
            ? context.State.CountedFrom(started - context.Now > LeaderClock.MaxLead ? default : started) + timeout
            : null;

    /// <summary>A run has succeeded if the last task of each slot has completed.</summary>
    private static EndRun Finish(ServiceContext context, JobRun run)
    {
        var tasks = NewestTasks(context).ToList();
        if (tasks.Count == 0)
            return End(context, run, RunState.Failed, "no node could run it");
        var failed = tasks.FindAll(task => task.Status.State != TaskState.Complete);
        var endedAt = tasks.Max(task => task.UpdatedAt);
        if (failed is not [var first, ..])
            return new(context.Service.Id, run.Number, RunState.Succeeded, endedAt) { At = context.Now, ExitCode = 0 };
        var node = context.NodeOf(first)?.Description?.Hostname ?? first.NodeId.Value;
        var reason = RestartRule.EndedByItself(first) ? first.Status.Err ?? first.Status.Message ?? "its task failed"
            : context.IsLost(first) ? $"its node {node} is down"
            : $"its task had to leave the node {node}";
        var share = tasks.Count > 1 ? $"{failed.Count} of {tasks.Count} tasks failed, the first on {node}: " : "";
        return End(context, run, RunState.Failed, share + reason) with
        {
            EndedAt = endedAt,
            ExitCode = first.Status is { State: TaskState.Failed, ContainerStatus.ExitCode: not 0 and var code } ? code : null,
        };
    }

    /// <summary>A task that never got a node is deleted when it is stopped, so the run keeps its explanation.</summary>
    private static string ExplainTimeout(ServiceContext context)
    {
        var blocked = NewestTasks(context).FirstOrDefault(task => task is { IsLive: true, Status.Err.Length: > 0 });
        return "it did not end within its timeout" + (blocked is null ? "" : $": {blocked.Status.Err}");
    }

    /// <summary>Reads every slot, once for each run.</summary>
    private static IEnumerable<ServiceTask> NewestTasks(ServiceContext context) => context.Index.Slots.Keys
        .Select(id => new Slot(context, id).Tasks.RemoveAll(task => task.DesiredState == TaskState.Remove))
        .Where(tasks => !tasks.IsEmpty)
        .Select(tasks => tasks.FirstOrDefault(task => task.Status.State == TaskState.Complete) ?? tasks[^1]);

    private static EndRun End(ServiceContext context, JobRun run, RunState state, string reason) =>
        new(context.Service.Id, run.Number, state, context.Now)
        {
            At = context.Now,
            Reason = reason.Length <= MaxReasonLength
                ? reason
                : reason[..(char.IsLowSurrogate(reason[MaxReasonLength]) ? MaxReasonLength - 1 : MaxReasonLength)] + "…",
        };
}
