using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Alerts;

/// <summary>A difference between a symptom and the stored alert, which has not lasted long enough yet.</summary>
/// <param name="IsEnd">The alert is to be resolved. Otherwise it is to fire, or to become critical.</param>
/// <param name="Since">The leader's uptime when the difference appeared.</param>
internal readonly record struct PendingAlert(bool IsEnd, TimeSpan Since);

/// <summary>The leader's memory between two evaluations. A new leader begins without one, and so waits the full time again.</summary>
/// <param name="NotifiedAt">The leader's uptime at its last notification.</param>
internal sealed record AlertTimers(IReadOnlyDictionary<string, PendingAlert> Pending, TimeSpan? NotifiedAt)
{
    internal static AlertTimers None { get; } = new(new Dictionary<string, PendingAlert>(StringComparer.Ordinal), null);
}

/// <summary>Decides which alerts fire and which are resolved. Periods are measured in uptime, so they ignore jumps of the clock.</summary>
internal static class AlertPlan
{
    /// <summary>Further problems share one alert, and get their own as others are resolved.</summary>
    internal const int MaxAlerts = 1000;

    private const string Overflow = $"{AlertKeys.OfCluster}/overflow";

    /// <returns>The command is null if nothing is due.</returns>
    internal static (EditAlerts? Command, AlertTimers Timers) Plan(
        ClusterState state, IEnumerable<Symptom> symptoms, AlertTimers timers, TimeSpan uptime, DateTimeOffset now)
    {
        var after = state.Swarm!.Spec.Notifications!.After;
        var found = symptoms.DistinctBy(s => s.Key, StringComparer.Ordinal).ToDictionary(s => s.Key, StringComparer.Ordinal);
        if (found.Values.Count(s => !s.IsInconclusive) is > MaxAlerts and var count)
        {
            found[Overflow] = new(
                Overflow, "cluster", FormattableString.Invariant($"the cluster has {count} problems"),
                FormattableString.Invariant($"only {MaxAlerts} of them get an alert: orch top lists all")) { IsCritical = true };
        }

        var pending = found.Values.Where(s => IsWorse(s, state.Alerts.GetValueOrDefault(s.Key))).Select(s => (s.Key, IsEnd: false))
            .Concat(state.Alerts.Keys.Where(key => !found.ContainsKey(key)).Select(key => (Key: key, IsEnd: true)))
            .ToDictionary(
                change => change.Key,
                change => timers.Pending.TryGetValue(change.Key, out var old) && old.IsEnd == change.IsEnd
                    ? old
                    : new PendingAlert(change.IsEnd, uptime),
                StringComparer.Ordinal);
        if (uptime - timers.NotifiedAt < after || !pending.Values.Any(change => uptime - change.Since >= after))
            return (null, timers with { Pending = pending });

        // One failure has effects that appear over some seconds. They go into the same notification.
        var due = pending.Where(change => uptime - change.Value.Since >= after / 2)
            .ToLookup(change => change.Value.IsEnd, change => (change.Key, At: now - (uptime - change.Value.Since)));
        List<Alert> resolved = [.. due[true].Select(end => new Alert { Key = end.Key, Until = end.At })];
        var capacity = MaxAlerts - state.Alerts.Keys.Count(key => key != Overflow) + resolved.Count(alert => alert.Key != Overflow);
        List<Alert> firing =
        [
            .. AlertKeys.InOrder(due[false].Select(start => found[start.Key].ToAlert(start.At)))
                .Where(alert => alert.Key == Overflow || state.Alerts.ContainsKey(alert.Key) || capacity-- > 0),
        ];
        foreach (var alert in firing.Concat(resolved))
            pending.Remove(alert.Key);
        return firing.Count + resolved.Count == 0
            ? (null, timers with { Pending = pending })
            : (new EditAlerts { At = now, Firing = firing, Resolved = resolved }, new(pending, uptime));
    }

    private static bool IsWorse(Symptom symptom, Alert? stored) =>
        !symptom.IsInconclusive && (stored is null || (symptom.IsCritical && !stored.IsCritical));
}
