using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Encryption;

/// <summary>The leader's loop that carries out the <see cref="WireGuardPlan"/>.</summary>
internal sealed class WireGuardLoop(Cluster cluster, TimeProvider time)
{
    internal async Task RunAsync(CancellationToken stop)
    {
        var waiter = new StateWaiter(cluster, StateParts.Members, time);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var (state, now) = (cluster.Current, cluster.Clock.Now(time));
            var (next, wakeAt) = state.Swarm is { Spec.WireGuard: not null } swarm
                ? WireGuardPlan.Plan(swarm, state.Nodes.Values, now)
                : default;
            if (next is not null)
                await cluster.ProposeAsync(new AdvanceWireGuard(next) { At = now }, stop);
            else
                await waiter.WaitAsync(state, wakeAt - now, stop);
        }
    }
}
