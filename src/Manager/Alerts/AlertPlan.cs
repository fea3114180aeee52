using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Alerts;

/// <summary>A difference between a problem and the stored alert, which has not lasted long enough yet.</summary>
/// <param name="IsEnd">The alert is to be resolved. Otherwise it is to fire, for the first time or again.</param>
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

    private const string Overflow = $"{ProblemSubject.Cluster}/overflow";

    /// <returns>The command is null if nothing is due.</returns>
    internal static (EditAlerts? Command, AlertTimers Timers) Plan(ProblemReport report, AlertTimers timers, TimeSpan uptime)
    {
        var (state, now) = (report.State, report.At);
        var after = state.Swarm!.Spec.Notifications!.After;

        // Events, failovers and the lack of a leader have their own announcements.
        var found = report.Problems
            .Where(problem => problem.Type != ProblemTypes.NoLeader && !ProblemRecordPlan.Announces(problem))
            .ToDictionary(problem => problem.Key, StringComparer.Ordinal);
        if (found.Values.Count(problem => problem.NeedsPerson) is > MaxAlerts and var count)
            found[Overflow] =
                ProblemTypes.TooManyProblems.On(new(ProblemSubject.Cluster, "", "cluster"), ("count", count), ("limit", MaxAlerts));

        // A notice, an effect or a silenced problem fires no alert, and resolves none.
        var pending = found.Values
            .Where(problem => problem.NeedsPerson && AlertSteps.IsNew(
                state.Alerts.GetValueOrDefault(problem.Key), problem.Code, problem.Severity == ProblemSeverity.Critical))
            .Select(problem => (problem.Key, IsEnd: false))
            .Concat(state.Alerts.Keys.Where(key => !found.ContainsKey(key) && !IsUnknown(report, key))
                .Select(key => (Key: key, IsEnd: true)))
            .ToDictionary(
                change => change.Key,
                change => timers.Pending.TryGetValue(change.Key, out var old) && old.IsEnd == change.IsEnd
                    ? old
                    : new PendingAlert(change.IsEnd, uptime),
                StringComparer.Ordinal);
        var ready = pending.Where(change => !AwaitsFailover(change.Key, change.Value)).ToList();
        if (uptime - timers.NotifiedAt < after || !ready.Exists(change => uptime - change.Value.Since >= after))
            return (null, timers with { Pending = pending });

        // One failure has effects that appear over some seconds. They go into the same notification.
        var due = ready.Where(change => uptime - change.Value.Since >= after / 2)
            .ToLookup(change => change.Value.IsEnd, change => (change.Key, At: now - (uptime - change.Value.Since)));
        List<Alert> resolved = [.. due[true].Select(end => new Alert { Key = end.Key, Until = end.At })];
        var capacity = MaxAlerts - state.Alerts.Keys.Count(key => key != Overflow) + resolved.Count(alert => alert.Key != Overflow);
        List<Alert> firing =
        [
            .. AlertKeys.InOrder(due[false].Select(start => AlertText.From(found[start.Key], start.At)))
                .Where(alert => alert.Key == Overflow || state.Alerts.ContainsKey(alert.Key) || capacity-- > 0),
        ];
        foreach (var alert in firing.Concat(resolved))
            pending.Remove(alert.Key);
        return firing.Count + resolved.Count == 0
            ? (null, timers with { Pending = pending })
            : (new EditAlerts { At = now, Firing = firing, Resolved = resolved }, new(pending, uptime));

        bool AwaitsFailover(string key, PendingAlert change) =>
            !change.IsEnd && uptime - change.Since < after + FailoverProblems.SettleTime && FailoverProblems.IsUnderWay(state, found[key]);
    }

    private static bool IsUnknown(ProblemReport report, string key) =>
        report.Unknown.Contains(key) || report.Unknown.Contains(string.Join('/', key.Split('/').Take(3)));
}
