using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Runs the control plane while this manager leads. Each turn reads the state once, plans the keys that have changed, and proposes. With no
/// key left, the loop sleeps until the state changes or a time has come.
/// </summary>
internal sealed class ControlLoop
{
    /// <summary>The pause after a proposal that was not accepted: leadership is about to change or to be confirmed.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest sleep while a job waits for its schedule: a timer does not notice that the clock was set.</summary>
    internal static readonly TimeSpan ClockCheck = TimeSpan.FromSeconds(10);

    private readonly Cluster cluster;
    private readonly TimeProvider time;
    private readonly IdSource ids;
    private readonly ILogger log;
    private readonly LoopWork work;
    private readonly Quarantine quarantine;

    internal ControlLoop(Cluster cluster, TimeProvider time, IdSource ids, ILogger log)
    {
        (this.cluster, this.time, this.ids, this.log) = (cluster, time, ids, log);
        work = new("control plane", time, log);
        quarantine = new(work);
    }

    /// <summary>Gets the state, the time and the time to wake before the loop sleeps. The simulation runs the full pass here.</summary>
    internal Action<ClusterState, DateTimeOffset, DateTimeOffset?>? BeforeSleep { get; init; }

    /// <summary>The services that are left out because their plans throw.</summary>
    internal IEnumerable<string> Problems => quarantine.Problems;

    internal async Task RunAsync(CancellationToken stop)
    {
        // Secrets and configs need no plan of their own: they exist before the services that use them.
        var waiter = new StateWaiter(cluster, StateParts.Members | StateParts.Work | StateParts.Images, time);
        var queue = new WorkQueue();
        var leadsSince = cluster.Clock.BeginTerm(cluster.Current, time);
        var before = leadsSince;
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                var (current, (now, lead)) = (cluster.Current, cluster.Clock.Read(time));

                // The leader's clock goes back only after it was far ahead. Periods then begin again, as with a new leader.
                (leadsSince, before) = (now < before ? now : leadsSince, now);
                var state = current with { LeadsSince = leadsSince, ClockLead = lead };
                var decision = ControlTurn.Plan(queue, state, now, ids, quarantine);
                if (decision.Commands.Count > 0)
                {
                    await ProposeAsync(new Turn(decision.Commands) { At = now }, stop);
                }
                else if (queue.HasWork)
                {
                    await Task.Yield(); // a pass over a million slots must not keep its thread from Raft and the sessions
                }
                else
                {
                    BeforeSleep?.Invoke(state, now, decision.WakeAt);
                    var sleep = decision.WakeAt - now;
                    await waiter.WaitAsync(state, queue.WaitsForHostTime && sleep > ClockCheck ? ClockCheck : sleep, stop);
                }
            }
        }
        finally
        {
            quarantine.Clear();
        }
    }

    private async Task ProposeAsync(Turn turn, CancellationToken stop)
    {
        try
        {
            if ((await cluster.ProposeAsync(turn, stop)).Refusal is { } refusal)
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
