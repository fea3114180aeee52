using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// Finds the problems of services, and their verdicts. A change of the state makes a service a suspect, and it stops being one when it is
/// in order, so healthy services cost nothing.
/// </summary>
internal sealed class ServiceProblems
{
    private readonly Dictionary<ServiceId, SuspectService> suspects = [];
    private ClusterState seen = ClusterState.Empty;

    /// <param name="unknown">Gets the keys of the problems that are not found, and have not been seen to end.</param>
    internal List<ClusterProblem> List(ClusterState state, DateTimeOffset now, ISet<string> unknown)
    {
        Follow(state);
        var blocked = PortProblems.AreEverywhere(state) ? state.Services.Values.Where(s => PortProblems.Block(state, s)) : [];
        var recorded = AlertKeys.Subjects(state, ProblemSubject.Service).Select(id => new ServiceId(id));
        foreach (var id in recorded.Concat(blocked.Select(service => service.Id)))
            Suspect(id);
        var (problems, statuses) = (new List<ClusterProblem>(), new ServiceStatuses(state));
        foreach (var (id, suspect) in suspects)
        {
            var before = problems.Count;
            var service = state.Services.GetValueOrDefault(id) is { PendingDelete: false } stored ? stored : null;
            if (service is not null)
                problems.AddRange(suspect.List(state, service with { ServiceStatus = statuses.For(service) }, now, unknown));
            if (service is null || (problems.Count == before && suspect.HasNothingToRemember(now)))
                suspects.Remove(id);
        }

        return problems;
    }

    /// <param name="scope">Null for the service's last change.</param>
    internal ServiceVerdict Judge(ClusterState state, Service service, ChangeScope? scope, DateTimeOffset now)
    {
        Follow(state);
        var suspect = PortProblems.Block(state, service) ? Suspect(service.Id) : suspects.GetValueOrDefault(service.Id);
        var progress = new ProgressCounts(state, service);
        var slots = suspect?.FindFailures(state, service, now).FindAll(slot => progress.IsUpToDate(slot.Newest)) ?? [];
        return VerdictPlan.Judge(
            service, new(progress.Count(), slots, suspect?.FindBlockedPorts(state, service, now)),
            scope ?? new() { IsRollback = !SuspectService.WasRolledBackByFailure(state, service) }, now);
    }

    private void Follow(ClusterState state)
    {
        if (ReferenceEquals(state, seen))
            return;
        var lost = state.NodeIndex.Down.ChangesSince(seen.NodeIndex.Down).Where(change => change.Before is null)
            .SelectMany(change => state.Tasks.OnNode(change.Key));
        foreach (var task in state.Tasks.ChangesSince(seen.Tasks).Select(change => change.After).OfType<ServiceTask>().Concat(lost))
        {
            if (state.Services.TryGetValue(task.ServiceId, out var service)
                && TaskFaults.IsSuspect(task, service.Spec, state.NodeIndex.Down))
                Suspect(task.ServiceId).Slots.Add(SlotId.For(task));
            else if (task.Spec.ContainerSpec is { Mounts.Count: > 0 })
                Suspect(task.ServiceId); // its data may be on another node
        }

        // A paused update changes which task of a slot counts.
        foreach (var change in state.Services.ChangesSince(seen.Services))
        {
            var slots = Suspect(change.Key).Slots;
            if (change.Before?.UpdateStatus?.IsPaused != change.After?.UpdateStatus?.IsPaused)
                slots.UnionWith(state.Tasks.IndexFor(change.Key).SlotsWithErrors.Keys);
        }

        seen = state;
    }

    private SuspectService Suspect(ServiceId id) => suspects.TryGetValue(id, out var known) ? known : suspects[id] = new();
}
