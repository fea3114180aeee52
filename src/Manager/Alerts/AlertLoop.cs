using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Alerts;

/// <summary>While this manager leads, keeps the records of past problems and, if there are receivers, fires and resolves alerts.</summary>
internal sealed class AlertLoop(LeaderContext leader, ProblemFinder finder)
{
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(5);

    internal Task RunAsync(CancellationToken stop)
    {
        var (started, timers, plannedAt) = (leader.Time.GetTimestamp(), AlertTimers.None, default(TimeSpan?));
        return new LeaderLoop("the alerts", StateParts.Members, leader).RunAsync(Plan, stop);

        Decision Plan(ClusterState state, DateTimeOffset now)
        {
            var uptime = leader.Time.GetElapsedTime(started);
            if (plannedAt + Interval(state) - uptime is { Ticks: > 0 } left)
                return new([], now + left);
            plannedAt = uptime;
            var report = finder.Report();
            (var alerts, timers) = IsOn(report.State) ? AlertPlan.Plan(report, timers, uptime) : (null, AlertTimers.None);

            // The alerts come first: a record may say that one of them has announced it.
            Command?[] commands = [alerts, ProblemRecordPlan.Plan(report, alerts, timers)];
            return new([.. commands.OfType<Command>()], now + Interval(state));
        }
    }

    /// <summary>The time between two evaluations.</summary>
    internal static TimeSpan Interval(ClusterState state) =>
        state.Swarm?.Spec.Notifications?.After / 6 is { } part && part < MaxInterval ? part : MaxInterval;

    internal static bool IsOn(ClusterState state) => state.Swarm is { Spec.Notifications: not null, IsPaused: false };
}
