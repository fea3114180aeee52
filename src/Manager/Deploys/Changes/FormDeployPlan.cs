using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Gives a watch the result of the deploy that its form has begun. No run of the watch waits for that deploy.</summary>
public static class FormDeployPlan
{
    /// <param name="now">After the cluster has accepted the deploy.</param>
    internal static BuildWatch Begin(BuildWatch watch, string commit, DateTimeOffset now) =>
        watch with { Commit = commit, State = Deploying(commit), At = now };

    /// <summary>Returns the watch as it is unless that deploy has ended. A run under way still has the commit before its own.</summary>
    public static BuildWatch Follow(BuildWatch watch, ClusterState state)
    {
        if (watch.State != Deploying(watch.Commit) || state.Deploys.GetValueOrDefault(watch.Name) is not { } last)
            return watch;
        var commit = BuildWatch.Shorten(watch.Commit);
        return last.Earlier.Prepend(last.Status).FirstOrDefault(deploy => deploy.StartedAt <= watch.At) switch
        {
            { HasEnded: false } => watch,
            { HasSucceeded: false } failed =>
                watch with { State = $"{BuildWatch.FailedTo}deploy {commit}", Log = failed.Failure?.Message ?? "" },
            _ => watch with { State = $"{BuildWatch.Deployed} {commit}" },
        };
    }

    private static string Deploying(string commit) => $"deploying {BuildWatch.Shorten(commit)}";
}
