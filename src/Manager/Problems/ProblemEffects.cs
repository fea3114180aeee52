using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Makes one problem of one event: a cause stands for its effects, and is as severe as the worst present one.</summary>
internal static class ProblemEffects
{
    private const int MaxListed = 8;

    /// <summary>
    /// Gives each effect the key of its cause. A planned stop stays a notice, and is added if only its effects were found.
    /// </summary>
    internal static List<ClusterProblem> Link(ClusterState state, List<ClusterProblem> problems, DateTimeOffset now)
    {
        if (problems.Count == 0)
            return problems;
        var causes = new ProblemCauses(state, problems, now);
        var roots = problems.ConvertAll(problem => problem.Severity == ProblemSeverity.Notice ? null : causes.FindRoot(problem));
        var linked = problems.Zip(
            roots, (problem, root) => root is null ? problem : SilenceCauses.AddToEffect(problem, root) with { CausedBy = root.Key })
            .ToList();
        var critical = linked.Where(problem => problem is { Severity: ProblemSeverity.Critical, SilencedUntil: null, IsPast: false })
            .Where(problem => !problem.IsOfPreview)
            .Select(problem => problem.CausedBy).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. linked.UnionBy(roots.OfType<ClusterProblem>(), problem => problem.Key, StringComparer.Ordinal).Select(problem =>
                problem.Severity == ProblemSeverity.Warning && critical.Contains(problem.Key)
                    ? problem with { Severity = ProblemSeverity.Critical }
                    : problem),
        ];
    }

    /// <summary>Lists with each cause those of these problems that it has caused. An effect whose cause is missing stands alone.</summary>
    /// <param name="listsPreviews">False for the lines that alerts carry.</param>
    internal static List<ClusterProblem> Describe(IReadOnlyList<ClusterProblem> problems, bool listsPreviews = true)
    {
        var keys = problems.Select(problem => problem.Key).ToHashSet(StringComparer.Ordinal);
        var byCause = problems.Where(problem => listsPreviews || !problem.IsOfPreview)
            .ToLookup(problem => problem.CausedBy, StringComparer.Ordinal);
        return
        [
            .. problems.Select(problem => problem with
            {
                CausedBy = problem.CausedBy is { } cause && keys.Contains(cause) ? cause : null,
                Effects = byCause.Contains(problem.Key) ? ListLines(problem, [.. byCause[problem.Key]]) : null,
            }),
        ];
    }

    /// <summary>A failover comes first, and speaks for the lost writes and former copies of its volumes.</summary>
    private static List<string>? ListLines(ClusterProblem cause, List<ClusterProblem> effects)
    {
        if (effects.Append(cause).Any(problem => problem.Type == ProblemTypes.NodeFailedOver))
            effects.RemoveAll(effect => effect.Argument("epoch") is not null);
        var lines = effects.OrderBy(effect => effect.IsOfPreview ? 1 : 0)
            .ThenBy(effect => effect.Type == ProblemTypes.NodeFailedOver ? -1 : (int)effect.Severity)
            .Select(effect => effect.EffectLine).Distinct().ToList();
        if (lines.Count > MaxListed)
            return [.. lines[..MaxListed], FormattableString.Invariant($"and {lines.Count - MaxListed} more")];
        return lines.Count > 0 ? lines : null;
    }
}
