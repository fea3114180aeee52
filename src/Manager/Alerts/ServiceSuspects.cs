using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;

namespace Orchestrator.Manager.Alerts;

/// <summary>
/// The services and slots that may have a problem. A change of the state adds them, and an evaluation without a symptom removes them, so
/// healthy services cost nothing.
/// </summary>
internal sealed class ServiceSuspects
{
    private readonly Dictionary<ServiceId, HashSet<SlotId>> suspects = [];
    private ClusterState seen = ClusterState.Empty;

    internal List<Symptom> Evaluate(ClusterState state, DateTimeOffset now)
    {
        Follow(state);
        var (symptoms, counts) = (new List<Symptom>(), new ServiceStatuses(state));
        foreach (var (id, slots) in suspects)
        {
            var before = symptoms.Count;
            if (state.Services.GetValueOrDefault(id) is { PendingDelete: false } service)
                symptoms.AddRange(ServiceSymptoms.List(state, service, counts.For(service), FindFailures(state, service, slots, now), now));
            else
                slots.Clear();
            if (symptoms.Count == before && slots.Count == 0)
                suspects.Remove(id);
        }

        return symptoms;
    }

    /// <summary>Removes the slots that are in order. One whose task has had an error for too short a time stays.</summary>
    private static List<SlotFailure> FindFailures(ClusterState state, Service service, HashSet<SlotId> slots, DateTimeOffset now)
    {
        var (failures, attempts) = (new List<SlotFailure>(), new NextAttempts(state));
        foreach (var slot in slots)
        {
            var tasks = state.Tasks.InSlot(service.Id, slot).Where(task => task.JobIteration == service.JobStatus?.JobIteration)
                .Select(attempts.Annotate).ToList();
            if (tasks.Count > 0 && SlotFailurePlan.Find(tasks, service, state.NodeIndex.Down, now) is { } failure)
                failures.Add(failure);
            else if (!tasks.Exists(task => task.Status is { State: < TaskState.Running, Err.Length: > 0 }))
                slots.Remove(slot);
            if (failures.Count == ServiceSymptoms.MaxSlots)
                break;
        }

        return failures;
    }

    private void Follow(ClusterState state)
    {
        var lost = state.NodeIndex.Down.ChangesSince(seen.NodeIndex.Down).Where(change => change.Before is null)
            .SelectMany(change => state.Tasks.OnNode(change.Key));
        foreach (var task in state.Tasks.ChangesSince(seen.Tasks).Select(change => change.After).OfType<ServiceTask>().Concat(lost))
        {
            if (state.Services.TryGetValue(task.ServiceId, out var service)
                && TaskFaults.IsSuspect(task, service.Spec, state.NodeIndex.Down))
                Add(task.ServiceId).Add(SlotId.For(task));
        }

        // A paused update changes which task of a slot counts.
        foreach (var change in state.Services.ChangesSince(seen.Services))
            Add(change.Key).UnionWith(state.Tasks.IndexFor(change.Key).SlotsWithErrors.Keys);
        foreach (var id in AlertKeys.Subjects(state, AlertKeys.OfService))
            Add(new(id));
        seen = state;
    }

    private HashSet<SlotId> Add(ServiceId service) => suspects.TryGetValue(service, out var slots) ? slots : suspects[service] = [];
}
