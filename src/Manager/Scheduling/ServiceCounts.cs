using System.Runtime.InteropServices;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>The number of one service's live tasks on each node: those of the state, and those that the current plan has added.</summary>
internal sealed class ServiceCounts(BTreeMap<NodeId, int> stored)
{
    private readonly Dictionary<Candidate, int> added = [];

    internal bool IsEmpty => stored.Count == 0 && added.Values.All(change => change == 0);

    /// <summary>The current plan has placed a task.</summary>
    internal bool HasGrown => added.Values.Any(change => change > 0);

    internal int On(Candidate node) => stored.GetValueOrDefault(node.Node.Id) + added.GetValueOrDefault(node);

    internal void Add(Candidate node, int change) => CollectionsMarshal.GetValueRefOrAddDefault(added, node, out _) += change;

    /// <summary>Writes the count of every candidate at its <see cref="Candidate.Number"/>.</summary>
    internal void CopyTo(Span<int> counts, CandidateSet candidates)
    {
        counts.Clear();
        if (counts.IsEmpty)
            return;
        var position = 0;
        foreach (var (id, count) in stored)
        {
            position = candidates.Seek(id, position);
            if (candidates.All[position] is var node && node.Node.Id == id)
                counts[node.Number] = count;
        }

        foreach (var (node, change) in added)
            counts[node.Number] += change;
    }
}
