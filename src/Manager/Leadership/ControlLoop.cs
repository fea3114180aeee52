using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Runs the reconcilers while this manager leads. Each turn reads the state once, plans, proposes, and sleeps until the state changes or a
/// time has come.
/// </summary>
/// <param name="reconcilers">By default all reconcilers.</param>
internal sealed class ControlLoop(
    Cluster cluster, TimeProvider time, IdSource ids, ILogger log, IReadOnlyList<Reconciler>? reconcilers = null)
{
    /// <summary>The pause after a proposal that was not accepted: leadership is about to change or to be confirmed.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The parts of the state that plans depend on. Secrets and configs need no plan of their own: they exist before the services that use
    /// them.
    /// </summary>
    private const StateParts WatchedParts = StateParts.Members | StateParts.Work;

    private readonly LoopWork work = new("control plane", time, log);

    internal async Task RunAsync(CancellationToken stop)
    {
        var waiter = new StateWaiter(cluster, WatchedParts, time);
        var quarantine = new Quarantine(work);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var state = cluster.Current;
            var now = time.GetUtcNow();
            var decision = ControlTurn.Plan(state, now, ids, quarantine, reconcilers);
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
                work.ReportFailure("writing a turn", new InvalidOperationException(refusal.Message));
            await work.BackOffAsync(stop);
        }
        catch (ClusterUnavailableException failure)
        {
            log.TurnNotTaken(failure.Message);
            await Task.Delay(RetryDelay, time, stop);
        }
    }
}
