using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Preemption.Scheduling;

/// <summary>
/// The reservations that a node's preemptors share with their victims. The two never run together, so the node needs only the larger of
/// their sums. Counted twice, a preemptor that cannot start would keep others from room that is free.
/// </summary>
internal sealed class SharedRoom
{
    private readonly List<(ServiceTask Preemptor, List<ServiceTask> Victims)> claims = [];
    private readonly HashSet<TaskId> removed = [];

    /// <summary>A victim of several preemptors shares its room with the first.</summary>
    internal SharedRoom(CandidateSet set, IEnumerable<ServiceTask> preemptors)
    {
        var seen = new HashSet<TaskId>();
        foreach (var preemptor in preemptors)
        {
            // A victim that has victims itself already shares its room with those.
            var victims = PreemptionRules.ListAwaited(set.State, preemptor).Where(victim => set.IsCounted(victim) && !IsPreemptor(victim));
            claims.Add((preemptor, [.. victims.Where(victim => seen.Add(victim.Id))]));
        }

        static bool IsPreemptor(ServiceTask task) => task is { Preempts: not null, DesiredState: TaskState.Ready };
    }

    internal long NanoCpus => Sum(amounts => amounts.NanoCpus);

    internal long MemoryBytes => Sum(amounts => amounts.MemoryBytes);

    /// <param name="sign">1 if the plan has added the task to the node, -1 if it has removed it.</param>
    internal void Count(ServiceTask task, int sign) => _ = sign < 0 ? removed.Add(task.Id) : removed.Remove(task.Id);

    private long Sum(Func<ResourceAmounts, long> amount)
    {
        return claims.Sum(claim => Math.Min(Held(claim.Preemptor), claim.Victims.Sum(Held)));

        long Held(ServiceTask task) => !removed.Contains(task.Id) && task.Spec.Resources?.Reservations is { } own ? amount(own) : 0;
    }
}
