using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;

namespace Orchestrator.Manager.Scheduling;

/// <summary>The nodes' estimated memory after the placements of the current plan. A node's tasks are read once, on demand.</summary>
internal sealed class MemoryFit(ClusterState state)
{
    private readonly Dictionary<Candidate, NodeEstimate> nodes = [];

    internal void Add(Candidate node, long bytes) => Find(node).Added += bytes;

    /// <summary>The memory that the node would lack with further tasks of this size; 0 if it has the memory, or is not measured.</summary>
    internal long Shortage(Candidate node, long bytes)
    {
        if (bytes < TaskMemory.MinBytes)
            return 0;
        var estimate = Find(node);
        estimate.Spare ??= TaskMemory.FindFree(state, node.Node.Id) - TaskMemory.Margin(node.Node);
        return Math.Max(0, (bytes + estimate.Added - estimate.Spare) ?? 0);
    }

    private NodeEstimate Find(Candidate node) => nodes.TryGetValue(node, out var estimate) ? estimate : nodes[node] = new();

    private sealed class NodeEstimate
    {
        /// <summary>The memory that the state's tasks leave; null: not read, or not measured.</summary>
        internal long? Spare { get; set; }

        internal long Added { get; set; }
    }
}
