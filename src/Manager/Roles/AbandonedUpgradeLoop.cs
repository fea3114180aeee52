using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Roles;

/// <summary>Puts the heartbeat period back after a rolling upgrade whose client has died. A live client renews its lease.</summary>
internal sealed class AbandonedUpgradeLoop(LeaderContext leader)
{
    internal Task RunAsync(CancellationToken stop) => new LeaderLoop("abandoned upgrades", StateParts.Members, leader).RunAsync(Plan, stop);

    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        if (state.Swarm is not { } swarm || UpgradeLabels.FindLease(swarm.Spec) is null)
            return Decision.Nothing;
        var due = state.CountedFrom(swarm.UpdatedAt) + UpgradeLabels.LeaseTime;
        return now < due ? new([], due) : new([new UpdateSwarm(swarm.Version.Index, UpgradeLabels.Release(swarm.Spec)) { At = now }]);
    }
}
