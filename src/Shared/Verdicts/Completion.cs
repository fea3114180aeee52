using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Verdicts;

/// <summary>Decides what an exit with 0 means: the end of the work, the end of one of its periodic runs, or else a failure.</summary>
public static class Completion
{
    /// <summary>Swarm's default delay of a restart.</summary>
    public static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(5);

    /// <summary>A job's tasks are meant to end, and so are those of a service that is not always restarted.</summary>
    public static bool MayEnd(ServiceSpec spec) => spec.Mode.IsJob || MayEnd(spec.TaskTemplate);

    /// <summary>The task was meant to end, and has succeeded.</summary>
    public static bool IsDone(ServiceTask task) =>
        task.Status is { State: TaskState.Complete, IsRecycled: false } && (task.JobIteration is not null || MayEnd(task.Spec));

    /// <summary>The task has succeeded, and its service repeats it on purpose.</summary>
    public static bool IsPeriodicRun(Service service, ServiceTask task) =>
        task.Status.State == TaskState.Complete && (HasPeriod(service) || IsLoopRun(service, task));

    /// <summary>A service without ports asks for a period by a restart delay above the default.</summary>
    public static bool HasPeriod(Service service) =>
        service.Spec.TaskTemplate.RestartPolicy?.Delay > DefaultDelay && !service.Spec.Mode.IsJob && service.Endpoint.Ports.Count == 0;

    /// <summary>Under Compose, <c>restart: always</c> is the usual way to repeat a program that is no server.</summary>
    public static bool IsLoopRun(Service service, ServiceTask task) =>
        task.Status is { State: TaskState.Complete, Listens.Count: 0 } && MayLoop(service.Spec);

    /// <summary>The part of <see cref="IsLoopRun"/> that the spec decides.</summary>
    public static bool MayLoop(ServiceSpec spec) =>
        spec is { Mode.IsJob: false, TaskTemplate.RestartPolicy.Condition: RestartCondition.Any }
        && Dialect.Of(spec.Labels).HasComposeLifecycle && !DescribesServer(spec);

    /// <summary>The spec has a port, a route or a check, which only a program that keeps running needs.</summary>
    public static bool DescribesServer(ServiceSpec spec) =>
        spec.EndpointSpec is { Ports.Count: > 0 } || HasCheck(spec.TaskTemplate) || RouteLabels.Effective(spec, null).Routes.Count > 0;

    /// <summary>A health check of the image does not count, because only nodes know it.</summary>
    public static bool HasCheck(TaskSpec template) =>
        template.ContainerSpec is { Healthcheck: { Test: not ["NONE", ..] } } or { Orch.Readiness: not null };

    private static bool MayEnd(TaskSpec template) => template.RestartPolicy is { Condition: not RestartCondition.Any };
}
