using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Scale.Agents;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Scale.Day;

/// <summary>The cluster as one manager's API shows it, with the checks of a cluster that has come to rest.</summary>
internal sealed record ClusterView(IReadOnlyList<Node> Nodes, IReadOnlyList<Service> Services, IReadOnlyList<ServiceTask> Tasks)
{
    internal static async Task<ClusterView> ReadAsync(EngineDriver manager, CancellationToken stop) => new(
        await manager.GetAsync<IReadOnlyList<Node>>("nodes", stop), await manager.GetAsync<IReadOnlyList<Service>>("services", stop),
        await manager.GetAsync<IReadOnlyList<ServiceTask>>("tasks", stop));

    /// <summary>Every service has exactly its replicas on its newest spec, and no other service or task is left.</summary>
    internal IEnumerable<string> CompareWith(IReadOnlyList<WantedService> wanted)
    {
        var workers = Nodes.Where(n => n.ManagerStatus is null).ToList();
        foreach (var node in workers.Where(n => n.Status.State != NodeState.Ready))
            yield return $"node {node.Id} is {node.Status.State}";
        var names = wanted.Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
        var listed = Services.Select(s => s.Spec.Name).Concat(Tasks.Select(t => t.ServiceName));
        foreach (var name in listed.Except(names, StringComparer.Ordinal))
            yield return $"service {name} was removed, and is still listed or has tasks";
        foreach (var service in Services.Where(s => s.UpdateStatus is { IsCompleted: false }))
            yield return $"the update of service {service.Spec.Name} is {service.UpdateStatus!.State}";
        var live = Tasks.Where(t => !t.Status.State.IsTerminal()).ToLookup(t => t.ServiceName, StringComparer.Ordinal);
        foreach (var service in wanted)
        {
            var (tasks, replicas) = (live[service.Name].ToList(), service.Replicas ?? workers.Count);
            var slots = tasks.Where(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running })
                .Where(t => t.Spec.ForceUpdate == service.Revision).DistinctBy(t => (t.Slot, t.Slot == 0 ? t.NodeId : default)).Count();
            if (slots != replicas || tasks.Count != replicas)
                yield return $"service {service.Name} wants {replicas} replicas, has {tasks.Count} tasks, and {slots} slots run its spec";
        }
    }

    /// <summary>The agents run exactly the tasks that the managers list for them.</summary>
    internal IEnumerable<string> CompareWith(Fleet fleet) => Differences(
        "the managers", Tasks.Where(t => !t.Status.State.IsTerminal()).Select(t => $"task {t.Id} as {t.Status.State} on {t.NodeId}"),
        "the agents", fleet.Nodes.SelectMany(n => n.Tasks.ListLive().Select(t => $"task {t.Id} as {t.State} on {n.Id}")));

    /// <summary>Two managers have the same objects in the same versions and states.</summary>
    internal IEnumerable<string> CompareWith(ClusterView follower) =>
        Differences("the leader", Describe(), "a follower", follower.Describe());

    private IEnumerable<string> Describe() =>
    [
        .. Nodes.Select(n => $"node {n.Id} version {n.Version.Index}, {n.Status.State}, {n.Spec.Availability}"),
        .. Services.Select(s => $"service {s.Id} version {s.Version.Index}, {s.UpdateStatus?.State}"),
        .. Tasks.Select(t => $"task {t.Id} version {t.Version.Index} on {t.NodeId}, {t.Status.State}, desired {t.DesiredState}"),
    ];

    private static IEnumerable<string> Differences(string name, IEnumerable<string> items, string otherName, IEnumerable<string> others)
    {
        var (first, second) = (items.ToList(), others.ToList());
        return first.Except(second, StringComparer.Ordinal).Select(item => $"{item}: known to {name}, not to {otherName}")
            .Concat(second.Except(first, StringComparer.Ordinal).Select(item => $"{item}: known to {otherName}, not to {name}"));
    }
}
