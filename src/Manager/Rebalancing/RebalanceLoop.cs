using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Rebalancing;

/// <summary>
/// Begins a rebalancing after nodes have joined or returned, while the swarm's setting is <c>auto</c>. After a shutdown it always does.
/// Its plan reads all services, so it has a loop of its own, which only changes of nodes and of the settings wake. The control loop carries
/// out the moves.
/// </summary>
internal sealed class RebalanceLoop(Cluster cluster, TimeProvider time, IdSource ids)
{
    internal async Task RunAsync(CancellationToken stop)
    {
        var waiter = new StateWaiter(cluster, StateParts.Members, time);
        RebalanceTimer? timer = null;
        var returns = new ReturnTimer();
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var state = cluster.Current;
            timer = state.Swarm?.Spec.Orchestration.Rebalance == RebalanceMode.Auto ? timer ?? new() : null;
            var now = cluster.Clock.Now(time);

            // If an operator's rebalancing comes first, this one is refused, and the timer plans again.
            if ((returns.Step(state, now, ids) is [_, ..] back ? back : timer?.Step(state, now, ids)) is [_, ..] moves)
                await cluster.ProposeAsync(new BeginRebalance(ids.Next(), moves, IsAutomatic: true) { At = now }, stop);
            else
                await waiter.WaitAsync(state, Decision.Earlier(timer?.Next, returns.Next) - now, stop);
        }
    }
}
