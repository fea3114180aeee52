using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// Caches the nodes of the latest execs that were created through this manager. For older ones the manager asks the nodes.
/// </summary>
internal sealed class ExecNodeCache
{
    private const int MaxEntries = 4096;

    private readonly Lock guard = new();
    private readonly Dictionary<string, NodeId> nodes = new(StringComparer.Ordinal);
    private readonly Queue<string> order = new();

    internal void Add(string exec, NodeId node)
    {
        lock (guard)
        {
            if (!nodes.TryAdd(exec, node))
                return;
            order.Enqueue(exec);
            if (order.Count > MaxEntries)
                nodes.Remove(order.Dequeue());
        }
    }

    internal NodeId? Find(string exec)
    {
        lock (guard)
            return nodes.TryGetValue(exec, out var node) ? node : null;
    }
}
