using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Previews;

/// <summary>The leader's uptime at which a revision of a preview expires.</summary>
internal sealed record ExpiryTimer(ulong Revision, TimeSpan DueAt);

/// <summary>
/// Decides when previews expire. A lifetime is measured in the leader's uptime, so a clock that jumps deletes nothing. Only a new leader
/// has to read the stored deadlines.
/// </summary>
internal static class ExpiryPlan
{
    /// <summary>The name of the leader's removals in the audit trail.</summary>
    internal const string Author = "expiry";

    /// <summary>A new leader waits so long, or for a shorter lifetime: its clock may be wrong, and deploys have had to wait.</summary>
    internal static readonly TimeSpan TermGrace = TimeSpan.FromMinutes(10);

    /// <param name="known">The timers of the last call; null at the start of a term.</param>
    internal static Dictionary<string, ExpiryTimer> SetTimers(
        ClusterState state, IReadOnlyDictionary<string, ExpiryTimer>? known, DateTimeOffset now, TimeSpan uptime)
    {
        return state.Lifetimes.Values.Where(lifetime => lifetime.Deadline is not null).ToDictionary(
            lifetime => lifetime.Stack,
            lifetime => known?.GetValueOrDefault(lifetime.Stack) is { } timer && timer.Revision == lifetime.Revision
                ? timer
                : Start(lifetime),
            StringComparer.Ordinal);

        ExpiryTimer Start(StackLifetime lifetime) =>
            new(lifetime.Revision, uptime + (known is null ? FindRest(lifetime, now) : lifetime.ExpireAfter));
    }

    internal static Decision Plan(IReadOnlyDictionary<string, ExpiryTimer> timers, DateTimeOffset now, TimeSpan uptime) => new(
        [
            .. timers.Where(timer => timer.Value.DueAt <= uptime)
                .Select(timer => new ExpireStack(timer.Key, timer.Value.Revision) { At = now, By = Author }),
        ],
        timers.Count == 0 ? null : now + (timers.Values.Min(timer => timer.DueAt) - uptime));

    /// <summary>A deadline that seems to have passed days ago may come from a broken clock, so the lifetime then begins again.</summary>
    private static TimeSpan FindRest(StackLifetime lifetime, DateTimeOffset now)
    {
        var rest = lifetime.ExpiresAt - now;
        var ticks = rest < -LeaderClock.MaxLead ? long.MaxValue : Math.Max(rest.Ticks, TermGrace.Ticks);
        return TimeSpan.FromTicks(Math.Min(ticks, lifetime.ExpireAfter.Ticks));
    }
}
