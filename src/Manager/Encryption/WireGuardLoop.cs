using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Encryption;

/// <summary>The leader's loop that carries out the <see cref="WireGuardPlan"/>.</summary>
internal sealed class WireGuardLoop(LeaderContext leader)
{
    internal Task RunAsync(CancellationToken stop) =>
        new LeaderLoop("encryption between nodes", StateParts.Members, leader).RunAsync(Plan, stop);

    private static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        if (state.Swarm is not { Spec.WireGuard: not null } swarm)
            return Decision.Nothing;
        var (next, wakeAt) = WireGuardPlan.Plan(swarm, state.Nodes.Values, now);
        return new(next is null ? [] : [new AdvanceWireGuard(next) { At = now }], wakeAt);
    }
}
