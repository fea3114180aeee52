using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State;

/// <summary>The dependencies of a <see cref="LeaderLoop"/> and of its plan.</summary>
internal sealed record LeaderContext(Cluster Cluster, TimeProvider Time, ILogger Log)
{
    /// <summary>Completes when the cluster is not paused. A loop that acts on anything outside the cluster begins with it.</summary>
    internal async Task WaitUntilResumedAsync(CancellationToken stop)
    {
        for (var state = Cluster.Current; state.IsPaused;)
            state = await Cluster.NewerThanAsync(state, StateParts.Members, stop);
    }
}

/// <summary>
/// Runs a plan while this manager leads: proposes each of its commands as an entry, and asks it again. Without commands the loop sleeps
/// until one of the parts changes, until the plan's time, or until <see cref="Wakeup"/> is set.
/// </summary>
/// <remarks>
/// If a proposal is refused or the cluster is unavailable, the loop backs off and asks the plan again, whether or not the state has
/// changed. The failure becomes a condition of the node if it lasts. An exception of the plan ends the loop, because the plan's own state
/// may be broken.
/// </remarks>
/// <param name="name">A noun for the log, and the subject of the condition.</param>
internal sealed class LeaderLoop(string name, StateParts parts, LeaderContext leader)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(5) };

    /// <summary>A timer does not notice that the clock was set.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    private int failures;

    /// <summary>For what the plan reads beside the state. A plan with more to do sets it itself.</summary>
    internal Wakeup Wakeup { get; init; } = new();

    /// <summary>Whether the last commands were not all stored.</summary>
    internal bool HasFailed => failures > 0;

    /// <param name="plan">Gets the newest state and the time of the <see cref="LeaderClock"/>. Null ends the loop.</param>
    internal Task RunAsync(Func<ClusterState, DateTimeOffset, Decision?> plan, CancellationToken stop) =>
        RunStepsAsync((state, now) => new(plan(state, now)), stop);

    /// <summary>For a plan whose steps call others. If one finds the cluster unavailable, that counts as a failed proposal.</summary>
    internal async Task RunStepsAsync(Func<ClusterState, DateTimeOffset, ValueTask<Decision?>> step, CancellationToken stop)
    {
        for (failures = 0; ;)
        {
            stop.ThrowIfCancellationRequested();
            var (state, now) = (leader.Cluster.Current, leader.Cluster.Clock.Now(leader.Time));
            string? failure = null;
            try
            {
                if (await step(state, now) is not { } decision)
                    return;
                if (decision.Commands.Count == 0)
                {
                    var sleep = decision.WakeAt - now;
                    using (parts == StateParts.None ? null : leader.Cluster.WakeOnChange(state, parts, Wakeup))
                        await Wakeup.WaitAsync(sleep > MaxSleep ? MaxSleep : sleep, leader.Time, stop);
                    continue;
                }

                // Never forwarded: a deposed leader has planned from a state that may be outdated.
                foreach (var command in decision.Commands)
                    failure = (await leader.Cluster.ProposeAsLeaderAsync(command, stop)).Refusal?.Message ?? failure;
            }
            catch (Exception unavailable) when (unavailable is ClusterUnavailableException or ManagersException)
            {
                failure = unavailable.Message;
            }

            if (failure is null && failures > 0)
                leader.Log.Failures()?.Succeed(name);
            failures = failure is null ? 0 : failures + 1;
            if (failure is null)
                continue;
            leader.Log.ChangesNotStored(name, failure);
            leader.Log.Failures()?.Fail(name, $"the changes for {name} are not stored: {failure}");
            await Task.Delay(Retry.Delay(failures, 0), leader.Time, stop);
        }
    }
}
