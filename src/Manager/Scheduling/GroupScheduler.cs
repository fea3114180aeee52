using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Chooses nodes for the tasks of one group after another. It filters the nodes once for each group. After that only the chosen node is
/// checked again, because a placement changes no other node. Used for one plan.
/// </summary>
internal sealed class GroupScheduler(ClusterState state)
{
    private readonly CandidateSet candidates = CandidateSet.Build(state);

    /// <summary>By the attributes of the placement preferences.</summary>
    private readonly Dictionary<string, NodeHeap> heaps = new(StringComparer.Ordinal);

    /// <summary>For the current group: the number of nodes that each filter refuses.</summary>
    private readonly int[] refusals = new int[Filter.All.Length];

    /// <summary>For the current group: the argument of <see cref="NodeHeap.RankAll"/>.</summary>
    private int[] Counts => field ??= new int[state.Nodes.Count];

    /// <summary>Places as many of the tasks as fit, in their order, and adds their nodes to <paramref name="placed"/>.</summary>
    /// <returns>The reason why the other tasks have no node; null if there is no other.</returns>
    internal string? Place(PlacementGroup group, ReadOnlySpan<ServiceTask> tasks, List<TaskPlacement> placed)
    {
        Array.Clear(refusals);
        var filter = candidates.FilterFor(tasks[0]);
        var fit = group.FixedNode is { } only ? PlaceOnOne(only, filter, tasks, placed) : PlaceOnAny(filter, tasks, placed);
        return fit ? null : Explain(tasks[0], group.Pin);
    }

    private bool PlaceOnOne(NodeId id, NodeFilter filter, ReadOnlySpan<ServiceTask> tasks, List<TaskPlacement> placed)
    {
        if (candidates.Find(id) is not { } node)
            return false;
        foreach (var task in tasks)
        {
            if (Check(filter, node, candidates.CountsOf(task.ServiceId).On(node)) == NodeHeap.Refused)
                return false;
            node.Add(task);
            placed.Add(new(task.Id, id));
        }

        return true;
    }

    private bool PlaceOnAny(NodeFilter filter, ReadOnlySpan<ServiceTask> tasks, List<TaskPlacement> placed)
    {
        var counts = Counts;
        candidates.CountsOf(tasks[0].ServiceId).CopyTo(counts, candidates);
        foreach (var node in candidates.All)
            counts[node.Number] = Check(filter, node, counts[node.Number]);
        var heap = HeapFor(tasks[0].Spec.Placement?.Preferences ?? []);
        heap.RankAll(counts);
        foreach (var task in tasks)
        {
            if (heap.Best is not { } best)
                return false;
            best.Add(task);
            placed.Add(new(task.Id, best.Node.Id));
            counts[best.Number] = Check(filter, best, counts[best.Number] + 1);
            heap.RankBest(counts);
        }

        return true;
    }

    /// <summary>Returns the count if the node passes. Otherwise it notes the refusal, and returns <see cref="NodeHeap.Refused"/>.</summary>
    private int Check(NodeFilter filter, Candidate node, int tasksOfService)
    {
        if (filter.FindRefusal(node, tasksOfService) is not { } refusal)
            return tasksOfService;
        refusals[refusal]++;
        return NodeHeap.Refused;
    }

    private NodeHeap HeapFor(IReadOnlyList<PlacementPreference> preferences)
    {
        // An unknown attribute, or one that is repeated, makes no further groups.
        var keys = preferences.Select(p => NodeAttributes.Find(p.Spread?.SpreadDescriptor ?? "")).OfType<string>()
            .Distinct(StringComparer.Ordinal).ToList();
        var name = NodeCache.Join(keys);
        if (!heaps.TryGetValue(name, out var heap))
            heaps[name] = heap = NodeHeap.Build(candidates.All, [.. keys.Select(candidates.Cache.Attribute)]);
        return heap;
    }

    private string Explain(ServiceTask task, VolumePin? pin)
    {
        var reasons = refusals.Select((count, i) => (count, i)).Where(r => r.count > 0)
            .OrderByDescending(r => r.count).ThenBy(r => r.i).Select(r => Filter.All[r.i].Explain(task, r.count)).ToList();
        if (pin is not null)
            reasons.Add($"the task stays with its volume {pin.Volume} on node {pin.Node.Description?.Hostname}, unless that is drained");
        return reasons.Count == 0 ? "no suitable node" : $"no suitable node ({string.Join("; ", reasons)})";
    }
}
