using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.WhatIf;

/// <summary>The outcome of a slot, with the task that it had before; null if it had no live one.</summary>
internal sealed record SlotOutcome(Service Service, ServiceTask? Old, WhatIfTask Task);

/// <summary>Compares the slots that a scenario concerns in the states before and after it.</summary>
internal static class TaskOutcomePlan
{
    internal static List<SlotOutcome> Plan(WhatIfRun run)
    {
        var leaving = run.Leaving.Select(task => (task.ServiceId, Slot: SlotId.For(task)));
        var scaled = run.Scenario.Scaled.SelectMany(scale => run.Before.Tasks.IndexFor(scale.Service).Slots.Keys
            .Union(run.After.Tasks.IndexFor(scale.Service).Slots.Keys).Select(slot => (ServiceId: scale.Service, Slot: slot)));
        var following =
            from service in run.Before.ServiceIndex.ByAffinity.Values
            from task in run.Before.Tasks.OfService(service.Id)
            where task.IsServing && run.After.Tasks.Find(task.Id) is not { IsLive: true }
            select (task.ServiceId, Slot: SlotId.For(task));
        var preempted =
            from change in run.After.Tasks.ChangesSince(run.Before.Tasks)
            where change is { Before: null, After.PreemptedBy: not null }
            let slot = (change.After!.ServiceId, Slot: SlotId.For(change.After))
            where !run.Before.Tasks.InSlot(slot.ServiceId, slot.Slot).Any(task => IsVictim(run.Before, task))
            select slot;
        var slots = leaving.Union(scaled).Union(following).Union(preempted);
        return [.. slots.Select(slot => Judge(run, slot.ServiceId, slot.Slot)).OfType<SlotOutcome>()];
    }

    /// <summary>Null: the slot stays as it is.</summary>
    private static SlotOutcome? Judge(WhatIfRun run, ServiceId id, SlotId slot)
    {
        if (run.Before.Services.GetValueOrDefault(id) is not { PendingDelete: false } service)
            return null;
        var before = LiveTasks(run.Before, id, slot);
        var old = before.Find(task => task.IsServing) ?? before.LastOrDefault();
        var from = old is { OccupiesNode: true } ? run.Hostname(old.NodeId) : null;
        var live = LiveTasks(run.After, id, slot).FindAll(task => !run.After.NodeIndex.Down.ContainsKey(task.NodeId));
        if (old is not null && !run.Scenario.Nodes.Contains(old.NodeId) && live.Exists(t => t.OccupiesNode && t.NodeId == old.NodeId))
            return null;
        if (!run.Quorum.Holds && old is not null && live.Exists(task => task.Id == old.Id))
            return null;
        if (live.Find(task => task.IsServing && !run.After.NodeIndex.Drained.ContainsKey(task.NodeId)) is { } next)
            return Outcome(from is null ? WhatIfTaskOutcome.Starts : WhatIfTaskOutcome.Moves, null, run.Hostname(next.NodeId));
        if (live is [.., { PreemptedBy: { } preemptor, OccupiesNode: false } waiting] && waiting.Id != old?.Id)
            return Outcome(WhatIfTaskOutcome.Waits, $"it is preempted by {preemptor}, and no other node has room");
        if (slot.Number == 0)
            return Outcome(WhatIfTaskOutcome.Stops, "a global service's task stays with its node");
        if (run.Scenario.Scales(id) && !ServiceTasks.IsHeld(run.After.Tasks.InSlot(id, slot)))
            return old is null ? null : Outcome(WhatIfTaskOutcome.Stops, "the service is scaled down");
        return old is null && live.Count == 0 ? null : Outcome(WhatIfTaskOutcome.Waits, ExplainWait(run, old, live));

        SlotOutcome Outcome(WhatIfTaskOutcome outcome, string? reason, string? to = null) =>
            new(service, old, new(service.Spec.Name, slot.Number, outcome) { From = from, To = to, Reason = reason });
    }

    /// <summary>A preemption that is under way is no consequence of the scenario.</summary>
    private static bool IsVictim(ClusterState state, ServiceTask task) =>
        task.OccupiesNode && state.Tasks.IndexFor(task.NodeId).Preemptors.Values.Any(other => other.Preempts!.Contains(task.Id));

    private static List<ServiceTask> LiveTasks(ClusterState state, ServiceId service, SlotId slot) =>
        [.. state.Tasks.InSlot(service, slot).Where(task => task.IsLive && !task.Status.State.IsTerminal())];

    /// <summary>The scheduler's own words, if a task has them.</summary>
    private static string ExplainWait(WhatIfRun run, ServiceTask? old, List<ServiceTask> live)
    {
        if (!run.Quorum.Holds)
            return "the managers have no quorum";
        if (live.FindLast(task => task.Status.Err is { Length: > 0 }) is { } explained)
            return explained.Status.Err!;
        if (old is not null && !RestartRule.MayMove(run.Before, old))
            return "its restart condition is none, so it is not replaced";
        if (live.Exists(task => task.IsServing))
            return "it stays on its drained node until the other members of its set serve, or its data can move";
        if (live.Count > 0)
            return "its new task waits for another task or for a volume";
        return old?.Spec.Placement?.Constraints is [_, ..] constraints
            ? $"no other node is ready, and satisfies its constraints: {string.Join(", ", constraints)}"
            : "no other node is ready and active";
    }
}
