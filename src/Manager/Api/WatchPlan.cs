using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Api;

/// <summary>The filters of a <c>GET /orch/watch</c> request; null: objects of this kind are not watched.</summary>
/// <param name="Brief">Tasks come without their specs and networks, which are most of their text.</param>
internal sealed record WatchFilters(ApiFilters? Services, ApiFilters? Tasks, ApiFilters? Nodes, bool Brief = false)
{
    /// <summary>Only nodes that have a condition or restrict published ports match.</summary>
    internal bool NeedsConditions { get; init; }

    internal bool WithProblems { get; init; }

    /// <summary>The stack whose deploys are watched.</summary>
    internal string? DeploysOf { get; init; }

    /// <summary>Set if the services come with their verdicts.</summary>
    internal ChangeScope? Change { get; init; }
}

/// <summary>A state as a watching client sees it. Nothing is kept for each object: what the client knows follows from the state.</summary>
internal sealed class WatchedState(ClusterState state, WatchFilters filters, NodeId self, ManagersView view)
{
    private readonly NextAttempts attempts = new(state);
    private ServiceStatuses? statuses;

    internal ClusterState State => state;
    internal WatchFilters Filters => filters;
    internal TaskFilter? Tasks { get; } = filters.Tasks is null ? null : new(state, filters.Tasks, self);

    /// <summary>Those of all services that match, if the client waits for a change; else empty.</summary>
    internal IReadOnlyDictionary<ServiceId, ServiceVerdict?> Verdicts { get; init; } = new Dictionary<ServiceId, ServiceVerdict?>();

    /// <summary>The service with its counts; null if it does not match.</summary>
    internal (Service Stored, ServiceStatus Status)? Find(ServiceId id) =>
        state.Services.GetValueOrDefault(id) is { } service && ServiceApi.Matches(service, filters.Services!)
            ? (service, (statuses ??= new(state)).For(service) with { Verdict = Verdicts.GetValueOrDefault(id) })
            : null;

    /// <summary>The node with what Raft and gossip know of it; null if it does not match.</summary>
    internal (Node Stored, Node Shown)? Find(NodeId id) =>
        state.Nodes.GetValueOrDefault(id) is { } node && NodeApi.Matches(node, filters.Nodes!)
            && (!filters.NeedsConditions || state.NodeIndex.Notable.ContainsKey(id))
            ? (node, NodeApi.Shown(node, view))
            : null;

    internal ServiceTask Annotate(ServiceTask task) => attempts.Annotate(task);
}

/// <summary>Computes the lines of a watch. After the first one, the cost follows the difference between two states.</summary>
internal static class WatchPlan
{
    private static readonly TaskSpec Nothing = new();

    /// <summary>The first line: everything that matches.</summary>
    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal static WatchedChanges First(WatchedState now)
    {
        var (state, filters) = (now.State, now.Filters);
        var nodes = filters.NeedsConditions ? state.NodeIndex.Notable : state.Nodes;
        return new()
        {
            Index = state.Index,
            Services = filters.Services is null
                ? []
                : [.. ServiceApi.Filter(state, filters.Services).Select(s => Shown(now.Find(s.Id)!.Value))],
            Tasks = Shown(now, [.. now.Tasks?.Tasks() ?? []]),
            Nodes = filters.Nodes is null ? [] : [.. NodeApi.Filter(nodes.Values, filters.Nodes).Select(n => now.Find(n.Id)!.Value.Shown)],
        };
    }

    /// <summary>The line for a client that knows <paramref name="before"/>; null if there is nothing new for it.</summary>
    internal static WatchedChanges? Between(WatchedState before, WatchedState now)
    {
        List<string> gone = [];
        var services = now.Filters.Services is null ? [] : Services(before, now, gone);
        var tasks = now.Filters.Tasks is null ? [] : Tasks(before, now, gone);
        var nodes = now.Filters.Nodes is null ? [] : Nodes(before, now, gone);
        return services.Count + tasks.Count + nodes.Count + gone.Count == 0
            ? null
            : new() { Index = now.State.Index, Services = services, Tasks = Shown(now, tasks), Nodes = nodes, Gone = gone };
    }

    private static List<Service> Services(WatchedState before, WatchedState now, List<string> gone)
    {
        // Tasks on a node that is down do not count.
        var recounted = now.State.NodeIndex.Down.ChangesSince(before.State.NodeIndex.Down).Where(c => c.Before is null || c.After is null)
            .SelectMany(c => now.State.Tasks.OnNode(c.Key)).Select(t => t.ServiceId);
        List<Service> changed = [];
        foreach (var id in ChangedServices(before.State, now.State).Union(recounted).Union(now.Verdicts.Keys))
        {
            var old = before.Find(id);
            if (now.Find(id) is not { } found)
                gone.AddRange(old is null ? [] : [id.Value]);
            else if (!ReferenceEquals(old?.Stored, found.Stored) || old?.Status != found.Status)
                changed.Add(Shown(found));
        }

        return changed;
    }

    private static List<Node> Nodes(WatchedState before, WatchedState now, List<string> gone)
    {
        List<Node> changed = [];
        foreach (var id in now.State.Nodes.ChangesSince(before.State.Nodes).Select(c => c.Key).Union(now.State.NodeIndex.Managers.Keys))
        {
            var old = before.Find(id);
            if (now.Find(id) is not { } found)
                gone.AddRange(old is null ? [] : [id.Value]);
            else if (!ReferenceEquals(old?.Stored, found.Stored) || old?.Shown.ManagerStatus != found.Shown.ManagerStatus)
                changed.Add(found.Shown);
        }

        return changed;
    }

    /// <summary>Whole slots are compared, because a task's next attempt depends on the other tasks of its slot.</summary>
    private static List<ServiceTask> Tasks(WatchedState before, WatchedState now, List<string> gone)
    {
        var (oldFilter, filter) = (before.Tasks!, now.Tasks!);

        // A name in a filter can come to mean another service or node.
        var isSameFilter = filter.Services.SetEquals(oldFilter.Services) && filter.Nodes.SetEquals(oldFilter.Nodes);
        var services = ChangedServices(before.State, now.State).Union(isSameFilter ? [] : now.State.Tasks.ByService.Keys);
        List<ServiceTask> changed = [];
        foreach (var service in services.Where(id => oldFilter.MayMatch(id) || filter.MayMatch(id)))
        {
            var (old, slots) = (before.State.Tasks.IndexFor(service).Slots, now.State.Tasks.IndexFor(service).Slots);
            var isSameService =
                IsSameForTasks(before.State.Services.GetValueOrDefault(service), now.State.Services.GetValueOrDefault(service));
            foreach (var slot in isSameFilter && isSameService ? slots.ChangesSince(old).Select(c => c.Key) : slots.Keys.Union(old.Keys))
            {
                var known = before.State.Tasks.InSlot(service, slot).Where(oldFilter.Matches).ToDictionary(t => t.Id);
                changed.AddRange(now.State.Tasks.InSlot(service, slot).Where(filter.Matches).Where(task =>
                    !known.Remove(task.Id, out var sent) || !ReferenceEquals(sent, task)
                    || before.Annotate(sent).Status != now.Annotate(task).Status));
                gone.AddRange(known.Keys.Select(id => id.Value));
            }
        }

        return changed;
    }

    /// <summary>The services that have changed, or whose tasks have.</summary>
    private static IEnumerable<ServiceId> ChangedServices(ClusterState before, ClusterState now) =>
        now.Services.ChangesSince(before.Services).Select(c => c.Key)
            .Union(now.Tasks.ByService.ChangesSince(before.Tasks.ByService).Select(c => c.Key));

    /// <summary>Compares the members of a service that filters and next attempts read.</summary>
    private static bool IsSameForTasks(Service? a, Service? b) =>
        ReferenceEquals(a?.Spec, b?.Spec) && a?.PendingDelete == b?.PendingDelete && a?.JobStatus == b?.JobStatus
        && a?.ScheduleStatus?.Running == b?.ScheduleStatus?.Running;

    private static Service Shown((Service Stored, ServiceStatus Status) service) => service.Stored with { ServiceStatus = service.Status };

    private static ProjectedList<ServiceTask, ServiceTask> Shown(WatchedState now, List<ServiceTask> tasks) => new(tasks, task =>
        TaskApi.Shown(now.State, now.Filters.Brief ? Brief(now.Annotate(task)) : now.Annotate(task)));

    /// <summary>The spec tells whether the error is confidential.</summary>
    private static ServiceTask Brief(ServiceTask task) =>
        task with { Spec = Confidential.IsErrorOf(task) ? task.Spec : Nothing, NetworksAttachments = [] };
}
