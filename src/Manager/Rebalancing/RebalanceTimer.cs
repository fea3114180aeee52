using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// Decides when the leader rebalances by itself, and which nodes have been ready for long enough. It is not stored: a new leader takes
/// every node for one that has just joined.
/// </summary>
internal sealed class RebalanceTimer
{
    /// <summary>The time for which a node must have been ready. It doubles with each return that follows another within an hour.</summary>
    internal static readonly TimeSpan SteadyAfter = TimeSpan.FromMinutes(1);

    /// <summary>The time after which services that were being updated or did not serve are planned again.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan ReturnsForgottenAfter = TimeSpan.FromHours(1);

    private const int MaxDoublings = 5;

    private readonly Dictionary<NodeId, (DateTimeOffset SteadyAt, int Returns)> arrivals = [];
    private readonly SortedSet<DateTimeOffset> due = [];
    private BTreeMap<NodeId, Node> seen = BTreeMap<NodeId, Node>.Empty;
    private DateTimeOffset notBefore;

    /// <summary>Null: no change of a node is left to plan for.</summary>
    internal DateTimeOffset? Next => due.Count == 0 ? null : due.Min > notBefore ? due.Min : notBefore;

    /// <summary>Follows the nodes, and returns the moves to begin now. Only a call at or after <see cref="Next"/> reads services.</summary>
    internal IReadOnlyList<RebalanceMove> Step(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        foreach (var (id, before, after) in state.Nodes.ChangesSince(seen))
            Observe(id, before, after, now);
        seen = state.Nodes;
        if (!(Next <= now))
            return [];
        notBefore = now + SteadyAfter;
        if (state.Rebalance is { IsActive: true })
            return [];
        var scope = new RebalanceScope
        {
            Unsteady = [.. arrivals.Where(node => node.Value.SteadyAt > now).Select(node => node.Key)],
            Failures = state.Rebalance?.Failures ?? [],
        };
        var dryRun = RebalancePlan.Plan(state, scope, now, ids);
        due.RemoveWhere(time => time <= now);
        if (dryRun.Moves.Count > 0)
            due.Add(notBefore);
        else if (dryRun.Stays.Any(stay => stay.IsTemporary))
            due.Add(now + RetryDelay);
        return dryRun.Moves;
    }

    private static bool TakesTasks(Node? node) => node is { TakesTasks: true }
        && !node.Status.Conditions.Any(condition => ConditionTypes.ImpairsTasks(condition.Type));

    private void Observe(NodeId id, Node? before, Node? after, DateTimeOffset now)
    {
        if (after is null)
        {
            arrivals.Remove(id);
        }
        else if (TakesTasks(after) && !TakesTasks(before))
        {
            // An operator who ends a drain or a pause is no sign of an unsteady node.
            var returns = before?.Spec.Availability == NodeAvailability.Active && arrivals.TryGetValue(id, out var last)
                && now < last.SteadyAt + ReturnsForgottenAfter ? Math.Min(last.Returns + 1, MaxDoublings) : 0;
            arrivals[id] = (now + (SteadyAfter * (1 << returns)), returns);
            due.Add(arrivals[id].SteadyAt);
        }
        else if (TakesTasks(after) && !ReferenceEquals(before!.Spec, after.Spec))
        {
            due.Add(now + SteadyAfter); // its labels or its role may admit other services
        }
    }
}
