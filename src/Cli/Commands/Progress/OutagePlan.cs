using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Says how much of a service works after a failed change, and names the command that goes back.</summary>
internal static class OutagePlan
{
    /// <param name="tasks">All tasks of the service, also those of earlier specs.</param>
    internal static string Describe(Service service, IReadOnlyList<ServiceTask> tasks)
    {
        var (name, desired) = (service.Spec.Name, ProgressPlan.DesiredFor(service, unplaced: 0));
        if (service.Spec.Mode.IsJob)
            return service.ScheduleStatus is { Problem: not null } ? $"{name} is not running." : $"{name} has not completed.";
        // In an update that starts first, a slot can have two tasks that serve.
        var serving = (ulong)tasks.Where(Serves).DistinctBy(t => t.Slot > 0 ? (t.Slot, default) : (0, t.NodeId)).Count();
        return serving == 0 ? $"{name} is DOWN (0/{desired})."
            : serving < desired ? $"{name} is serving with only {serving} of {desired} replicas."
            : service.UpdateStatus?.State == UpdateState.RollbackCompleted
                ? $"{name} is serving its previous version ({serving}/{desired})."
            : $"{name} is still serving ({serving}/{desired}).";
    }

    /// <param name="stack">Set if the deploy has also updated other services of this stack, which must not be left behind.</param>
    internal static string Remedy(Service service, string? stack)
    {
        var name = ShellQuoting.Quote(service.Spec.Name);
        // After a rollback the previous spec is the one that failed.
        if (service.UpdateStatus?.State is UpdateState.RollbackStarted or UpdateState.RollbackPaused or UpdateState.RollbackCompleted)
            return $"See: orch service ps {name}";
        return service.PreviousSpec is null ? $"There is no earlier version to roll back to. To remove the service: orch service rm {name}"
            : stack is null ? $"To roll back: orch service rollback {name}"
            : $"To roll back all services: orch stack rollback {ShellQuoting.Quote(stack)}";
    }

    /// <summary>The update has reached every replica, and the previous spec needs as many nodes: the change is not the cause.</summary>
    internal static bool LacksOnlyNodes(Service service) =>
        service is { UpdateStatus: null or { State: UpdateState.Completed }, PreviousSpec: { } previous }
        && service.ServiceStatus?.Verdict?.Problem?.Type == ProblemTypes.TaskReplicaLimit
        && previous.Mode.Replicated?.Replicas >= service.Spec.Mode.Replicated?.Replicas
        && ModelJson.Digest(previous.TaskTemplate.Placement ?? new()) == ModelJson.Digest(service.Spec.TaskTemplate.Placement ?? new());

    /// <summary>A task that listens on a wrong port or is not ready; else the newest one that failed during the wait.</summary>
    internal static ServiceTask? FindCulprit(IReadOnlyList<ServiceTask> tasks, IReadOnlySet<TaskId> endedBefore) =>
        tasks.FirstOrDefault(t => t.Status is { PortMismatch.IsWrongPort: true } or { NotReady: true })
        ?? tasks.FirstOrDefault(t => t.Status.Cause == ProblemTypes.TaskNeverListens.Code && !endedBefore.Contains(t.Id))
        ?? tasks.Where(t => ProgressLine.Ended(t) && !endedBefore.Contains(t.Id))
            .MaxBy(t => (t.Status.State != TaskState.Complete, t.Version.Index));

    private static bool Serves(ServiceTask task) => task is
    {
        DesiredState: TaskState.Running, Status: { State: TaskState.Running, Err: null or "", PortMismatch: not { IsTotal: true } },
    };
}
