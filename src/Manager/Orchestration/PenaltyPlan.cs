using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The scheduler's memory of failures: the nodes on which a slot's tasks could not start, or lacked memory. Each task passes the list on
/// to the next one, so it survives a new leader and a short history. Another template begins without it, because the fault may have been
/// the template's.
/// </summary>
internal static class PenaltyPlan
{
    /// <summary>The most nodes that one task remembers.</summary>
    internal const int MaxNodes = 32;

    /// <summary>The time after the first failure on a node. It doubles with each further one.</summary>
    private static readonly TimeSpan FirstPenalty = TimeSpan.FromMinutes(1);

    private const int MaxDoublings = 6;

    /// <summary>The penalties of the slot's next task; null if it has no penalty.</summary>
    internal static IReadOnlyList<NodePenalty>? Plan(Slot slot, TaskSpec template)
    {
        if (slot.Tasks.IsEmpty || slot.Service.Spec.Mode.IsGlobal
            || slot.Tasks.LastOrDefault(t => ReferenceEquals(t.Spec, template)) is not { } last
            || (last.Penalties is null && !BlamesNode(last)))
            return null;
        var (now, known) = (slot.Context.Now, last.Penalties ?? []);
        var others = known.Where(p => p.NodeId != last.NodeId);
        if (last.RunningSince is not null && !BlamesNode(last))
            return others.Where(p => p.Until > now).ToList() is [_, ..] left ? left : null;
        if (!BlamesNode(last))
            return last.Penalties;

        // A penalty that has expired stays in the list until a task runs, because the next one is to be longer.
        var failures = known.FirstOrDefault(p => p.NodeId == last.NodeId)?.Failures ?? 0;
        var until = now + (FirstPenalty * (1 << Math.Min(failures, MaxDoublings)));
        return [.. others.TakeLast(MaxNodes - 1), new() { NodeId = last.NodeId, Failures = failures + 1, Until = until }];
    }

    /// <summary>A program that ran and then failed by itself says nothing about its node.</summary>
    private static bool BlamesNode(ServiceTask task) => RestartRule.LackedNodeMemory(task)
        || (task is { Status.State: TaskState.Rejected or TaskState.Failed, RunningSince: null } && RestartRule.WasAttempt(task));
}
