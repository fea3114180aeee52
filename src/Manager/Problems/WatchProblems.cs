using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the watched branches whose newest commit may not have arrived. Nobody waits for the exit code of their runs.</summary>
internal static class WatchProblems
{
    internal static IEnumerable<ClusterProblem> List(Config config)
    {
        if (BuildWatch.FromConfig(config.Spec) is not { } watch)
            yield break;

        // The error itself stays in the log, because it may quote the repository or a command's output.
        ProblemSubject subject = watch.Deploys
            ? new(ProblemSubject.StackKind, watch.Name, watch.Name, watch.Name)
            : new(ProblemSubject.Cluster, "", watch.Name);
        var command = ("command", (object?)(watch.Deploys ? "stack" : "build"));
        if (watch.Problem.Length > 0)
            yield return ProblemTypes.WatchCannotRead.On(subject, ("part", watch.Name), command, ("since", watch.At)) with { Since = watch.At };
        else if (watch.HasFailed)
            yield return ProblemTypes.WatchFailed.On(subject, ("part", watch.Name), command, ("state", watch.State)) with { Since = watch.At };
    }
}
