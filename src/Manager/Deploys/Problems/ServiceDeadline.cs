using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.Problems;

/// <summary>Follows the progress of one service, and fails a change that has made none for too long.</summary>
internal sealed class ServiceDeadline
{
    private ProgressMark? mark;

    /// <summary>The deadline that the last verdict had; null if it had none.</summary>
    internal DateTimeOffset? DueAt { get; private set; }

    /// <summary>The last time at which the service was seen to be on its way.</summary>
    internal DateTimeOffset? SeenAt { get; private set; }

    /// <param name="began">No deadline counts from an earlier time.</param>
    /// <param name="waitsForOthers">Whether the service waits for an operation with a deadline of its own. That is progress too.</param>
    internal ServiceVerdict Apply(ServiceVerdict verdict, JudgedService judged, DateTimeOffset began, Func<bool> waitsForOthers)
    {
        var (state, service, now) = judged;
        var hasRunningJob = service.Spec.Mode.IsJob && (verdict.Progress.Running > 0 || service.ServiceStatus?.PreviousRunTasks > 0);
        if (verdict.State == VerdictState.Running || service.UpdateStatus is { IsPaused: true } || hasRunningJob)
            (mark, SeenAt) = (null, null);
        DueAt = null;
        if (verdict.State != VerdictState.Progressing || hasRunningJob)
            return verdict;
        var stage = string.Join(' ', service.SpecVersion.Index, service.UpdateStatus?.CanarySince, service.UpdateStatus?.IsPromoted);
        (mark, SeenAt) = (ProgressMark.Next(mark, stage, (long)(verdict.Progress.Running + verdict.Progress.Finished), now), now);
        var time = ProgressDeadline.For(service.Spec);
        if (now >= Decision.Later(mark.At, began) + time)
        {
            mark = waitsForOthers() ? mark with { At = now } : mark;
            time += state.Tasks.OfService(service.Id).Any(IsPreparing) ? ProgressDeadline.ForPreparation : TimeSpan.Zero;
        }

        DueAt = Decision.Later(mark.At, began) + time;
        return now < DueAt ? verdict : verdict with { State = VerdictState.Failed, Problem = Describe(state, service, time) };
    }

    private static bool IsPreparing(ServiceTask task) =>
        task is { IsLive: true, Status: { State: TaskState.Preparing, Err: null } or { State: TaskState.Starting, RunsHooks: true } };

    private static ClusterProblem Describe(ClusterState state, Service service, TimeSpan time)
    {
        var task = state.Tasks.OfService(service.Id).Where(task => task.IsLive && !task.IsServing && !task.Status.State.IsTerminal())
            .MaxBy(task => task.Status.Err is not null);
        var ofTask = task is null ? null : task.Status.Err ?? $"task {task.Id} is {task.Status.State.ToWireName()}";
        var problem = ProblemTypes.ServiceStalled.On(
            ProblemSubject.For(service), ("time", GoDuration.Format(time)),
            ("error", service.UpdateStatus?.WaitReason ?? ofTask));
        return problem with { IsConfidential = task is not null && Confidential.IsErrorOf(task) };
    }
}

/// <param name="Service">With its <see cref="Service.ServiceStatus"/>.</param>
internal sealed record JudgedService(ClusterState State, Service Service, DateTimeOffset Now);
