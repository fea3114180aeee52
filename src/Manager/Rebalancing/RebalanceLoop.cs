using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// Begins a rebalancing after nodes have joined or returned, while the swarm's setting is <c>auto</c>. After a shutdown it always does.
/// Its plan reads all services, so it has a loop of its own, which only changes of nodes and of the settings wake. The control loop carries
/// out the moves.
/// </summary>
internal sealed class RebalanceLoop(LeaderContext leader, IdSource ids)
{
    internal Task RunAsync(CancellationToken stop)
    {
        RebalanceTimer? timer = null;
        var returns = new ReturnTimer();
        return new LeaderLoop("rebalancing", StateParts.Members, leader).RunAsync((state, now) =>
        {
            timer = state.Swarm?.Spec.Orchestration.Rebalance == RebalanceMode.Auto ? timer ?? new() : null;

            // If an operator's rebalancing comes first, this one is refused, and the timer plans again.
            return (returns.Step(state, now, ids) is [_, ..] back ? back : timer?.Step(state, now, ids)) is [_, ..] moves
                ? new([new BeginRebalance(ids.Next(), moves, IsAutomatic: true) { At = now }])
                : new([], Decision.Earlier(timer?.Next, returns.Next));
        }, stop);
    }
}
