using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// The counts that <c>GET /services?status=true</c> adds, for the services of one state. They come from the indexes. Only tasks on nodes
/// that are down are read: they count as neither running nor desired, although they may still run.
/// </summary>
internal sealed class ServiceStatuses(ClusterState state)
{
    private ILookup<ServiceId, ServiceTask>? lost;

    /// <summary>The tasks that may be read service by service before it is cheaper to read those of the nodes that are down.</summary>
    private long budget = state.NodeIndex.Down.Keys.Sum(node => (long)state.Tasks.IndexFor(node).Tasks.Count);

    internal ServiceStatus For(Service service)
    {
        var iteration = service.JobStatus?.JobIteration;
        long running = 0, live = 0, complete = 0, slots = 0, doneSlots = 0;
        foreach (var counts in state.Tasks.IndexFor(service.Id).Templates)
        {
            if (counts.JobIteration != iteration?.Index)
                continue;
            (running, live, complete) = (running + counts.Tasks.Running, live + counts.Tasks.Live, complete + counts.Tasks.Complete);
            (slots, doneSlots) = (slots + counts.Slots, doneSlots + counts.DoneSlots);
        }

        foreach (var task in Lost(service.Id).Where(t => t.JobIteration == iteration))
            (running, live) = (running - (task.Status.State == TaskState.Running ? 1 : 0), live - (task.IsLive ? 1 : 0));
        var notReady = NotReady(service);
        var mode = service.Spec.Mode;
        var replicas = ReplicaCount.For(service);
        return new()
        {
            RunningTasks = (ulong)(running - notReady.Count(t => t.Status.State == TaskState.Running)),
            NotReadyTasks = (ulong)notReady.Count(t => t.IsLive),
            DesiredTasks = mode switch
            {
                _ when service.Migration?.Hold is not null => 0,
                { Global: not null } => (ulong)(live - Leaving(service.Id)),
                { GlobalJob: not null } => (ulong)slots,
                { ReplicatedJob: { } job } => service.ScheduleStatus is { Running: null } ? 0 : job.MaxConcurrent ?? 1,
                _ => replicas - Math.Min((ulong)doneSlots, replicas),
            },
            CompletedTasks = (ulong)(mode.IsJob ? complete : doneSlots),
            PreviousRunTasks = (ulong)JobTasks.CountPrevious(state.Tasks, service),
        };
    }

    /// <summary>A task that is not ready has an error, so only slots with errors are read.</summary>
    private List<ServiceTask> NotReady(Service service)
    {
        var index = state.Tasks.IndexFor(service.Id);
        var mayBeStopped = index.SlotsWithErrors.Count > 0 && Dialect.Of(service.Spec.Labels).KeepsContainers;
        return !mayBeStopped && !index.Templates.Any(static t => t.Template.ContainerSpec?.Orch?.Readiness is not null) ? [] :
        [
            .. index.SlotsWithErrors.Keys.SelectMany(slot => state.Tasks.InSlot(service.Id, slot))
                .Where(t => t is { Status.NotReady: true, OccupiesNode: true } && !state.NodeIndex.Down.ContainsKey(t.NodeId)),
        ];
    }

    /// <summary>During an update a node has two live tasks of a global service, and only one of them is desired.</summary>
    private long Leaving(ServiceId service) =>
        state.Tasks.IndexFor(service).LeavingByNode.Where(on => !state.NodeIndex.Down.ContainsKey(on.Key)).Sum(on => (long)on.Value);

    private IEnumerable<ServiceTask> Lost(ServiceId service)
    {
        var down = state.NodeIndex.Down;
        if (lost is null && (budget -= state.Tasks.IndexFor(service).Counts.All) >= 0)
            return state.Tasks.OfService(service).Where(t => down.ContainsKey(t.NodeId));
        return (lost ??= down.Keys.SelectMany(state.Tasks.OnNode).ToLookup(t => t.ServiceId))[service];
    }
}
