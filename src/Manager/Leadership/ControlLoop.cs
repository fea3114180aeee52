using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Runs the reconcilers while this manager leads. Each turn reads the state once, plans, proposes, and sleeps until the state changes or a
/// time has come.
/// </summary>
/// <param name="rooms">By default all reconcilers.</param>
internal sealed class ControlLoop(Cluster cluster, TimeProvider time, IdSource ids, ILogger log, IReadOnlyList<Room>? rooms = null)
{
    /// <summary>The pause after a proposal that was not accepted: leadership is about to change or to be confirmed.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The parts of the state that plans depend on. Secrets and configs need no plan of their own: they exist before the services that use
    /// them.
    /// </summary>
    private const StateParts Seen = StateParts.Members | StateParts.Work;

    private readonly LoopWork work = new("control plane", time, log);

    internal async Task RunAsync(CancellationToken stop)
    {
        var waiter = new StateWaiter(cluster, Seen, time);
        var fence = new Fence(work);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var state = cluster.Current;
            var now = time.GetUtcNow();
            var decision = ControlTurn.Plan(state, now, ids, fence, rooms);
            if (decision.Commands.Count == 0)
                await waiter.WaitAsync(state, decision.WakeAt - now, stop);
            else
                await ProposeAsync(new Turn(decision.Commands) { At = now }, stop);
        }
    }

    private async Task ProposeAsync(Turn turn, CancellationToken stop)
    {
        try
        {
            // The steps of a turn belong together: a replaced task ends in the same entry in which the next one begins.
            if ((await cluster.ProposeAsync(turn, stop)).Refusal is { IsFault: true } refusal)
                work.Bear("writing a turn", new InvalidOperationException(refusal.Message));
            await work.RestAsync(stop);
        }
        catch (ClusterUnavailableException failure)
        {
            log.TurnNotTaken(failure.Message);
            await Task.Delay(Pause, time, stop);
        }
    }
}
