using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Chooses the broken members of a set that an update takes beyond its parallelism. One at a time would never repair a set whose members
/// are ready only with a quorum: the first new task would wait for the others, and the update for that task.
/// </summary>
/// <remarks>
/// A member that has not served since the update began is taken at once. One that stopped serving later may have been broken by the new
/// version, or may recover. It is taken after <see cref="MemberSet.RecoveryTime"/>, and only if no member serves or every updated one does.
/// </remarks>
internal static class SetRepairPlan
{
    internal static IEnumerable<SlotId> Choose(ServiceContext context, UpdateProgress progress) =>
        Candidates(context, progress).Where(candidate => candidate.At <= context.Now).Select(candidate => candidate.Slot);

    /// <summary>The time at which a further member counts as broken; null if none will.</summary>
    internal static DateTimeOffset? NextAt(ServiceContext context, UpdateProgress progress) =>
        Candidates(context, progress).Where(candidate => candidate.At > context.Now).Min(candidate => (DateTimeOffset?)candidate.At);

    private static IEnumerable<(SlotId Slot, DateTimeOffset At)> Candidates(ServiceContext context, UpdateProgress progress)
    {
        if (progress.Included == progress.Taken || context.Members is not { Absent.Count: > 0 } set
            || CanaryPlan.SlotsLeft(context, progress) is not null
            || DependencyConditions.HoldsUpdate(context.State, context.Service) is not null)
            yield break;
        var outdated = progress.Next.Where(next => next.Rank <= UpdateRank.NotServing).Select(next => next.Slot).ToHashSet();
        var risksNothing = set.Absent.Count == set.Slots.Count || !set.Absent.Any(slot => slot.Tasks.Any(context.IsUpToDate));
        foreach (var slot in set.Absent.Where(slot => outdated.Contains(slot.Id) && !slot.Live.Any(context.IsOnSilentNode)))
        {
            if (ServedUntil(slot) is not { } until || until < context.UpdateBegan)
                yield return (slot.Id, context.Now);
            else if (risksNothing)
                yield return (slot.Id, until + MemberSet.RecoveryTime);
        }
    }

    /// <summary>The latest time at which the slot may have served. The short runs of a crash loop do not count.</summary>
    private static DateTimeOffset? ServedUntil(Slot slot) => slot.Tasks
        .Where(t => t.RunningSince is not null && (!RestartRule.EndedByItself(t) || t.RunTime > slot.Context.Rollout.Monitor))
        .Max(t => (DateTimeOffset?)t.UpdatedAt);
}
