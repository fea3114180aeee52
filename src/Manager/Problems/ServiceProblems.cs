using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Problems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// Finds the problems of services, and their verdicts. A change of the state makes a service a suspect, and it stops being one when it is
/// in order, so healthy services cost nothing.
/// </summary>
internal sealed class ServiceProblems(VolumeDeadlines volumes)
{
    private readonly Dictionary<ServiceId, SuspectService> suspects = [];
    private ClusterState seen = ClusterState.Empty;

    /// <param name="unknown">Gets the keys of the problems that are not found, and have not been seen to end.</param>
    internal List<ClusterProblem> List(ClusterState state, DateTimeOffset now, ISet<string> unknown)
    {
        Follow(state);
        var blocked = PortProblems.ListBlocked(state);
        var recorded = AlertKeys.Subjects(state, ProblemSubject.Service).Select(id => new ServiceId(id));
        foreach (var id in recorded.Concat(blocked.Select(service => service.Id)))
            Suspect(id);
        var (problems, statuses) = (new List<ClusterProblem>(), new ServiceStatuses(state));
        var stopped = new List<Service>();
        foreach (var (id, suspect) in suspects.ToList())
        {
            var before = problems.Count;
            var service = state.Services.GetValueOrDefault(id) is { PendingDelete: false } stored ? stored : null;
            if (service is not null)
            {
                var counted = service with { ServiceStatus = statuses.For(service) };
                problems.AddRange(suspect.List(state, counted, now, unknown));
                if (!problems.Skip(before).Any(problem => problem.NeedsPerson)
                    && Judge(state, counted, scope: null, now).Problem is { Code: nameof(ProblemTypes.ServiceStalled) } stalled)
                    problems.Add(stalled);
            }

            if (service is { IsStopped: true })
                stopped.Add(service);
            else if (service is null || (problems.Count == before && suspect.HasNothingToRemember(now)))
                suspects.Remove(id);
        }

        return [.. problems, .. ServiceProblemPlan.ListStoppedStacks(stopped)];
    }

    /// <param name="scope">Null for the service's last change.</param>
    internal ServiceVerdict Judge(ClusterState state, Service service, ChangeScope? scope, DateTimeOffset now)
    {
        Follow(state);
        var suspect = PortProblems.Block(state, service) ? Suspect(service.Id) : suspects.GetValueOrDefault(service.Id);
        var progress = new ProgressCounts(state, service);
        var slots = suspect?.FindFailures(state, service, now).FindAll(slot => progress.IsUpToDate(slot.Newest)) ?? [];
        var mayAwaitPeers = slots.Count > 0 && RestartRule.HasComposeLifecycle(service);
        var peersReadyAt = mayAwaitPeers ? ServiceDependencies.EstimateReadyTime(state, service) : null;
        var findings = new ServiceFindings(progress.Count(), slots, suspect?.FindBlockedPorts(state, service, now))
        {
            PeersReadyAt = peersReadyAt, AwaitsFirstTask = AwaitsFirstTask(state, service),
        };
        var verdict = VerdictPlan.Judge(
            service, findings, scope ?? new() { IsRollback = !SuspectService.WasRolledBackByFailure(state, service) }, now);
        var deadline = (verdict.State == VerdictState.Progressing ? Suspect(service.Id) : suspect)?.Deadline;
        return deadline?.Apply(verdict, new(state, service, now), scope?.Began ?? default, () => WaitsForOthers(state, service, now))
            ?? verdict;
    }

    /// <summary>The time by which the service has to make progress; null if it need not.</summary>
    internal DateTimeOffset? FindDeadline(ClusterState state, ServiceId id, DateTimeOffset now)
    {
        if (state.Services.TryGetValue(id, out var service))
            JudgeLastChange(state, service, now);
        return suspects.GetValueOrDefault(id)?.Deadline.DueAt;
    }

    private static bool AwaitsFirstTask(ClusterState state, Service service) =>
        service.Spec.Mode.IsGlobal && state.Tasks.IndexFor(service.Id).Slots.Count == 0
        && state.Nodes.Values.Any(node => node.TakesTasks && NodeFit.Allows(node, service.Spec.TaskTemplate));

    private ServiceVerdict JudgeLastChange(ClusterState state, Service service, DateTimeOffset now) =>
        Judge(state, service with { ServiceStatus = new ServiceStatuses(state).For(service) }, scope: null, now);

    /// <summary>Apply refuses cycles of dependencies, so the recursion ends.</summary>
    private bool WaitsForOthers(ClusterState state, Service service, DateTimeOffset now) =>
        state.VolumeIndex.UsedBy(service.Id).Any(name => volumes.Observe(state.Volumes[name], now) is { IsStalled: false })
        || (service.Spec.Orch?.DependsOn ?? []).Select(need => state.ServiceIndex.Named(need.Service)).OfType<Service>()
            .Any(other => JudgeLastChange(state, other, now).State == VerdictState.Progressing);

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
            else if (task.Spec.ContainerSpec is { Mounts.Count: > 0 } || !task.IsServing)
                Suspect(task.ServiceId); // its data may be on another node, or it was the service's last task that served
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
