using System.Runtime.CompilerServices;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Finds the best node for the next task of a service, in logarithmic time. It is a tournament tree: each branch knows the best node below
/// it. A node is better if it has fewer tasks of the service, then fewer tasks at all, then a lower id.
/// </summary>
/// <remarks>
/// Placement preferences group the nodes by the value of an attribute, and the groups get the same number of the service's tasks, however
/// many nodes they have. So a group is a branch that competes with the sum of its nodes' tasks of the service, then with the tasks of its
/// emptiest node, then with its value. As in Swarm: nodes without the label are a group too, the second preference spreads inside the
/// groups of the first, and only nodes that may take the task count. The shape depends on the preferences alone, so services share a tree.
/// </remarks>
internal sealed class NodeHeap
{
    /// <summary>In place of a node's count: the node may not take the task.</summary>
    internal const int Refused = -1;

    private const int MaxChildren = 16;

    /// <summary>A branch has either nodes or children. Of two with the same rank, the first wins.</summary>
    private readonly ReadOnlyMemory<Candidate> nodes;
    private readonly NodeHeap[] children;

    private bool isGroup;
    private NodeHeap? bestChild;
    private int tasksOfService;
    private int minTasks;
    private long rank;

    private NodeHeap(ReadOnlyMemory<Candidate> nodes, NodeHeap[] children) => (this.nodes, this.children) = (nodes, children);

    /// <summary>Null if every node is refused.</summary>
    internal Candidate? Best { get; private set; }

    /// <param name="nodes">In the order of the ids.</param>
    /// <param name="preferences">The attributes to spread over.</param>
    internal static NodeHeap Build(Candidate[] nodes, ReadOnlySpan<NodeCache.Column<string?>> preferences)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack(); // the spec decides the depth
        for (; nodes.Length > 1 && !preferences.IsEmpty; preferences = preferences[1..])
        {
            var attribute = preferences[0];
            var groups = nodes.GroupBy(node => attribute[node] ?? "", StringComparer.Ordinal)
                .OrderBy(g => g.Key, StringComparer.Ordinal).ToList();
            if (groups.Count == 1)
                continue;
            var branches = new NodeHeap[groups.Count];
            for (var i = 0; i < branches.Length; i++)
            {
                branches[i] = Build([.. groups[i]], preferences[1..]);
                branches[i].isGroup = true;
            }

            return Join(branches);
        }

        var leaves = new NodeHeap[(nodes.Length + MaxChildren - 1) / MaxChildren];
        for (var i = 0; i < leaves.Length; i++)
            leaves[i] = new(nodes.AsMemory(i * MaxChildren, Math.Min(MaxChildren, nodes.Length - (i * MaxChildren))), []);
        return leaves is [var only] ? only : Join(leaves);
    }

    /// <summary>Ranks all nodes.</summary>
    /// <param name="counts">For each <see cref="Candidate.Number"/>: the node's tasks of the service, or <see cref="Refused"/>.</param>
    internal void RankAll(int[] counts)
    {
        foreach (var child in children)
            child.RankAll(counts);
        Rank(counts);
    }

    /// <summary>Ranks again after a change of <see cref="Best"/> alone.</summary>
    internal void RankBest(int[] counts)
    {
        bestChild?.RankBest(counts);
        Rank(counts);
    }

    private static NodeHeap Join(NodeHeap[] branches) => branches.Length <= MaxChildren
        ? new(default, branches)
        : Join([.. branches.Chunk(MaxChildren).Select(part => new NodeHeap(default, part))]);

    private static long ToRank(int tasksOfService, int tasks) => ((long)tasksOfService << 32) + tasks;

    private void Rank(int[] counts)
    {
        var (sum, min, lowest) = (0, int.MaxValue, long.MaxValue);
        var (best, winner) = (default(Candidate), default(NodeHeap));
        foreach (var node in nodes.Span)
        {
            var count = counts[node.Number];
            if (count == Refused)
                continue;
            (sum, min) = (sum + count, Math.Min(min, node.Tasks));
            if (ToRank(count, node.Tasks) is var own && own < lowest)
                (lowest, best) = (own, node);
        }

        foreach (var child in children)
        {
            (sum, min) = (sum + child.tasksOfService, Math.Min(min, child.minTasks));
            if (child.rank < lowest)
                (lowest, best, winner) = (child.rank, child.Best, child);
        }

        (tasksOfService, minTasks, Best, bestChild) = (sum, min, best, winner);
        rank = isGroup && best is not null ? ToRank(sum, min) : lowest;
    }
}
