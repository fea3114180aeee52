using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.State;

/// <summary>A past problem that outlasts its evidence in the state or was acknowledged, or a silence.</summary>
/// <param name="Key">That of the problem, or a <see cref="SilenceKey"/>.</param>
internal sealed record ProblemRecord(string Key)
{
    /// <summary>The leader keeps no further events beyond this number of records, and refuses further silences.</summary>
    internal const int MaxCount = 2000;

    /// <summary>Null for a silence.</summary>
    public ClusterProblem? Problem { get; init; }

    public bool IsAcknowledged { get; init; }

    public DateTimeOffset? SilencedUntil { get; init; }

    /// <param name="subject">Empty for all subjects.</param>
    internal static string SilenceKey(string code, string subject) => $"silence/{code}/{subject}";

    /// <summary>A later occurrence of a past problem has the same key, and another start. A present one ends its record.</summary>
    internal bool IsAbout(ClusterProblem problem) =>
        Problem?.Code == problem.Code && (problem.IsPast ? Problem.Since == problem.Since : problem.Type.IsAcceptable);
}
