using Orchestrator.Shared.Model.Failures;
using Orchestrator.Shared.Model.Scheduling;
using Orchestrator.Shared.Model.Settings;

namespace Orchestrator.Shared.Model.Problems;

/// <summary>The numbers of a service's slots that have reached its present spec.</summary>
/// <param name="Finished">Their tasks have done their work, for good or until their next period.</param>
public sealed record ServiceProgress(ulong Running, ulong Finished, ulong Desired)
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
