using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.State;

/// <summary>Reads the keys of alerts and of problems' records, which begin with <c>KIND/SUBJECT</c>.</summary>
internal static class AlertKeys
{
    /// <summary>The ids of the subjects of one kind that have an alert or a record.</summary>
    internal static IEnumerable<string> Subjects(ClusterState state, string kind) =>
        Subjects(state.Alerts.From($"{kind}/").Select(entry => entry.Key), kind)
            .Concat(Subjects(state.ProblemRecords.From($"{kind}/").Select(entry => entry.Key), kind));

    /// <summary>Causes first, so that a lost node is named above the thousand services that it has taken down.</summary>
    internal static IEnumerable<Alert> InOrder(IEnumerable<Alert> alerts) => alerts.OrderBy(alert => ProblemSubject.Rank(alert.Kind))
        .ThenBy(alert => !alert.IsCritical).ThenBy(alert => alert.Name, StringComparer.Ordinal)
        .ThenBy(alert => alert.Key, StringComparer.Ordinal);

    private static IEnumerable<string> Subjects(IEnumerable<string> keys, string kind) =>
        keys.Select(key => key.Split('/')).TakeWhile(parts => parts[0] == kind).Select(parts => parts[1]);
}
