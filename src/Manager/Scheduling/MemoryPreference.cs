using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Skips the heap's best node while it lacks the measured memory for a task. If all nodes do, it takes those that lack the least. So it
/// refuses no task, and examines only the chosen nodes of a cluster that has memory everywhere. Used for one plan.
/// </summary>
internal sealed class MemoryPreference(ClusterState state)
{
    /// <summary>Shortages that differ by this part of the task's memory count as equal, and the spread decides.</summary>
    private const int ToleranceDivisor = 4;

    /// <summary>The nodes that are out of the heap, with their ranks.</summary>
    private readonly Dictionary<Candidate, int> skipped = [];

    private long maxShortage;

    /// <summary>Call it for each group, after the heap has ranked its nodes.</summary>
    internal void Begin()
    {
        skipped.Clear();
        maxShortage = 0;
    }

    /// <summary>Returns the node for the task, which is then the heap's best one; null if the filters refuse every node.</summary>
    internal Candidate? FindBest(ServiceTask task, NodeHeap heap, int[] ranks)
    {
        while (heap.Best is { } best && best.MemoryShortage(task) > maxShortage)
        {
            (skipped[best], ranks[best.Number]) = (ranks[best.Number], NodeHeap.Refused);
            heap.RankBest(ranks);
        }

        if (heap.Best is null && skipped.Count > 0)
        {
            AdmitSkipped(task, ranks);
            heap.RankAll(ranks);
        }

        return heap.Best;
    }

    /// <summary>Without a measurement of the task, the spread is the better guess.</summary>
    private void AdmitSkipped(ServiceTask task, int[] ranks)
    {
        var bytes = TaskMemory.Estimate(state, task);
        maxShortage = TaskMemory.IsMeasured(state, task)
            ? skipped.Keys.Min(node => node.MemoryShortage(bytes)) + (bytes / ToleranceDivisor)
            : long.MaxValue;
        foreach (var node in skipped.Keys.Where(node => node.MemoryShortage(bytes) <= maxShortage).ToList())
            skipped.Remove(node, out ranks[node.Number]);
    }
}
