using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Deploys;

/// <summary>Decides whether a stack's release has a critical problem of its own, although its deploy has succeeded.</summary>
/// <param name="problems">The stack's critical problems.</param>
internal sealed class ReleaseVerdictPlan(ClusterState state, string stack, IReadOnlyList<ClusterProblem> problems, DateTimeOffset now)
{
    /// <summary>A release that has run for this long before its problem has served.</summary>
    internal static readonly TimeSpan TrialTime = TimeSpan.FromHours(1);

    /// <summary>A single crash and its restart end sooner.</summary>
    private static readonly TimeSpan MinDuration = LongWaits.FromSeconds(60);

    /// <summary>The time in which a failed request reaches the leader, by the proxy's status and the node's heartbeat.</summary>
    private static readonly TimeSpan SampleDelay = TimeSpan.FromSeconds(12);

    /// <summary>A node that was lost longer before has had its tasks replaced.</summary>
    private static readonly TimeSpan RecentLoss = TimeSpan.FromMinutes(5);

    /// <summary>The cluster cannot see every dependency, so a fault of a node or a volume excuses all problems of the stack.</summary>
    internal bool HasOutsideCause()
    {
        var hasLostNode = state.Nodes.Values
            .Any(node => node.Status is { State: not NodeState.Ready, SilentSince: { } since } && now - since < RecentLoss);
        return hasLostNode || problems.Any(problem => problem.Kind == ProblemSubject.Volume || IsOfNodes(problem));
    }

    /// <param name="errors">The last time at which most requests failed, by service.</param>
    /// <param name="excusedAt">The last time at which the stack <see cref="HasOutsideCause"/>.</param>
    internal JudgeRelease? FindFailure(IReadOnlyDictionary<ServiceId, DateTimeOffset> errors, DateTimeOffset excusedAt)
    {
        var own = problems.Where(IsOwn).ToList();
        var isDeploying = state.Deploys.GetValueOrDefault(stack) is { Status.HasEnded: false };
        if (own.Count == 0 || isDeploying || !state.StackHistories.ContainsKey(stack))
            return null;
        var history = VersionVerdicts.Read(state, stack);
        if (history.Revisions is not [.., { Stamp: { Verdict: VersionVerdict.Worked } newest }])
            return null;

        // A scaling or a restart begins no other trial, and it repairs the verdict only if it repairs the problem.
        var versions = history.Revisions.Reverse().Select(revision => revision.Stamp)
            .TakeWhile(stamp => stamp.Number == newest.Number || ReleaseContent.IsSame(history, stamp.Number, newest.Number)).ToList();
        var first = versions.TakeWhile(stamp => stamp.Verdict == VersionVerdict.Worked).Last();
        var hasJustFailed = versions.Find(stamp => stamp.Number < first.Number)?.FailedBy is not null;
        var trialEnds = (hasJustFailed ? first : versions[^1]).At + TrialTime;
        var proven = history.ItemsAt(RollbackTarget.FindEarlierRelease(history, newest.Number) ?? versions[^1].Number - 1);
        var counted = Decision.Later(newest.At, excusedAt);
        var cause = own.Find(problem => problem.Since < trialEnds && Lasts(problem, counted, errors) && FollowsChange(problem, proven));
        return cause is null ? null : new(stack, first.Number, newest.Number, cause.Code) { At = now };
    }

    private static bool IsOfNodes(ClusterProblem problem) => problem.Type != PortsBlocked
        && (problem.CausedBy?.Split('/')[0] is ProblemSubject.Node or ProblemSubject.Volume or ProblemSubject.Cluster
            || problem.Code is nameof(TaskNodeDown) or nameof(TaskNodeOutOfMemory) or nameof(TaskVolumeUnavailable) or nameof(TaskStopped));

    /// <summary>
    /// An effect is judged by its cause. A published port that the program never opens is no such cause, but a route to that port is.
    /// </summary>
    private static bool IsOwn(ClusterProblem problem) => problem.Code switch
    {
        nameof(PortsBlocked) or nameof(RoutePortClosed) or nameof(RoutePortUnknown) => true,
        nameof(RequestsFailing) => problem.CausedBy is null && problem.Argument("idle") is null,
        nameof(TaskExited) or nameof(TaskEnded) or nameof(TaskOutOfMemory) or nameof(TaskProgramMissing) or nameof(TaskUnhealthy)
            or nameof(TaskNeverHealthy) or nameof(TaskNotReady) or nameof(TaskWrongPort) or nameof(TaskOnLocalhost) =>
            problem.CausedBy is null,
        _ => false,
    };

    /// <summary>The errors of an update or a restart do not count, so requests have to fail after the stack's last start.</summary>
    private bool Lasts(ClusterProblem problem, DateTimeOffset counted, IReadOnlyDictionary<ServiceId, DateTimeOffset> errors)
    {
        if (problem.Type != RequestsFailing)
            return now - Decision.Later(counted, problem.Since ?? now) >= MinDuration;
        var tasks = state.ServiceIndex.InStack(stack).Where(service => !service.Spec.Mode.IsJob)
            .SelectMany(service => state.Tasks.OfService(service.Id)).Where(task => task.IsLive && !task.Status.State.IsTerminal());
        var lastStart = tasks.Max(task => (DateTimeOffset?)(task.RunningSince ?? now)) ?? now;
        return errors.GetValueOrDefault(new(problem.SubjectId)) - Decision.Later(counted, lastStart) > SampleDelay;
    }

    /// <summary>Whether the release has changed the problem's service, or one that it needs.</summary>
    private bool FollowsChange(ClusterProblem problem, SortedDictionary<string, StackItem> proven) =>
        state.Services.TryGetValue(new(problem.SubjectId), out var service)
        && ServiceDependencies.List(state, service).Append(service).Select(one => StackItem.From(state, one))
            .Any(item => !(proven.TryGetValue(item.Key, out var old) && ReleaseContent.IsSame(old, item)));
}
