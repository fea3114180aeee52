using System.Runtime.InteropServices;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// The numbers of one service's tasks in the groups of its placement preferences and on the nodes, after the moves that are planned so far.
/// It orders nodes as the scheduler does: by the first preference's group, then by the next one's, then by the node itself.
/// </summary>
internal sealed class ServiceSpread
{
    private readonly List<string> attributes;

    /// <summary>For each <see cref="Candidate.Number"/>: the numbers of its groups, the widest first. The last one is the node.</summary>
    private readonly int[][] groups;

    private readonly Dictionary<int, int> counts = [];

    /// <param name="known">The groups by their attributes. Services with the same preferences share them.</param>
    internal ServiceSpread(ServiceContext context, ServiceTask sample, CandidateSet candidates, Dictionary<string, int[][]> known)
    {
        (Context, Sample) = (context, sample);
        attributes =
        [
            .. (sample.Spec.Placement?.Preferences ?? []).Select(p => NodeAttributes.Find(p.Spread?.SpreadDescriptor ?? ""))
                .OfType<string>().Distinct(StringComparer.Ordinal),
        ];
        var name = NodeCache.Join(attributes);
        groups = known.GetValueOrDefault(name) ?? (known[name] = NumberGroups(candidates.All, attributes));
        foreach (var (id, count) in context.Index.LiveByNode)
        {
            if (candidates.Find(id) is { } node)
                Add(node, count);
        }
    }

    internal ServiceContext Context { get; }

    /// <summary>A serving task, which stands for the others in the scheduler's filters.</summary>
    internal ServiceTask Sample { get; }

    /// <summary>A group or a node has several tasks. Without that, no move can spread the service better.</summary>
    internal bool MayBeUneven => counts.Values.Any(count => count > 1);

    /// <summary>The serving tasks for which no move is planned, those of the highest slots first.</summary>
    internal Dictionary<NodeId, List<ServiceTask>> Unmoved => field ??= Context.State.Tasks.OfService(Context.Service.Id)
        .Where(task => task.IsServing).Reverse().GroupBy(task => task.NodeId).ToDictionary(tasks => tasks.Key, tasks => tasks.ToList());

    internal DateTimeOffset? NewestTaskAt => field ??= Context.State.Tasks.OfService(Context.Service.Id).Max(task => task.CreatedAt);

    internal int CountOn(Candidate node) => Count(node, attributes.Count);

    /// <summary>Equal for nodes that no preference tells from each other.</summary>
    internal int NarrowestGroup(Candidate node) => attributes.Count == 0 ? 0 : groups[node.Number][^2];

    internal void Add(Candidate node, int change)
    {
        foreach (var group in groups[node.Number])
            CollectionsMarshal.GetValueRefOrAddDefault(counts, group, out _) += change;
    }

    /// <summary>Orders two nodes as targets of a task that has left <paramref name="source"/>. Positive: the first is fuller.</summary>
    internal int Compare(Candidate a, Candidate b, Candidate? source) =>
        FindDifference(a, b, source) is { } level ? Count(a, level, source) - Count(b, level, source) : 0;

    /// <summary>Describes the imbalance that a move lessens; null if the service is spread as well after it as before.</summary>
    internal string? Explain(Candidate from, Candidate to)
    {
        if (FindDifference(from, to, from) is not { } level)
            return null;
        return $"{Name(from)} had {Count(from, level)} of its tasks, {Name(to)} had {Count(to, level)}";

        string Name(Candidate node) => level == attributes.Count
            ? VolumeReasons.Hostname(Context.State, node.Node.Id)
            : $"{attributes[level]}={NodeAttributes.GetValue(node.Node, attributes[level])}";
    }

    private static int[][] NumberGroups(Candidate[] nodes, List<string> attributes)
    {
        var (numbers, groups) = (new Dictionary<(int Parent, string Value), int>(), new int[nodes.Length][]);
        foreach (var node in nodes)
        {
            var path = groups[node.Number] = new int[attributes.Count + 1];
            for (var level = 0; level < path.Length; level++)
            {
                var value = level < attributes.Count ? NodeAttributes.GetValue(node.Node, attributes[level]) ?? "" : node.Node.Id.Value;
                var key = (level == 0 ? -1 : path[level - 1], value);
                numbers.TryAdd(key, numbers.Count);
                path[level] = numbers[key];
            }
        }

        return groups;
    }

    private int? FindDifference(Candidate a, Candidate b, Candidate? source)
    {
        for (var level = 0; level <= attributes.Count; level++)
        {
            if (Count(a, level, source) != Count(b, level, source))
                return level;
        }

        return null;
    }

    private int Count(Candidate node, int level, Candidate? source = null)
    {
        var group = groups[node.Number][level];
        return counts.GetValueOrDefault(group) - (source is not null && groups[source.Number][level] == group ? 1 : 0);
    }
}
