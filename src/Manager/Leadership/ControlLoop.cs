using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// Runs the control plane while this manager leads. Each turn reads the state once, plans the keys that have changed, and proposes. With no
/// key left, the loop sleeps until the state changes or a time has come.
/// </summary>
internal sealed class ControlLoop(LeaderContext leader, IdSource ids)
{
    /// <summary>The longest sleep while a job waits for its schedule: a timer does not notice that the clock was set.</summary>
    internal static readonly TimeSpan ClockCheck = TimeSpan.FromSeconds(10);

    private readonly Quarantine quarantine = new(new("control plane", leader.Time, leader.Log));

    /// <summary>Gets the state, the time and the time to wake before the loop sleeps. The simulation runs the full pass here.</summary>
    internal Action<ClusterState, DateTimeOffset, DateTimeOffset?>? BeforeSleep { get; init; }

    /// <summary>The services that are left out because their plans throw.</summary>
    internal IEnumerable<string> Problems => quarantine.Problems;

    internal async Task RunAsync(CancellationToken stop)
    {
        // Secrets and configs need no plan of their own: they exist before the services that use them.
        var loop = new LeaderLoop("the control plane", StateParts.Members | StateParts.Work | StateParts.Images, leader);
        var (queue, clock) = (new WorkQueue(), leader.Cluster.Clock);
        var leadsSince = clock.BeginTerm(leader.Cluster.Current, leader.Time);
        var before = leadsSince;
        try
        {
            await loop.RunAsync((current, _) =>
            {
                var (now, lead) = clock.Read(leader.Time);

                // The leader's clock goes back only after it was far ahead. Periods then begin again, as with a new leader.
                (leadsSince, before) = (now < before ? now : leadsSince, now);
                var state = current with { LeadsSince = leadsSince, ClockLead = lead };
                var decision = ControlTurn.Plan(queue, state, now, ids, quarantine);
                if (decision.Commands.Count > 0)
                    return new([new Turn(decision.Commands) { At = now }]);
                if (queue.HasWork)
                    loop.Wakeup.Set(); // a pass over a million slots must not keep its thread from Raft and the sessions
                else
                    BeforeSleep?.Invoke(state, now, decision.WakeAt);
                return queue.WaitsForHostTime && decision.WakeAt > now + ClockCheck ? new([], now + ClockCheck) : decision;
            }, stop);
        }
        finally
        {
            quarantine.Clear();
        }
    }
}
