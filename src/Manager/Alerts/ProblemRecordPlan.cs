using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Standbys.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Alerts;

/// <summary>Decides which past problems the cluster keeps, and which events it announces.</summary>
internal static class ProblemRecordPlan
{
    /// <summary>Whether the problem is announced with its record, and has no alert.</summary>
    internal static bool Announces(ClusterProblem problem) => problem.Type.IsEvent || problem.Type == ProblemTypes.NodeFailedOver;

    /// <param name="alerts">The result of <see cref="AlertPlan"/> for the same report, as are the timers.</param>
    /// <returns>Null if nothing is to change.</returns>
    internal static EditProblems? Plan(ProblemReport report, EditAlerts? alerts, AlertTimers timers)
    {
        var records = report.State.ProblemRecords;
        if (records.Count + report.Past.Count == 0)
            return null;
        var past = report.Past.ToDictionary(problem => problem.Key, StringComparer.Ordinal);
        var removed = records.Values
            .Where(record => record.SilencedUntil is { } until ? until <= report.At
                : !(past.TryGetValue(record.Key, out var problem) && record.IsAbout(problem)) && !MayBeFoundAgain(report.State, record))
            .Select(record => record with { Problem = null }).ToList();

        // A failed run or a rollback needs no record: the service's status has it.
        var added = report.Problems.Where(problem => problem.IsPast && (problem.Type.IsEvent || !problem.Type.IsPast))
            .Where(problem => !records.ContainsKey(problem.Key)).Take(ProblemRecord.MaxCount - records.Count).ToList();
        var events = added.FindAll(problem => problem is { Type.IsEvent: true, NeedsPerson: true });
        events.AddRange(added.Where(FailoverProblems.IsWatchedEffect)
            .SelectMany(loss => FailoverProblems.ListAnnounced(report.Problems, loss)));

        // The alert of its node tells of a failover, unless that alert is older or never comes.
        foreach (var failover in report.Problems.Where(problem => IsNewFailover(report, problem)))
        {
            var isInAlert = alerts?.Firing.Any(alert => alert.Key == failover.CausedBy) == true;
            if (!isInAlert && ShouldWait(report, failover, timers))
                continue;
            added.Add(failover);
            if (!isInAlert && failover.SilencedUntil is null)
                events.Add(failover);
        }

        return removed.Count + added.Count == 0 ? null : new()
        {
            At = report.At, Removed = removed,
            Added = added.ConvertAll(problem =>
                new ProblemRecord(problem.Key) { Problem = problem with { SilencedUntil = null, CausedBy = null, Effects = null } }),
            Events = events.ConvertAll(problem => AlertText.From(problem, problem.Since ?? report.At) with { IsEvent = true }),
        };
    }

    /// <summary>
    /// A volume's event is found only for a day, so a clock that is ahead hides it until that clock is corrected. Its acknowledgement
    /// therefore stays as long as its evidence, unless new events need the space.
    /// </summary>
    private static bool MayBeFoundAgain(ClusterState state, ProblemRecord record) =>
        record is { IsAcknowledged: true, Problem: { Kind: ProblemSubject.Volume, Type.IsEvent: true, Since: { } since } past }
        && state.ProblemRecords.Count < ProblemRecord.MaxCount / 2 && state.Volumes.TryGetValue(past.SubjectId, out var volume)
        && VolumeProblems.List(state, volume, since).Exists(found => found.Key == record.Key && record.IsAbout(found));

    private static bool IsNewFailover(ProblemReport report, ClusterProblem problem) =>
        problem.Type == ProblemTypes.NodeFailedOver && report.State.ProblemRecords.GetValueOrDefault(problem.Key)?.IsAbout(problem) != true;

    private static bool ShouldWait(ProblemReport report, ClusterProblem failover, AlertTimers timers) =>
        timers.Pending.ContainsKey(failover.CausedBy ?? "")
        || (report.At - failover.Since < FailoverProblems.SettleTime && FailoverProblems.IsUnderWay(report.State, failover));
}
