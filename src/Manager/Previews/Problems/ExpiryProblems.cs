using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Previews.Problems;

/// <summary>Finds the previews that do not go away, and marks the problems that wake nobody.</summary>
internal static class ExpiryProblems
{
    /// <summary>A node that is down has its own problem, so the wait for it is a notice.</summary>
    internal static IEnumerable<ClusterProblem> List(StackLifetime lifetime)
    {
        var subject = new ProblemSubject(ProblemSubject.StackKind, lifetime.Stack, lifetime.Stack, lifetime.Stack);
        if (lifetime.IsSuspended)
            yield return ProblemTypes.PreviewSuspended.On(subject);
        if (lifetime.Removal?.Status is not { Error: { } error } status)
            yield break;
        yield return ProblemTypes.PreviewRemovalStuck.On(subject, ("error", error), ("down", status.AwaitsNodes)) with
        {
            Severity = status.AwaitsNodes ? ProblemSeverity.Notice : ProblemSeverity.Warning,
        };
    }

    /// <summary>A removal that is stuck is the cluster's problem: nobody watches a preview that has expired.</summary>
    internal static ClusterProblem Mark(ClusterState state, ClusterProblem problem) =>
        StackLifetime.IsPreview(state, problem.Stack) && problem.Type != ProblemTypes.PreviewRemovalStuck
            ? problem with { IsOfPreview = true }
            : problem;
}
