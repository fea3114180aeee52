using Orchestrator.Shared.Model.Failures;

namespace Orchestrator.Manager.Api;

/// <summary>Words the lines that a log lacks: one sentence for each reason, whatever the number of nodes.</summary>
internal static class LogNoticePlan
{
    internal const string Outdated = "of a version that keeps no logs of ended tasks";

    private const int MaxNames = 5;

    internal static List<string> Describe(string service, IReadOnlyList<NodeArchive> nodes)
    {
        var notices = new List<string>();
        var reasons = nodes.SelectMany(node => node.Summary.Gaps).GroupBy(gap => gap.Reason, StringComparer.Ordinal);
        foreach (var gaps in reasons.OrderBy(same => same.Min(gap => gap.From)))
        {
            var names = Names([.. nodes.Where(node => node.Summary.Gaps.Any(gap => gap.Reason == gaps.Key))]);
            notices.Add($"some lines of {service} from {Time(gaps.Min(gap => gap.From))} to {Time(gaps.Max(gap => gap.To))} "
                + $"are gone on {names}: {gaps.Key}");
        }

        foreach (var same in nodes.Where(node => node.Problem is not null).GroupBy(node => node.Problem!, StringComparer.Ordinal))
            notices.Add($"lines of {service} may be missing: {Names([.. same])} {(same.Skip(1).Any() ? "are" : "is")} {same.Key}");
        return notices;
    }

    private static string Time(DateTimeOffset time) => FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-ddTHH:mm:ss}Z");

    private static string Names(List<NodeArchive> nodes) =>
        string.Join(", ", nodes.Select(one => NodeFaults.NameOf(one.Node)).Order(StringComparer.Ordinal).Take(MaxNames))
        + (nodes.Count > MaxNames ? FormattableString.Invariant($" and {nodes.Count - MaxNames} more nodes") : "");
}
