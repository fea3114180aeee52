using Orchestrator.Manager.Preemption.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Chooses nodes for the tasks of one group after another. It filters the nodes once for each group. After that only the chosen node is
/// checked again, because a placement changes no other node. Used for one plan.
/// </summary>
internal sealed class GroupScheduler(ClusterState state)
{
    private readonly CandidateSet candidates = CandidateSet.Build(state);
    private readonly MemoryPreference memory = new(state);

    /// <summary>By the attributes of the placement preferences.</summary>
    private readonly Dictionary<string, NodeHeap> heaps = new(StringComparer.Ordinal);

    /// <summary>For the current group: the nodes that each filter refuses.</summary>
    private readonly List<Node>[] refusals = [.. Filter.All.Select(_ => new List<Node>())];

    /// <summary>The services whose leaving tasks are left out of the candidates' numbers of tasks.</summary>
    private readonly HashSet<ServiceId> discounted = [];

    private PreemptingScheduler? preempting;

    /// <summary>For the current group: the number of the service's tasks on each node.</summary>
    private int[] Counts => field ??= new int[state.Nodes.Count];

    /// <summary>For the current group: the argument of <see cref="NodeHeap.RankAll"/>.</summary>
    private int[] Ranks => field ??= new int[state.Nodes.Count];

    /// <summary>Places as many of the tasks as fit, and adds their nodes to <paramref name="placed"/>.</summary>
    /// <param name="tasks">Tasks of the group, in their order, with equal penalties.</param>
    /// <returns>The tasks that are left, and the reason why they have no node.</returns>
    internal (List<ServiceTask> Left, WaitReason? Reason) Place(
        SchedulingGroup group, IEnumerable<ServiceTask> tasks, DateTimeOffset now, List<TaskPlacement> placed)
    {
        Array.ForEach(refusals, nodes => nodes.Clear());
        var left = tasks.ToList();
        if (group.Pin is { IsBlocked: true } blocked)
            return (left, blocked.Reason with { Cause = blocked.Reason.Cause ?? ProblemTypes.TaskVolumeUnavailable });
        var filter = candidates.FilterFor(left[0]);
        if (group.FixedNode is { } only)
            PlaceOnOne(only, filter, left, placed);
        else
            PlaceOnBest(filter, left, now, placed);
        PlaceOnPredecessors(left, group.Pin, _ => true, placed);
        if (left.Count > 0)
            (preempting ??= new(candidates, now)).Place(group, left, placed);
        return (left, left.Count == 0 ? null : Explain(left[0], group.Pin));
    }

    /// <summary>
    /// Tries the nodes in four tiers: sound ones, the standbys of services that are apart, those with a condition, and those with a penalty
    /// by its end.
    /// </summary>
    private void PlaceOnBest(NodeFilter filter, List<ServiceTask> left, DateTimeOffset now, List<TaskPlacement> placed)
    {
        var penalized = left[0].Penalties?.Where(p => p.Until > now).OrderBy(p => p.Until).Select(p => p.NodeId).ToList() ?? [];
        if (candidates.ClusterVolumes.PreferredNode(left[0]) is { } id && candidates.Find(id) is { } near && IsSound(near)
            && near.Passes(left[0]))
        {
            PlaceOnOne(id, filter, left, placed);
            return;
        }

        var standbys = AffinityRules.ListStandbysToAvoid(state, left[0].ServiceId);
        PlaceOnFormerNodes(left, IsSound, placed);
        PlaceInTier(filter, left, standbys.Count == 0 ? IsSound : node => IsSound(node) && !standbys.Contains(node.Node.Id), placed);
        if (standbys.Count > 0)
            PlaceInTier(filter, left, node => IsSound(node) && standbys.Contains(node.Node.Id), placed);
        if (left.Count > 0 && Array.Exists(candidates.All, node => node.IsImpaired))
            PlaceOnAny(filter, left, node => node.IsImpaired && !penalized.Contains(node.Node.Id), placed);
        foreach (var node in penalized)
            PlaceOnOne(node, filter, left, placed);

        bool IsSound(Candidate node) => !node.IsImpaired && (penalized.Count == 0 || !penalized.Contains(node.Node.Id));
    }

    private void PlaceInTier(NodeFilter filter, List<ServiceTask> left, Func<Candidate, bool> isInTier, List<TaskPlacement> placed)
    {
        if (left.Count > 0)
            PlaceOnAny(filter, left, isInTier, placed);
        PlaceOnPredecessors(left, null, isInTier, placed);
    }

    /// <summary>A replica starts again where its container's files are, or the services that run with it.</summary>
    private void PlaceOnFormerNodes(List<ServiceTask> left, Func<Candidate, bool> isInTier, List<TaskPlacement> placed) =>
        left.RemoveAll(task =>
        {
            var former = FormerContainers.FindNode(state, task) ?? AffinityFit.FindFormerNode(task, candidates);
            var node = former is { } id ? candidates.Find(id) : null;
            if (node is null || !isInTier(node) || !node.Passes(task))
                return false;
            placed.Add(candidates.Assign(task, node));
            return true;
        });

    private void PlaceOnOne(NodeId id, NodeFilter filter, List<ServiceTask> left, List<TaskPlacement> placed)
    {
        if (candidates.Find(id) is not { } node)
            return;
        var done = 0;
        for (; done < left.Count && Passes(filter, node, candidates.CountsOf(left[done].ServiceId).On(node)); done++)
            placed.Add(candidates.Assign(left[done], node));
        left.RemoveRange(0, done);
    }

    /// <summary>A task that is about to be replaced counts for the filters, because it still runs, but not for the spread.</summary>
    private void PlaceOnAny(NodeFilter filter, List<ServiceTask> left, Func<Candidate, bool> isInTier, List<TaskPlacement> placed)
    {
        var (counts, ranks, service) = (Counts, Ranks, left[0].ServiceId);
        candidates.CountsOf(service).CopyTo(counts, candidates);
        foreach (var node in candidates.All)
            ranks[node.Number] = isInTier(node) && Passes(filter, node, counts[node.Number]) ? counts[node.Number] : NodeHeap.Refused;
        DiscountLeaving(service);
        var heap = HeapFor(left[0].Spec.Placement?.Preferences ?? []);
        heap.RankAll(ranks);
        var done = 0;
        for (memory.Begin(); done < left.Count && memory.FindBest(left[done], heap, ranks) is { } best; done++)
        {
            placed.Add(candidates.Assign(left[done], best));
            ranks[best.Number] = Passes(filter, best, ++counts[best.Number]) ? ranks[best.Number] + 1 : NodeHeap.Refused;
            heap.RankBest(ranks);
        }

        left.RemoveRange(0, done);
    }

    private void DiscountLeaving(ServiceId service)
    {
        var byNode = state.Tasks.IndexFor(service).LeavingByNode;
        if (byNode.Count == 0)
            return;
        var isFirst = discounted.Add(service);
        foreach (var (id, leaving) in byNode)
        {
            if (candidates.Find(id) is not { } node)
                continue;
            if (isFirst)
                node.Discount(leaving);
            if (Ranks[node.Number] != NodeHeap.Refused)
                Ranks[node.Number] -= leaving;
        }
    }

    /// <summary>Until the old task has ended, both count on the node. So nothing else gets the resources that they share.</summary>
    private void PlaceOnPredecessors(List<ServiceTask> left, VolumePin? pin, Func<Candidate, bool> isInTier, List<TaskPlacement> placed) =>
        left.RemoveAll(task =>
        {
            var (node, old) = candidates.Predecessors(task, pin)
                .FirstOrDefault(p => isInTier(p.Node) && p.Node.PassesInsteadOf(task, p.Old));
            if (node is not null)
                placed.Add(candidates.Assign(task, node, old));
            return node is not null;
        });

    /// <summary>Records the refusal if the node does not pass.</summary>
    private bool Passes(NodeFilter filter, Candidate node, int tasksOfService)
    {
        if (filter.FindRefusal(node, tasksOfService) is not { } refusal)
            return true;
        refusals[refusal].Add(node.Node);
        return false;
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

    /// <summary>
    /// The cause is that of the volume, else that of the filter with the most refusals; of unavailable nodes only if all are.
    /// </summary>
    private WaitReason Explain(ServiceTask task, VolumePin? pin)
    {
        var refusing = refusals.Select((nodes, i) => (nodes, i)).Where(r => r.nodes.Count > 0)
            .OrderByDescending(r => r.nodes.Count).ThenBy(r => r.i).ToList();
        var reasons = refusing
            .ConvertAll(r => Filter.All[r.i].Explain(task, r.nodes) + Filter.All[r.i].Details?.Invoke(task, r.nodes, candidates));
        if (pin is not null)
            reasons.Add(pin.Reason.Text);
        return new(
            reasons.Count == 0 ? "no suitable node" : $"no suitable node ({string.Join("; ", reasons)})",
            pin?.Reason.Cause ?? (refusing.Count == 0 ? ProblemTypes.TaskUnplaced : Filter.All[refusing.Find(r => r.i > 0).i].Cause));
    }
}
