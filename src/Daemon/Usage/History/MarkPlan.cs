using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>A problem that lasts, and the time at which its mark was last stored.</summary>
internal sealed record OpenMark(HistoryMark Mark, DateTimeOffset StoredAt);

/// <summary>Decides which marks a manager stores, and joins those of all managers.</summary>
internal static class MarkPlan
{
    internal const int MaxMarks = 500;

    /// <summary>The mark of a problem that lasts is stored again after this time, so that a crash loses little of it.</summary>
    internal static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(10);

    private const int MaxTextLength = 300;

    /// <summary>
    /// The problems of services, routes and nodes as marks that end now. Everybody who may see the subject may read the text.
    /// </summary>
    internal static IEnumerable<HistoryMark> ListProblems(IReadOnlyList<ClusterProblem> problems, DateTimeOffset now)
    {
        var byKey = problems.ToDictionary(problem => problem.Key, StringComparer.Ordinal);
        foreach (var problem in problems.Where(one => one.Kind is ProblemSubject.Service or ProblemSubject.Route or ProblemSubject.Node))
        {
            if (problem.IsPast || (problem.Severity == ProblemSeverity.Notice && problem.Type != ProblemTypes.NodeRestarting))
                continue;
            var cause = byKey.GetValueOrDefault(problem.CausedBy ?? "");
            var isShown = cause is not null && (cause.Kind == ProblemSubject.Node || cause.Stack == problem.Stack);
            var text = isShown ? $"{problem.Rendered().Summary}, because {Describe(cause!)}" : Describe(problem);
            yield return new($"{problem.Key}/{problem.Code}", problem.SubjectId, problem.Since ?? now, text[..Math.Min(text.Length, MaxTextLength)])
            {
                Severity = problem.Severity, Until = now,
            };
        }
    }

    /// <summary>A mark is stored when its problem begins, while it lasts, and when it has ended.</summary>
    internal static (List<HistoryMark> ToStore, Dictionary<string, OpenMark> Open) Follow(
        IReadOnlyDictionary<string, OpenMark> before, IEnumerable<HistoryMark> present, DateTimeOffset now)
    {
        var (due, open) = (new List<HistoryMark>(), new Dictionary<string, OpenMark>(StringComparer.Ordinal));
        foreach (var mark in present)
        {
            var known = before.GetValueOrDefault(mark.Key);
            var next = known is null ? mark : Join(known.Mark, mark);
            var isDue = known is null || now - known.StoredAt >= RepeatInterval;
            open[mark.Key] = new(next, isDue ? now : known!.StoredAt);
            if (isDue)
                due.Add(next);
        }

        var ended = before.Values.Where(one => !open.ContainsKey(one.Mark.Key));
        due.AddRange(ended.Where(one => one.Mark.Until > one.StoredAt).Select(one => one.Mark));
        return (due, open);
    }

    /// <summary>The newest marks in the range. Those of one key become one if they are less than a step apart.</summary>
    internal static List<HistoryMark> Merge(IEnumerable<HistoryMark> marks, HistoryRange range)
    {
        var merged = new List<HistoryMark>();
        var inRange = marks.Where(mark => mark.At < range.Until && (mark.Until ?? mark.At) >= range.From);
        foreach (var mark in inRange.OrderBy(mark => mark.Key, StringComparer.Ordinal).ThenBy(mark => mark.At))
        {
            if (merged is [.., var last] && last.Key == mark.Key && mark.At <= (last.Until ?? last.At).AddSeconds(range.StepSeconds))
                merged[^1] = Join(last, mark);
            else
                merged.Add(mark);
        }

        return [.. merged.OrderBy(mark => mark.At).TakeLast(MaxMarks)];
    }

    /// <summary>The text is that of the worst time.</summary>
    private static HistoryMark Join(HistoryMark first, HistoryMark later) => (later.Severity <= first.Severity ? later : first) with
    {
        At = first.At, Until = later.Until > first.Until ? later.Until : first.Until,
    };

    private static string Describe(ClusterProblem problem) => problem.Rendered() is var texts && problem.IsConfidential
        ? texts.Summary ?? ""
        : $"{texts.Summary}: {texts.Message}";
}
