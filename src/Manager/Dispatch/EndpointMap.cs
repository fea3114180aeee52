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
    internal required Lazy<ImmutableDictionary<ServiceId, IReadOnlyList<string>>> ListeningPorts { get; init; }

    /// <param name="before">The tables of an earlier state, which are used again if nothing has changed.</param>
    internal static EndpointMap Build(ClusterState state, EndpointMap? before = null) =>
        before is not null && !state.Differs(before.State, StateParts.Members | StateParts.Work)
            ? before with { State = state }
            : new(state, EndpointPlan.BuildAll(state), OverlayPlan.BuildAll(state), RegistryTablePlan.Build(state, before))
            {
                ListeningPorts = new(() => ListeningPortsPlan.BuildAll(state)),
            };
}

/// <summary>One session builds the tables of a state, and the others that woke for the same state wait for them.</summary>
internal sealed class EndpointMapCache
{
    private readonly Lock guard = new();
    private EndpointMap? cached;

    internal EndpointMap For(ClusterState state)
    {
        lock (guard)
        {
            // A session that lags behind must not replace newer tables.
            if (cached is not null && cached.State.Index > state.Index)
                return EndpointMap.Build(state);
            return cached = EndpointMap.Build(state, cached);
        }
    }
}
