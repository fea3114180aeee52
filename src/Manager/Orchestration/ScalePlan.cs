using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Brings a replicated service to its number of slots. Scaling down removes the slots that lose least, whatever their numbers, so it can
/// leave gaps. Scaling up fills the lowest free numbers.
/// </summary>
internal static class ScalePlan
{
    /// <summary>The number of slots that the service has too many; negative if it has too few.</summary>
    internal static int Excess(ServiceContext context) => context.Index.HeldSlots - SlotPlan.Count(context.Service);

    /// <summary>A slot has a number above the number of replicas, so an empty slot cannot know by itself whether it is wanted.</summary>
    internal static bool MayHaveGaps(ServiceContext context) =>
        context.Index.Slots.From(new(SlotPlan.Count(context.Service) + 1)).Any();

    /// <summary>The steps that fill the missing slots. They end with one that waits, if the cluster is at its limit of tasks.</summary>
    internal static IEnumerable<SlotDecision> Grow(ServiceContext context)
    {
        var slots = context.Index.Slots;
        var free = Enumerable.Range(1, SlotPlan.Count(context.Service))
            .Where(n => !ServiceTasks.IsHeld(slots.GetValueOrDefault(new(n), [])));

        // A task that must not run twice may still be stopping. The next one waits for it only if it gets the same slot.
        var stopping = slots.Where(slot => !ServiceTasks.IsHeld(slot.Value)).Select(slot => new Slot(context, slot.Key))
            .Where(slot => slot.Tasks.Any(t => !t.IsGone && slot.IsExclusive(t))).Select(slot => slot.Id.Number);
        foreach (var number in stopping.Union(free).Take(-Excess(context)))
        {
            var decision = SlotPlan.Create(new(context, new(number)));
            yield return decision;
            if (decision.WaitsForTaskLimit)
                yield break;
        }
    }

    /// <summary>
    /// Chooses the slots to remove: first those in which nothing runs, then those that do not serve, and last those that autoscaling
    /// found busy. Of equal ones it takes those of the fullest groups of the placement preferences, then of the fullest nodes, then the
    /// highest. It reads every slot, because the choice depends on all of them; the control loop keeps the result until it is carried out.
    /// </summary>
    internal static IEnumerable<SlotId> ChooseExcess(ServiceContext context)
    {
        var held = context.Index.Slots.Where(slot => ServiceTasks.IsHeld(slot.Value)).Select(slot => slot.Key);
        if (SlotPlan.Count(context.Service) == 0)
            return held.Reverse().Take(Excess(context));
        var attributes = (context.Service.Spec.TaskTemplate.Placement?.Preferences ?? [])
            .Select(p => NodeAttributes.Find(p.Spread?.SpreadDescriptor ?? "")).OfType<string>().Distinct(StringComparer.Ordinal);
        // A program lists its members by their numbers, so the operator has to know beforehand which ones go.
        var groupings = MemberSets.AreNamedBySlot(context.Service.Spec)
            ? []
            : attributes.Select(Grouping).Append(node => node?.Id.Value).ToList();
        var busy = (context.Service.AutoscaleStatus?.BusySlots ?? []).ToHashSet();
        var order = held.Select(id => Describe(new(context, id))).GroupBy(RankWithLoad)
            .OrderBy(equal => equal.Key).SelectMany(equal => FullestFirst([.. equal], groupings)).ToList();

        // A single replica owns its volumes, so the slot that stays is one that has their data.
        if (SlotPlan.Count(context.Service) == 1 && order.FindLast(slot => HasOwnedData(context, slot.Id)) is { } owner)
            return order.Select(slot => slot.Id).Where(id => id != owner.Id).Take(Excess(context));

        // One task of the old version stays during a canary or a pause. Without it, all slots that are added would get the new version.
        if (order.FindLast(slot => slot.Rank == order[^1].Rank && ServesStableVersion(context, slot.Id)) is { } kept)
            order.Remove(kept);
        return order.Select(slot => slot.Id).Take(Excess(context));

        ScaleDownRank RankWithLoad(HeldSlot slot) =>
            slot.Rank == ScaleDownRank.Serving && busy.Contains(slot.Id.Number) ? ScaleDownRank.Busy : slot.Rank;

        static Func<Node?, string?> Grouping(string attribute) => node => node is null ? null : NodeAttributes.GetValue(node, attribute);
    }

    internal static SlotDecision Remove(Slot slot) => SlotDecision.Desire(TaskState.Remove, slot.Tasks);

    /// <summary>A volume with the slot in its name does not count: every slot has one.</summary>
    private static bool HasOwnedData(ServiceContext context, SlotId id) => new Slot(context, id).Live.Any(task => SlotVolumes.For(task)
        .Any(mounted => !VolumeMounts.IsPerSlot(mounted.Mount)
            && context.State.Volumes.GetValueOrDefault(mounted.Name)?.Primary == task.NodeId));

    private static bool ServesStableVersion(ServiceContext context, SlotId id) => context.StableTask is { } stable
        && new Slot(context, id).Live.Any(task => task.IsServing && ReferenceEquals(task.Spec, stable.Spec) && !context.IsUpToDate(task));

    private static HeldSlot Describe(Slot slot)
    {
        var context = slot.Context;
        return slot.Live.Select(task => new HeldSlot(slot.Id, context.NodeOf(task), RankOf(context, task)))
            .DefaultIfEmpty(new(slot.Id, null, ScaleDownRank.Idle)).MaxBy(held => held.Rank)!;
    }

    private static ScaleDownRank RankOf(ServiceContext context, ServiceTask task) => task switch
    {
        _ when !task.OccupiesNode || task.DesiredState != TaskState.Running || context.IsOnSilentNode(task) => ScaleDownRank.Idle,
        { IsServing: false } => ScaleDownRank.Starting,

        // A task that fails again and again serves for a moment each time.
        _ when !context.MayStay(task)
            || (task.NotBefore is not null && task.RunningSince + context.Rollout.Monitor > context.Now) => ScaleDownRank.Unsteady,
        _ => ScaleDownRank.Serving,
    };

    /// <summary>Orders the slots so that each comes from a group that is the largest once the slots before it are gone.</summary>
    /// <param name="groupings">The attributes of the preferences, the one that counts most first, and at last the node itself.</param>
    private static List<HeldSlot> FullestFirst(List<HeldSlot> slots, List<Func<Node?, string?>> groupings)
    {
        slots.Reverse();

        // Each pass keeps the order of the one before within its groups. A group is one of the same values in all attributes before it.
        for (var depth = groupings.Count; depth > 0; depth--)
        {
            var keys = groupings.Take(depth).ToList();
            slots = [.. slots.GroupBy(slot => string.Join('\0', keys.Select(key => key(slot.Node))), StringComparer.Ordinal)
                .SelectMany(group => group.Reverse().Select((slot, left) => (Slot: slot, Left: left)))
                .OrderByDescending(ranked => ranked.Left).ThenByDescending(ranked => ranked.Slot.Id).Select(ranked => ranked.Slot)];
        }

        return slots;
    }

    /// <summary>A slot of a lower rank is removed first.</summary>
    private enum ScaleDownRank
    {
        Idle,
        Starting,
        Unsteady,
        Serving,
        Busy,
    }

    private sealed record HeldSlot(SlotId Id, Node? Node, ScaleDownRank Rank);
}
