using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the problems that visitors notice although no task reports an error.</summary>
internal static class OutageProblems
{
    /// <summary>The time that a start may take, beside the start period of the task's checks.</summary>
    private static readonly TimeSpan StartTime = LongWaits.FromSeconds(60);

    /// <param name="service">With its <see cref="Service.ServiceStatus"/>.</param>
    internal static bool HasNoServingTask(Service service) =>
        service is { Spec.Mode.IsJob: false, ServiceStatus: { RunningTasks: 0, DesiredTasks: > 0 } }
        && !Completion.HasPeriod(service);

    /// <summary>A service that has never served is not down. Its first start has the deadline of its deploy.</summary>
    internal static ClusterProblem? FindLateStart(ClusterState state, Service service, DateTimeOffset now)
    {
        if (!HasNoServingTask(service) || service.Migration is not null)
            return null;
        var tasks = state.Tasks.OfService(service.Id).Take(ServiceProblemPlan.MaxSlots * 4).ToList();
        var next = tasks.Where(task => task.DesiredState == TaskState.Running && task.Status.State < TaskState.Running)
            .MaxBy(task => task.Status.State);
        var lastServed = tasks.Where(task => task.RunningSince is not null).Max(task => (DateTimeOffset?)task.UpdatedAt);
        if (next is null || (lastServed is null && service.PreviousSpec is null))
            return null;
        var since = Decision.Later(lastServed ?? default, next.CreatedAt);
        var container = next.Spec.ContainerSpec;
        var startPeriod = (container?.Healthcheck?.StartPeriod ?? TimeSpan.Zero)
            + (container?.Orch?.Readiness?.StartPeriod ?? TimeSpan.Zero);
        if (now - since - StartTime < startPeriod)
            return null;
        var problem = ProblemTypes.TaskNotStarted.On(ProblemSubject.For(service), ("error", DescribeWait(next)), ("down", true));
        return problem with { Severity = ProblemSeverity.Critical, Since = since, Tasks = [next.Id] };
    }

    internal static ClusterProblem? FindFailingRequests(ClusterState state, Service service)
    {
        if (service.FailingRequests is not { } failure)
            return null;
        var (hasErrors, idle) = (failure.Percent > 0, ServiceDependencies.FindIdle(state, service));
        var isAtZero = idle?.Spec.Mode.Replicated?.Replicas == 0;
        var problem = ProblemTypes.RequestsFailing.On(
            ProblemSubject.For(service), ("percent", hasErrors ? failure.Percent : null), ("error", failure.Reason),
            ("both", hasErrors && failure.Reason is not null), ("program", failure.Reason is null),
            ("idle", idle?.Spec.Name), ("zero", isAtZero), ("ended", idle is not null && !isAtZero));
        return problem with { Since = failure.Since, Severity = failure.AffectsMost ? ProblemSeverity.Critical : ProblemSeverity.Warning };
    }

    private static string DescribeWait(ServiceTask task) => task.Status switch
    {
        { RunsHooks: true } => "the post_start hook of its new task has not finished",
        { State: TaskState.Starting } => "its new task has started, and has not become healthy or ready",
        { State: TaskState.Preparing } => "its new task is still being prepared, for example by pulling its image",
        _ => $"its new task is still {task.Status.State.ToWireName()}",
    };
}
