using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Holds back the problems that may still be a normal step, and the effects of a cause that has just ended.</summary>
internal sealed class ProblemDelays
{
    /// <summary>A service, its requests and a standby copy need this long to be seen to work again.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(45);

    /// <summary>The last time at which a problem had a cause, by its key and code.</summary>
    private Dictionary<(string Key, string Code), DateTimeOffset> causedAt = [];
    private DateTimeOffset? firstCall;

    /// <summary>Some problems are held back only because this manager has not watched them for long enough. They may be old.</summary>
    internal bool MayHideOld { get; private set; }

    /// <returns>The keys of the problems that are not shown yet.</returns>
    internal HashSet<string> FindEarly(IReadOnlyList<ClusterProblem> problems, DateTimeOffset now)
    {
        firstCall ??= now;
        var early = problems.Where(problem => problem.CausedBy is null && IsEarly(problem, now)).ToList();
        MayHideOld = early.Exists(problem => problem.Since == firstCall && problem.Severity != ProblemSeverity.Notice);
        var before = causedAt;
        causedAt = [];
        foreach (var problem in problems.Where(Recovers))
        {
            if (problem.CausedBy is not null)
            {
                causedAt[(problem.Key, problem.Code)] = now;
            }
            else if (before.TryGetValue((problem.Key, problem.Code), out var last) && now - last < RecoveryTime)
            {
                causedAt[(problem.Key, problem.Code)] = last;
                early.Add(problem);
            }
        }

        var keys = early.Select(problem => problem.Key).ToHashSet(StringComparer.Ordinal);
        var effects = problems.Where(problem => problem.CausedBy is { } cause && keys.Contains(cause)).ToList();
        keys.UnionWith(effects.Select(problem => problem.Key));
        return keys;
    }

    private static bool Recovers(ClusterProblem problem) =>
        problem.Code is nameof(ProblemTypes.RequestsFailing) or nameof(ProblemTypes.StandbyStale)
        || problem is { IsPast: false, Type.Aspect: ProblemTypes.TasksAspect };

    /// <summary>
    /// The delay of a task's wait has passed already: it counts for each task. So has that of a node that is marked down.
    /// </summary>
    private static bool IsEarly(ClusterProblem problem, DateTimeOffset now) =>
        problem is { Tasks.Count: 0, IsPast: false, Type.Delay.Ticks: > 0 } && now - problem.Since < problem.Type.Delay
        && problem.Argument("down") is null && problem.Argument("lost") is null;
}
