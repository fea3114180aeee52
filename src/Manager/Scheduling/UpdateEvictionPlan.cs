using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Evicts old tasks so that the new tasks of an update fit. A task that is to start beside its predecessor may not fit there, for example
/// because both need the same port of the host: then the old task stops first, and the update's status says why. An update may also stall
/// because the new version needs more resources than one old task frees: then another old task is evicted. No old task stops for a new one
/// that would not fit even then.
/// </summary>
internal static class UpdateEvictionPlan
{
    /// <param name="waiting">Live pending tasks, in any order.</param>
    /// <param name="findStalled">
    /// Returns those of the services whose update cannot go on until a new task gets a node. It is called only if a task waits.
    /// </param>
    internal static Decision Plan(
        ClusterState state, IReadOnlyList<ServiceTask> waiting, DateTimeOffset now, IdSource ids,
        Func<IEnumerable<Service>, IReadOnlySet<ServiceId>> findStalled)
    {
        var blocked = waiting.Where(
            t => t is { Status.Err: not null, Replaces: null }
            && state.Services.GetValueOrDefault(t.ServiceId) is { PendingDelete: false, UpdateStatus.IsInProgress: true })
            .ToList();
        if (blocked.Count == 0)
            return Decision.Nothing;

        // The resources of tasks that are already stopping become free without this plan.
        var candidates = CandidateSet.WithoutStopping(state);
        var stalled = findStalled(blocked.Select(t => t.ServiceId).Distinct().Select(id => state.Services[id]));
        var change = new List<DesiredChange>();
        var create = new List<NewTask>();
        var explain = new Dictionary<ServiceId, SetUpdateStatus>();
        foreach (var task in blocked.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id))
        {
            var service = state.Services[task.ServiceId];
            var allowed = candidates.Allowed(task, VolumeAffinity.Find(state, task, now));
            if (allowed.Any(c => c.Passes(task))
                || Leaving(state.Tasks.OfService(service.Id).Where(t => t.IsLive), task, stalled)
                    .FirstOrDefault(old => FitsAfterEviction(allowed, old, task)) is not { } old)
                continue;
            change.Add(new(old.Id, TaskState.Shutdown));
            create.Add(new(ids.NextTask(), service.Id, service.SpecVersion.Index, old.Slot,
                service.Spec.Mode.IsGlobal ? old.NodeId : default, TaskState.Ready));
            if (SlotKey(old) != SlotKey(task))
                continue;
            change.Add(new(task.Id, TaskState.Shutdown)); // the next task waits for the end of the old task
            explain.TryAdd(service.Id, Explain(service, task.Status.Err, now));
        }

        return create.Count == 0
            ? Decision.Nothing
            : new([new SetDesiredStates(change) { At = now }, new CreateTasks(create) { At = now }, .. explain.Values]);
    }

    /// <summary>The old tasks that may be evicted: that of the same slot, and all if the update cannot go on otherwise.</summary>
    private static IEnumerable<ServiceTask> Leaving(
        IEnumerable<ServiceTask> tasks, ServiceTask task, IReadOnlySet<ServiceId> stalled) => tasks
        .Where(old => old.Status.State is >= TaskState.Assigned and <= TaskState.Running && (SlotKey(old) == SlotKey(task)
            ? old.CreatedAt < task.CreatedAt
            : !ReferenceEquals(old.Spec, task.Spec) && stalled.Contains(task.ServiceId)))
        .OrderByDescending(old => SlotKey(old) == SlotKey(task)).ThenBy(old => old.Slot).ThenBy(old => old.Id);

    private static bool FitsAfterEviction(IReadOnlyList<Candidate> allowed, ServiceTask old, ServiceTask task)
    {
        if (allowed.FirstOrDefault(c => c.Node.Id == old.NodeId) is not { } home)
            return false;
        home.Remove(old);
        var fits = home.Passes(task);
        home.Add(fits ? task : old);
        return fits;
    }

    private static SetUpdateStatus Explain(Service service, string? reason, DateTimeOffset now)
    {
        var status = service.UpdateStatus!;
        var progress = status.State == UpdateState.Updating ? "update in progress" : "rollback in progress";
        var message = $"{progress}: an old task stops before the new one starts, because there is no room for both: {reason}";
        return new(service.Id, service.SpecVersion.Index, status with { Message = message }) { At = now };
    }

    private static (ServiceId, int, NodeId) SlotKey(ServiceTask task) =>
        (task.ServiceId, task.Slot, task.Slot == 0 ? task.NodeId : default);
}
