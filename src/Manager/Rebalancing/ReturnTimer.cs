using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// Decides when tasks move back to nodes that have returned from a shutdown, whatever the swarm's setting: a reboot must not change the
/// spread for good. The returns are stored, so a new leader goes on with them.
/// </summary>
internal sealed class ReturnTimer
{
    /// <summary>The time from a return to the first plan, and the shortest time between two plans.</summary>
    internal static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    /// <summary>Services that are being updated, or do not serve, are planned again for this long.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    private readonly Dictionary<NodeId, ShutdownPeriod> returned = [];
    private BTreeMap<NodeId, Node> seen = BTreeMap<NodeId, Node>.Empty;

    /// <summary>Null: no return is left to plan for.</summary>
    internal DateTimeOffset? Next { get; private set; }

    internal static bool HasReturned(Node? node, DateTimeOffset now) => now - node?.Status.LastShutdown?.Until < MaxAge;

    /// <inheritdoc cref="RebalanceTimer.Step"/>
    internal IReadOnlyList<RebalanceMove> Step(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        foreach (var (id, before, after) in state.Nodes.ChangesSince(seen))
        {
            if (after is { Spec.Availability: NodeAvailability.Active, Status.LastShutdown: { } period }
                && period != before?.Status.LastShutdown && HasReturned(after, now))
                (returned[id], Next) = (period, now + Delay);
        }

        seen = state.Nodes;
        if (!(Next <= now))
            return [];
        foreach (var id in returned.Keys.Where(id => !HasReturned(state.Nodes.GetValueOrDefault(id), now)).ToList())
            returned.Remove(id);

        // A plan reads all services, so the pauses grow. A node may still be impaired when the first ones are made.
        Next = returned.Count == 0 ? null : now + Delay + (now - returned.Values.Max(period => period.Until)).Duration();
        if (returned.Count == 0 || state.Rebalance is { IsActive: true })
            return [];
        var dryRun = RebalancePlan.Plan(state, new() { Returned = returned, Failures = state.Rebalance?.Failures ?? [] }, now, ids);
        if (dryRun.Moves.Count == 0 && !dryRun.Stays.Any(stay => stay.IsTemporary)
            && returned.Keys.All(id => state.Nodes[id] is { TakesTasks: true, Status.Conditions.Count: 0 }))
        {
            returned.Clear();
            Next = null;
        }

        return dryRun.Moves;
    }
}
