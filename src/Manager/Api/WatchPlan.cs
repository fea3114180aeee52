using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The filters of a <c>GET /orch/watch</c> request; null: objects of this kind are not watched.</summary>
/// <param name="Brief">Tasks come without their specs and networks, which are most of their text.</param>
internal sealed record WatchFilters(ApiFilters? Services, ApiFilters? Tasks, ApiFilters? Nodes, bool Brief = false);

/// <summary>
/// An object as the client sees it, and what it was made from. Objects of the state are immutable: one that did not change is the same
/// object.
/// </summary>
/// <param name="Show">Makes what the client sees, which is only needed of objects that changed.</param>
/// <param name="Beside">
/// What the client sees of it that is stored elsewhere: how many tasks of a service run, when a task is tried again, whether the others
/// reach a manager. The object is also sent again when this changes.
/// </param>
internal readonly record struct WatchedObject(Func<object> Show, object Stored, object? Beside = null)
{
    internal bool IsSame(WatchedObject other) => ReferenceEquals(Stored, other.Stored) && Equals(Beside, other.Beside);
}

/// <summary>The objects of one state that match a client's filters, by id.</summary>
internal sealed record WatchedState(ulong Index, IReadOnlyDictionary<string, WatchedObject> Objects);

/// <summary>Computes the changes to send to a watching client after the state has changed.</summary>
internal static class WatchPlan
{
    private static readonly TaskSpec Nothing = new();

    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal static WatchedState Select(ClusterState state, WatchFilters filters, NodeId self, ManagersView view)
    {
        var objects = new Dictionary<string, WatchedObject>(StringComparer.Ordinal);
        if (filters.Services is not null)
        {
            var tasks = state.Tasks.Scan().ToLookup(t => t.ServiceId);
            foreach (var service in ServiceApi.Filter(state, filters.Services))
            {
                var counts = ServiceApi.Status(state, service, tasks[service.Id]);
                objects[service.Id.Value] = new(() => service with { ServiceStatus = counts }, service, counts);
            }
        }

        if (filters.Tasks is not null)
        {
            var attempts = new NextAttempts(state);
            foreach (var task in TaskApi.Filter(state, filters.Tasks, self))
            {
                var timed = attempts.Annotate(task);
                objects[task.Id.Value] = new(
                    () => Shown(state, timed, filters.Brief), task, ReferenceEquals(timed, task) ? null : timed.Status);
            }
        }

        if (filters.Nodes is not null)
        {
            foreach (var node in NodeApi.Filter(state, filters.Nodes))
            {
                var shown = NodeApi.Shown(node, view);
                objects[node.Id.Value] = new(() => shown, node, shown.ManagerStatus);
            }
        }

        return new(state.Index, objects);
    }

    /// <param name="before">What the client knows; null: nothing yet.</param>
    /// <param name="now">The newest state.</param>
    /// <returns>Null if there is nothing new for a client that already knows something.</returns>
    internal static WatchedChanges? Between(WatchedState? before, WatchedState now)
    {
        var known = before?.Objects ?? new Dictionary<string, WatchedObject>();
        var changed = now.Objects.Where(o => !known.TryGetValue(o.Key, out var old) || !old.IsSame(o.Value)).Select(o => o.Value.Show())
            .ToList();
        var gone = known.Keys.Where(id => !now.Objects.ContainsKey(id)).ToList();
        return before is not null && changed.Count + gone.Count == 0
            ? null
            : new()
            {
                Index = now.Index,
                Services = [.. changed.OfType<Service>()],
                Tasks = [.. changed.OfType<ServiceTask>()],
                Nodes = [.. changed.OfType<Node>()],
                Gone = gone,
            };
    }

    private static ServiceTask Shown(ClusterState state, ServiceTask task, bool brief) =>
        TaskApi.Shown(state, brief ? task with { Spec = Nothing, NetworksAttachments = [] } : task);
}
