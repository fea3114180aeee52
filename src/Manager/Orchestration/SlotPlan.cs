using Orchestrator.Manager.Deploys.Orchestration;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Plans the next step of one slot. A step changes the slot's tasks, so the slot is planned again, until it needs nothing more.
/// </summary>
internal static class SlotPlan
{
    /// <summary>
    /// Slots up to this number are filled even at the <see cref="TaskLimit"/>, so that large services do not block small ones.
    /// </summary>
    private const int UnlimitedSlots = 100;

    internal static SlotDecision Plan(Slot slot) => slot.Service is { Migration.Hold: not null, PendingDelete: false }
        ? HeldMigrationPlan.Plan(slot).OrElse(ReapPlan.Plan, slot)
        : Empty(slot).OrElse(QuorumPlan.Plan, slot).OrElse(StartPlan.Plan, slot).OrElse(Fill, slot).OrElse(ReapPlan.Plan, slot);

    /// <summary>The slots that the service has or should have, from this one on, in their order.</summary>
    internal static IEnumerable<SlotId> List(ClusterState state, Service service, SlotId first)
    {
        var existing = state.Tasks.IndexFor(service.Id).Slots.From(first).Select(slot => slot.Key);
        if (service.PendingDelete)
            return existing;
        if (service.Spec.Mode.IsGlobal)
            return first.Number > 0 ? [] : Merge(state.Nodes.From(first.Node).Select(n => new SlotId(0, n.Key)), existing);
        var (from, count) = (Math.Max(1, first.Number), Count(service));
        return Merge(Enumerable.Range(from, Math.Max(0, count - from + 1)).Select(n => new SlotId(n)), existing);
    }

    /// <summary>The number of slots of a replicated service or job; 0 for a global one.</summary>
    internal static int Count(Service service) => (int)ServiceIndex.SlotsOf(service);

    /// <summary>The cluster has as many tasks that have not ended as its managers' memory allows.</summary>
    internal static bool IsAtTaskLimit(ClusterState state) =>
        state.Tasks.ByState.TakeWhile(count => count.Key <= (int)TaskState.Running).Sum(count => (long)count.Value) >= TaskLimit.For(state);

    /// <summary>Creates the task of a slot that is to be filled.</summary>
    internal static SlotDecision Create(Slot slot)
    {
        var context = slot.Context;
        if (slot.Id.Number > UnlimitedSlots && context.IsAtTaskLimit)
            return new() { WaitsForTaskLimit = true };
        var mustWait = slot.Tasks.Any(t => !t.IsGone && slot.IsExclusive(t));

        // A slot that the update has reached keeps the new version, and one that is new to the service gets the one that serves.
        var before = slot.Tasks is [.., { DesiredState: < TaskState.Remove } newest] ? newest : context.StableTask;
        return new() { Create = slot.CreateTask(mustWait ? TaskState.Ready : context.FirstDesiredState, before) };
    }

    /// <summary>
    /// Removes the tasks of a slot that the service does not have. <see cref="ScalePlan"/> chooses those of a replicated service, and
    /// <see cref="JobSlotPlan"/> those of a job.
    /// </summary>
    private static SlotDecision Empty(Slot slot)
    {
        var isUnwanted = slot.Service.PendingDelete || (slot.Service.Spec.Mode.IsGlobal
            ? slot.Context.State.Nodes.TryGetValue(slot.Id.Node, out var node) && !MayRunOn(slot.Service, node)
            : slot.Service.Spec.Mode.IsJob && slot.Id.Number > Count(slot.Service));
        return slot.Service is { Spec.Mode.IsJob: true, PendingDelete: false } ? JobSlotPlan.Plan(slot, isUnwanted)
            : isUnwanted ? SlotDecision.Desire(TaskState.Remove, [.. slot.Former, .. slot.Tasks])
            : SlotDecision.Nothing;
    }

    /// <summary>
    /// Creates the task of an empty slot. A paused node keeps its global tasks and gets no new ones. <see cref="JobPlan"/> fills the slots
    /// of a replicated job, because only some may run at a time.
    /// </summary>
    private static SlotDecision Fill(Slot slot)
    {
        var (context, service) = (slot.Context, slot.Service);
        if (slot.IsFilled || service.PendingDelete || service.Spec.Mode.ReplicatedJob is not null || context.IsBetweenRuns
            || context.AwaitsPreviousRun || context.AwaitsUpdateStart)
            return SlotDecision.Nothing;
        var isWanted = service.Spec.Mode.IsGlobal
            ? context.State.Nodes.GetValueOrDefault(slot.Id.Node) is { TakesTasks: true } node && MayRunOn(service, node)
            : ServiceTasks.IsHeld(slot.Tasks) || (slot.Id.Number <= Count(service) && !ScalePlan.MayHaveGaps(context));
        return isWanted ? Create(slot) : SlotDecision.Nothing;
    }

    private static bool MayRunOn(Service service, Node node) =>
        service is not { IsStopped: true, Spec.Mode.IsJob: false }
        && PlacementConstraint.AllHold(service.Spec.TaskTemplate.Placement, node);

    /// <summary>The union of two ascending sequences.</summary>
    private static IEnumerable<SlotId> Merge(IEnumerable<SlotId> first, IEnumerable<SlotId> second)
    {
        using var other = second.GetEnumerator();
        var hasOther = other.MoveNext();
        foreach (var id in first)
        {
            for (; hasOther && other.Current.CompareTo(id) <= 0; hasOther = other.MoveNext())
            {
                if (other.Current != id)
                    yield return other.Current;
            }

            yield return id;
        }

        for (; hasOther; hasOther = other.MoveNext())
            yield return other.Current;
    }
}
