using System.Collections.Frozen;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// The meaning of <see cref="ServiceAffinity"/> in a state. A rule binds a task if both its template and its service's present spec have
/// it: a new rule takes effect with the update's tasks, and a removed one at once. Only tasks that are meant to run count on a node.
/// </summary>
internal static class AffinityRules
{
    private static readonly ServiceAffinity None = new();

    /// <summary>False in most clusters, which then pay for nothing else here.</summary>
    internal static bool AreUsed(ClusterState state) => state.ServiceIndex.ByAffinity.Count > 0;

    /// <summary>The service has a rule, or is named by one.</summary>
    internal static bool Concern(ClusterState state, Service service) =>
        AreUsed(state) && (ServiceAffinity.Find(service.Spec.TaskTemplate) is not null || state.ServiceIndex.Naming(service.Spec).Any());

    /// <summary>The keys of the services that the template's tasks run with.</summary>
    internal static IEnumerable<string> ListWith(Service service, TaskSpec template) =>
        Rules(template).With.Intersect(Rules(service.Spec.TaskTemplate).With, StringComparer.Ordinal);

    internal static IEnumerable<string> ListExcluded(Service service, TaskSpec template) =>
        Rules(template).Apart.Intersect(Rules(service.Spec.TaskTemplate).Apart, StringComparer.Ordinal);

    /// <summary>Whether this template of the owner keeps the other service's tasks away.</summary>
    internal static bool Excludes(Service owner, TaskSpec template, Service other) =>
        ListExcluded(owner, template).Any(key => StackPeers.FullName(owner.Spec, key) == other.Spec.Name);

    /// <summary>The services that are apart from this one by the present specs, whichever of the two has the rule.</summary>
    internal static IEnumerable<Service> ListExclusive(ClusterState state, Service service) =>
        Rules(service.Spec.TaskTemplate).Apart.Select(key => state.ServiceIndex.FindPeer(service.Spec, key)).OfType<Service>()
            .Concat(state.ServiceIndex.Naming(service.Spec).Where(other => Excludes(other, other.Spec.TaskTemplate, service)));

    /// <summary>The nodes that could no longer take over a volume of another service if they had a task of this one.</summary>
    internal static IReadOnlySet<NodeId> ListStandbysToAvoid(ClusterState state, ServiceId id) =>
        AreUsed(state) && state.Services.TryGetValue(id, out var service)
            ? ListExclusive(state, service).SelectMany(other => state.VolumeIndex.UsedBy(other.Id))
                .SelectMany(name => state.Volumes[name].Standbys).ToHashSet()
            : FrozenSet<NodeId>.Empty;

    /// <summary>The services that run with this one.</summary>
    internal static IEnumerable<Service> ListFollowers(ClusterState state, Service service) => state.ServiceIndex.Naming(service.Spec)
        .Where(other => Rules(other.Spec.TaskTemplate).With.Any(key => StackPeers.FullName(other.Spec, key) == service.Spec.Name));

    /// <summary>
    /// The node lacks a service that the task runs with, and a node that takes tasks has them all. While those services run nowhere, the
    /// task stays: it could not start elsewhere. So does a task that would not be replaced, or whose job would be interrupted.
    /// </summary>
    internal static bool IsLeftBehind(ClusterState state, ServiceTask task, NodeId node)
    {
        if (Rules(task.Spec).With.Count == 0 || task.Slot == 0 || node.Value is not { Length: > 0 })
            return false;
        if ((task.OccupiesNode && !IsMovable(state, task)) || !state.Services.TryGetValue(task.ServiceId, out var service))
            return false;
        var nodes = ListWith(service, task.Spec).Select(key => state.ServiceIndex.FindPeer(service.Spec, key))
            .Select(peer => (peer is null ? ServiceTasks.Empty : state.Tasks.IndexFor(peer.Id)).LiveByNode).ToList();
        return !HasAll(node) && nodes[0].Keys.Any(other => HasAll(other) && state.Nodes.GetValueOrDefault(other) is { TakesTasks: true });

        bool HasAll(NodeId id) => nodes.TrueForAll(counts => counts.ContainsKey(id));
    }

    /// <summary>
    /// The order in which tasks that wait together are placed, lowest first. A service follows those that it runs with. Of services that
    /// are apart, each places its first replica before any spreads over all nodes.
    /// </summary>
    internal static int Rank(ClusterState state, ServiceTask task)
    {
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || !Concern(state, service))
            return 0;
        var isExclusive = ListExcluded(service, task.Spec).Any()
            || state.ServiceIndex.Naming(service.Spec).Any(other => Excludes(other, other.Spec.TaskTemplate, service));
        var companions = ListCompanions(service.Spec, key => state.ServiceIndex.FindPeer(service.Spec, key)?.Spec).Count;
        return (2 * companions) - (isExclusive && task.Slot == 1 ? 1 : 0);
    }

    /// <summary>The services that this one runs with, directly or through others. In a cycle, it is among them itself.</summary>
    /// <param name="find">The service of the same stack with this key.</param>
    internal static List<ServiceSpec> ListCompanions(ServiceSpec spec, Func<string, ServiceSpec?> find)
    {
        var (found, seen) = (new List<ServiceSpec> { spec }, new HashSet<string>(StringComparer.Ordinal));
        for (var i = 0; i < found.Count; i++)
            found.AddRange(Rules(found[i].TaskTemplate).With.Where(seen.Add).Select(find).OfType<ServiceSpec>());
        return found[1..];
    }

    private static bool IsMovable(ClusterState state, ServiceTask task) => task.JobIteration is null && RestartRule.MayMove(state, task);

    private static ServiceAffinity Rules(TaskSpec template) => ServiceAffinity.Find(template) ?? None;
}
