using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// The tables of all endpoints and their placements. They are the same for all nodes, and each node gets its part. They are built once for
/// each state: otherwise every task would be examined for every node.
/// </summary>
internal sealed record EndpointMap(ClusterState State, EndpointTable Endpoints, Placements Placements, RegistryTable? Registry)
{
    /// <summary>The ports on which the tasks of each service listen. Found when the first task is sent for this state.</summary>
    internal required Lazy<ImmutableDictionary<ServiceId, IReadOnlyList<string>>> Listened { get; init; }

    /// <param name="before">The tables of an earlier state, which are used again if nothing has changed.</param>
    internal static EndpointMap Of(ClusterState state, EndpointMap? before = null) =>
        before is not null && !state.Differs(before.State, StateParts.Members | StateParts.Work)
            ? before with { State = state }
            : new(state, EndpointPlan.Whole(state), OverlayPlan.Whole(state), RegistryTablePlan.Of(state, before))
            {
                Listened = new(() => ListenedPlan.Whole(state)),
            };
}

/// <summary>One session builds the tables of a state, and the others that woke for the same state wait for them.</summary>
internal sealed class SharedEndpoints
{
    private readonly Lock looking = new();
    private EndpointMap? seen;

    internal EndpointMap Of(ClusterState state)
    {
        lock (looking)
        {
            // A session that lags behind must not replace newer tables.
            if (seen is not null && seen.State.Index > state.Index)
                return EndpointMap.Of(state);
            return seen = EndpointMap.Of(state, seen);
        }
    }
}
