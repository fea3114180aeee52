using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The next step of one slot. Without a step, it says what the slot waits for besides a change of its own tasks.</summary>
internal sealed record SlotDecision
{
    internal static SlotDecision Nothing { get; } = new();

    internal IReadOnlyList<DesiredChange> Change { get; init; } = [];
    internal NewTask? Create { get; init; }
    internal TaskExplanation? Explain { get; init; }
    internal IReadOnlyList<TaskId> Delete { get; init; } = [];
    internal DateTimeOffset? WakeAt { get; init; }

    /// <summary>No other node is eligible for a lost task: the slot has to be planned again when any node changes.</summary>
    internal bool WaitsForNodes { get; init; }

    /// <summary>The task that the step stops for an update, a drain or its constraints. <see cref="QuorumPlan"/> may defer it.</summary>
    internal (ServiceTask Task, ReplacementCause Cause)? Disruption { get; init; }

    /// <summary>The step depends on which other slots serve: the slot has to be planned again when any slot of its service is.</summary>
    internal bool WaitsForMembers { get; init; }

    /// <summary>The slot stays empty because the cluster has reached its <see cref="TaskLimit"/>.</summary>
    internal bool WaitsForTaskLimit { get; init; }

    /// <summary>A task waits for a volume that the slot does not use yet, or for another slot's task that mounts it.</summary>
    internal bool WaitsForVolumes { get; init; }

    /// <summary>The number of tasks that the step changes.</summary>
    internal int Count => Change.Count + Delete.Count + (Create is null ? 0 : 1) + (Explain is null ? 0 : 1);

    internal static SlotDecision Desire(TaskState state, IEnumerable<ServiceTask> tasks) =>
        new() { Change = [.. tasks.Where(t => t.DesiredState < state).Select(t => new DesiredChange(t.Id, state))] };

    /// <summary>A task that is stopped ends in the same entry in which its successor begins.</summary>
    internal static IReadOnlyList<Command> ToCommands(IReadOnlyList<SlotDecision> decisions, DateTimeOffset now)
    {
        var commands = new List<Command>();
        if (decisions.SelectMany(d => d.Change).ToList() is [_, ..] change)
            commands.Add(new SetDesiredStates(change) { At = now });
        if (decisions.Select(d => d.Create).OfType<NewTask>().ToList() is [_, ..] create)
            commands.Add(new CreateTasks(create) { At = now });
        if (decisions.Select(d => d.Explain).OfType<TaskExplanation>().ToList() is [_, ..] explain)
            commands.Add(new ExplainTasks(explain) { At = now });
        if (decisions.SelectMany(d => d.Delete).ToList() is [_, ..] delete)
            commands.Add(new DeleteTasks(delete) { At = now });
        return commands;
    }

    /// <summary>This decision if it has a step; else the next plan's, which also waits for what this one waits for.</summary>
    internal SlotDecision OrElse(Func<Slot, SlotDecision> plan, Slot slot)
    {
        if (Count > 0)
            return this;
        var next = plan(slot);
        return ReferenceEquals(this, Nothing) ? next : next with
        {
            WakeAt = Decision.Earlier(WakeAt, next.WakeAt),
            WaitsForNodes = WaitsForNodes || next.WaitsForNodes,
            WaitsForMembers = WaitsForMembers || next.WaitsForMembers,
            WaitsForTaskLimit = WaitsForTaskLimit || next.WaitsForTaskLimit,
            WaitsForVolumes = WaitsForVolumes || next.WaitsForVolumes,
        };
    }
}
