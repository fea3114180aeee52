using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Verdicts;

/// <summary>Counts a service's <see cref="ServiceProgress"/> from its tasks.</summary>
public static class ProgressPlan
{
    /// <param name="service">With its <see cref="Service.ServiceStatus"/>.</param>
    /// <param name="slots">The tasks of the present spec and run, by slot.</param>
    public static ServiceProgress Count(Service service, IEnumerable<IReadOnlyList<ServiceTask>> slots)
    {
        var isJob = service.Spec.Mode.IsJob;
        var mayEnd = Completion.MayEnd(service.Spec);
        ulong running = 0, finished = 0, unplaced = 0;
        foreach (var slot in slots)
        {
            // The API shows a job's tasks with the desired state "complete".
            var live = slot.Where(t => !t.Status.State.IsTerminal() && t.DesiredState <= (isJob ? TaskState.Complete : TaskState.Running))
                .ToList();
            var last = slot.Where(t => t.Status.State is TaskState.Complete or TaskState.Failed or TaskState.Rejected)
                .MaxBy(t => t.Version.Index);
            if (live.Exists(t => t is { Status: { State: TaskState.Running, NotReady: false }, DesiredState: >= TaskState.Running }))
                running++;
            else if (last is { Status: { State: TaskState.Complete, IsRecycled: false } }
                && (Completion.IsPeriodicRun(service, last) || (mayEnd && live.Count == 0)))
                finished++;
            else if (live.Exists(t => t.Status is { State: TaskState.Pending, Err.Length: > 0 }))
                unplaced++;
        }

        return new(running, finished, DesiredFor(service, unplaced));
    }

    /// <param name="unplaced">Replicas that autoscaling has added and no node can take are its problem, and not that of a deploy.</param>
    public static ulong DesiredFor(Service service, ulong unplaced) =>
        service.Spec.Mode.IsGlobal ? service.ServiceStatus?.DesiredTasks ?? 0
        : service.Spec.Mode.ReplicatedJob?.TotalCompletions ?? ReplicaCount.For(service)
            - (service.AutoscaleStatus is { Replicas: var now } && AutoscaleOptions.Effective(service.Spec) is { } config
                ? Math.Min(unplaced, now - Math.Min(now, config.Clamp(1)))
                : 0);
}
