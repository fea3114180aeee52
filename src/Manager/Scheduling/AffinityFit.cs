using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Scheduling;

/// <summary>The scheduler's filter for <see cref="AffinityRules"/>. It counts the tasks that the current plan has placed.</summary>
internal static class AffinityFit
{
    internal static IEnumerable<NodeTest> Tests(ServiceTask task, CandidateSet set) =>
        AffinityRules.AreUsed(set.State) ? List(task, set).Select<Rule, NodeTest>(rule => (node, _) => rule.Holds(node)) : [];

    /// <summary>The rules that at least one of the nodes does not satisfy.</summary>
    internal static string Explain(ServiceTask task, IReadOnlyList<Node> nodes, CandidateSet set) => string.Join(
        ", ", List(task, set).Where(rule => !nodes.All(node => rule.Holds(set.Find(node.Id)!))).Select(rule => rule.Text).Distinct());

    /// <summary>The last node of the task's slot if other services run with this one, so that an update does not move them.</summary>
    internal static NodeId? FindFormerNode(ServiceTask task, CandidateSet set) =>
        AffinityRules.AreUsed(set.State) && set.State.Services.TryGetValue(task.ServiceId, out var service)
        && AffinityRules.ListFollowers(set.State, service).Any()
            ? set.State.Tasks.InSlot(task.ServiceId, new(task.Slot)).LastOrDefault(old => old.NodeId.Value is { Length: > 0 })?.NodeId
            : null;

    private static IEnumerable<Rule> List(ServiceTask task, CandidateSet set)
    {
        var index = set.State.ServiceIndex;
        if (!set.State.Services.TryGetValue(task.ServiceId, out var service))
            yield break;
        foreach (var key in set.IsForStandby ? [] : AffinityRules.ListWith(service, task.Spec))
            yield return With(service, key, set);
        var apart = AffinityRules.ListExcluded(service, task.Spec).Select(key => index.FindPeer(service.Spec, key));
        foreach (var other in apart.OfType<Service>())
            yield return new($"apart from {other.Spec.Name}", node => set.CountsOf(other.Id).On(node) == 0);
        foreach (var other in index.Naming(service.Spec).Where(other => AffinityRules.Excludes(other, other.Spec.TaskTemplate, service)))
            yield return ExcludedBy(other, service, set);
    }

    private static Rule With(Service service, string key, CandidateSet set)
    {
        var name = StackPeers.FullName(service.Spec, key);
        if (set.State.ServiceIndex.FindPeer(service.Spec, key) is not { } other)
            return new($"with {name}, which does not exist", _ => false);
        var counts = set.CountsOf(other.Id);
        return new(counts.IsEmpty ? $"with {name}, which has no task on any node" : $"with {name}", node => counts.On(node) > 0);
    }

    /// <summary>The owner's tasks from before the rule do not count: while its update finds no node, the service still restarts.</summary>
    private static Rule ExcludedBy(Service owner, Service service, CandidateSet set)
    {
        var (tasks, counts) = (set.State.Tasks, set.CountsOf(owner.Id));
        var hasOlder = tasks.IndexFor(owner.Id).Templates.Any(t => t.Tasks.Live > 0 && !AffinityRules.Excludes(owner, t.Template, service));
        var older = (hasOlder ? tasks.OfService(owner.Id) : [])
            .Where(task => task.IsLive && task.OccupiesNode && !AffinityRules.Excludes(owner, task.Spec, service))
            .ToLookup(task => task.NodeId);
        return new($"apart from {owner.Spec.Name}", node => counts.On(node) <= older[node.Node.Id].Count());
    }

    private sealed record Rule(string Text, Func<Candidate, bool> Holds);
}
