using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Alerts;

/// <summary>Fires and resolves alerts while this manager leads. Without receivers it only waits for a change of the settings.</summary>
internal sealed class AlertLoop(Cluster cluster, Func<ManagersView> managers, TimeProvider time)
{
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(5);

    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var state = cluster.Current;
            try
            {
                await (IsOn(state) ? WatchAsync(stop) : cluster.NewerThanAsync(state, StateParts.Members, stop));
            }
            catch (ClusterUnavailableException)
            {
                await Task.Delay(MaxInterval, time, stop); // this manager does not lead at the moment
            }
        }
    }

    /// <summary>The time between two evaluations.</summary>
    internal static TimeSpan Interval(NotificationConfig config) => config.After / 6 < MaxInterval ? config.After / 6 : MaxInterval;

    /// <summary>An older manager could not read the entries.</summary>
    internal static bool IsOn(ClusterState state) =>
        state.Swarm?.Spec.Notifications is not null && ClusterCapabilities.Notifications.IsAvailable(state.NodeIndex.Outdated.Values);

    private async Task WatchAsync(CancellationToken stop)
    {
        var (started, timers, finder) = (time.GetTimestamp(), AlertTimers.None, new AlertFinder());
        while (cluster.Current is var state && IsOn(state))
        {
            var now = time.GetUtcNow();
            (var command, timers) = AlertPlan.Plan(state, finder.Find(state, managers(), now), timers, time.GetElapsedTime(started), now);
            if (command is not null && (await cluster.ProposeAsLeaderAsync(command, stop)).Refusal is { } refusal)
                throw new InvalidOperationException($"the alerts were not stored: {refusal.Message}");
            await Task.Delay(Interval(state.Swarm!.Spec.Notifications!), time, stop);
        }
    }
}
