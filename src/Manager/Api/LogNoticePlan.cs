using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Api;

/// <summary>Words the lines that a log lacks: one sentence for each reason, whatever the number of nodes.</summary>
internal static class LogNoticePlan
{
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

    /// <summary>The logs that a search reads. The notices say which of their lines are missing.</summary>
    internal static string DescribeScope(LogSelection logs, ClusterState state)
    {
        var nodes = logs.Recorded.Select(task => state.Nodes.GetValueOrDefault(task.NodeId)).OfType<Node>()
            .Concat(logs.Archives.Where(archive => archive.Summary.Sample is not null).Select(archive => archive.Node))
            .DistinctBy(node => node.Id).ToList();
        var subject = logs.Scope.Task is { } one ? $"task {one}" : $"all running and ended tasks of {logs.Service.Spec.Name}";
        var from = Decision.Later(logs.Query.Since ?? default, logs.Service.CreatedAt);
        return $"searched {subject} on {(nodes.Count == 0 ? "no node" : Names(nodes))}, "
            + $"from {(from == default ? "the start" : Time(from))} until {(logs.Query.Until is { } until ? Time(until) : "now")}";
    }

    private static string Time(DateTimeOffset time) => FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-ddTHH:mm:ss}Z");

    private static string Names(List<NodeArchive> nodes) => Names(nodes.ConvertAll(one => one.Node));

    private static string Names(List<Node> nodes) =>
        string.Join(", ", nodes.Select(NodeFaults.NameOf).Order(StringComparer.Ordinal).Take(MaxNames))
        + (nodes.Count > MaxNames ? FormattableString.Invariant($" and {nodes.Count - MaxNames} more nodes") : "");
}
