using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Capacity;

/// <summary>The loop that takes the nodes' reports on their capacity from the heartbeats, and stores the figures that matter.</summary>
internal sealed class MeasurementLoop(LeaderContext leader)
{
    /// <summary>The reports of this time share an entry.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(2);

    private readonly LeaderLoop loop = new("measurements", StateParts.Members, leader);
    private readonly Lock guard = new();

    /// <summary>No mailbox, because a node does not repeat a report that is dropped.</summary>
    private Dictionary<NodeId, CapacityReport> arrived = [];

    internal void Add(HeartbeatRequest heartbeat)
    {
        if (heartbeat.Capacity is not { } report)
            return;
        lock (guard)
            arrived[heartbeat.NodeId] = report;
        loop.Wakeup.Set();
    }

    internal Task RunAsync(CancellationToken stop)
    {
        var (table, known, plannedAt) = (new MeasurementTable(), leader.Cluster.Current.Nodes, default(long?));
        return loop.RunAsync((state, now) =>
        {
            if (plannedAt is { } last && MinInterval - leader.Time.GetElapsedTime(last) is var wait && wait > TimeSpan.Zero)
                return new([], now + wait);
            plannedAt = leader.Time.GetTimestamp();
            foreach (var change in state.Nodes.ChangesSince(known).Where(change => change.After is null))
                table.Remove(change.Key);
            known = state.Nodes;
            foreach (var (node, report) in Take().Where(entry => state.Nodes.ContainsKey(entry.Key)))
                table.Add(state, node, report);
            return table.Plan(state, now);
        }, stop);
    }

    private Dictionary<NodeId, CapacityReport> Take()
    {
        lock (guard)
        {
            var taken = arrived;
            arrived = [];
            return taken;
        }
    }
}
