using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Alerts;

/// <summary>Decides which past problems the cluster keeps, and which events it announces.</summary>
internal static class ProblemRecordPlan
{
    /// <summary>An older manager could not read the entries. Events are then alerts like any other.</summary>
    internal static bool IsOn(ClusterState state) => ClusterCapabilities.ProblemCodes.IsAvailable(state.NodeIndex.Outdated.Values);

    /// <returns>Null if nothing is to change.</returns>
    internal static EditProblems? Plan(ProblemReport report)
    {
        var records = report.State.ProblemRecords;
        if (records.Count + report.Past.Count == 0 || !IsOn(report.State))
            return null;
        var past = report.Past.ToDictionary(problem => problem.Key, StringComparer.Ordinal);
        var removed = records.Values
            .Where(record => record.SilencedUntil is { } until ? until <= report.At
                : !(past.TryGetValue(record.Key, out var problem) && record.IsAbout(problem)))
            .Select(record => record with { Problem = null }).ToList();

        // A failed run or a rollback needs no record: the service's status has it.
        var added = report.Problems.Where(problem => problem.IsPast && (problem.Type.IsEvent || !problem.Type.IsPast))
            .Where(problem => !records.ContainsKey(problem.Key)).Take(ProblemRecord.MaxCount - records.Count).ToList();
        return removed.Count + added.Count == 0 ? null : new()
        {
            At = report.At, Removed = removed,
            Added = added.ConvertAll(problem =>
                new ProblemRecord(problem.Key) { Problem = problem with { SilencedUntil = null, CausedBy = null, Effects = null } }),
            Events =
            [
                .. from problem in added
                   where problem is { Type.IsEvent: true, NeedsPerson: true }
                   select AlertText.From(problem, problem.Since ?? report.At) with { IsEvent = true },
            ],
        };
    }
}
