using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Standbys.Problems;

/// <summary>Makes one notice of all diverged copies of a stack, with the space that they take.</summary>
internal static class DivergedCopyProblems
{
    internal static IEnumerable<ClusterProblem> List(ClusterState state, List<(DivergedCopy Copy, long? Bytes)> copies) =>
        from listed in copies
        group listed by listed.Copy.Owner into owned
        let nodes = owned.Select(one => VolumeReasons.Hostname(state, one.Copy.Node)).Distinct(StringComparer.Ordinal)
        select ProblemTypes.DivergedCopiesKept.On(
            owned.Key, ("stack", owned.Key.Stack is not null), ("count", owned.Count()), ("many", owned.Count() > 1),
            ("nodes", OnlyCopyText.Join([.. nodes.Order(StringComparer.Ordinal)])),
            ("size", DescribeTotal([.. owned.Select(one => one.Bytes)])));

    /// <summary>Null while no node has given a size.</summary>
    private static string? DescribeTotal(List<long?> sizes)
    {
        if (sizes.TrueForAll(size => size is null))
            return null;
        var total = HumanSize.FormatDecimal(sizes.Sum(size => size ?? 0));
        return sizes.Contains(null) ? $"at least {total}" : total;
    }
}
