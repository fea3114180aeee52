using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys;

/// <summary>
/// The releases that one leader follows during its term: those of stacks with a critical problem, and those that have failed by one.
/// </summary>
internal sealed class WatchedReleases
{
    /// <summary>
    /// A release that runs for this long without a critical problem has worked after all. Otherwise a short outage in its first hour would
    /// make rollbacks pass over a release that has served for months.
    /// </summary>
    internal static readonly TimeSpan RecoveryTime = TimeSpan.FromDays(1);

    /// <summary>For each stack whose newest version has failed by a problem: the last time at which it may have had one.</summary>
    private readonly SortedDictionary<string, DateTimeOffset> failedAt = new(StringComparer.Ordinal);

    /// <summary>For each stack with a critical problem: the last time at which that may have had an outside cause.</summary>
    private Dictionary<string, DateTimeOffset> excusedAt = [];
    private BTreeMap<string, StackHistory> seen = ClusterState.Empty.StackHistories;

    /// <param name="errors">The last time at which most requests failed, by service.</param>
    internal List<Command> Plan(
        ClusterState state, IReadOnlyList<ClusterProblem> problems, IReadOnlyDictionary<ServiceId, DateTimeOffset> errors,
        DateTimeOffset now)
    {
        Follow(state, now);
        var (commands, excusedBefore) = (new List<Command>(), excusedAt);
        excusedAt = [];
        var critical = problems.Where(problem => problem is { Severity: ProblemSeverity.Critical, IsPast: false, Stack: not null });
        foreach (var stack in critical.GroupBy(problem => problem.Stack!, StringComparer.Ordinal))
        {
            if (failedAt.ContainsKey(stack.Key))
            {
                failedAt[stack.Key] = now;
                continue;
            }

            var plan = new ReleaseVerdictPlan(state, stack.Key, [.. stack], now);
            excusedAt[stack.Key] = plan.HasOutsideCause() ? now : excusedBefore.GetValueOrDefault(stack.Key);
            if (plan.FindFailure(errors, excusedAt[stack.Key]) is { } failure)
                commands.Add(failure);
        }

        foreach (var stack in failedAt.Keys.ToList())
        {
            var newest = state.StackHistories[stack].NewestNumber;
            if (state.ServiceIndex.InStack(stack).Any(service => service.IsStopped))
                failedAt[stack] = now;
            else if (now - failedAt[stack] >= RecoveryTime)
                commands.Add(new JudgeRelease(stack, newest, newest, FailedBy: null) { At = now });
        }

        return commands;
    }

    private void Follow(ClusterState state, DateTimeOffset now)
    {
        foreach (var (name, _, history) in state.StackHistories.ChangesSince(seen))
        {
            if (history?.Revisions is [.., { Stamp.FailedBy: not null }])
                failedAt[name] = now;
            else
                failedAt.Remove(name);
        }

        seen = state.StackHistories;
    }
}
