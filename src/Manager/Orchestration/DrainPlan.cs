using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Drains nodes. A running task is stopped when its replacement on another node runs and is healthy. Tasks that do not run yet and those of
/// global services are stopped at once. So are a job's tasks, because their work must not be done twice at the same time, and exclusive
/// ones (<see cref="Slot.IsExclusive"/>): their replacements start when they have ended.
/// </summary>
/// <remarks>
/// A drain is always carried out in the end. If no node can take the replacement, the task is stopped after <see cref="PlacementTimeout"/>,
/// or at once when no other node could ever take it. If the replacement has a node but does not get to run, the task is stopped after
/// <see cref="StartTimeout"/>. Until then <c>service ps</c> shows the replacement and why it waits. If the node becomes active again before
/// that, replacements that do not run yet are removed, and those that run stay. The same holds for the replacements of a silent node's
/// tasks (<see cref="LossPlan"/>) when the node is back.
/// </remarks>
internal static class DrainPlan
{
    /// <summary>
    /// The time limit for a replacement that no node takes. Long enough for a restarting node to come back, when hosts are drained one
    /// after the other.
    /// </summary>
    internal static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The time limit for a replacement that has a node: it pulls its image and becomes healthy, or it fails and is tried again.
    /// </summary>
    internal static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var leaving = new Leaving(state, now, ids);
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state))
        {
            foreach (var slot in slots)
            {
                foreach (var task in slot.Live.Where(t => !t.Status.State.IsTerminal()))
                {
                    if (IsDrained(state, task))
                        wake = Decision.Earlier(wake, leaving.Add(service, slot, task));
                    else if (!LossPlan.IsSilent(state, task.NodeId) && slot.ReplacementOf(task) is { } unneeded)
                        leaving.Change.Add(new(Serves(unneeded) ? task.Id : unneeded.Id, TaskState.Shutdown));
                }
            }
        }

        return new(SlotCommands.Build(leaving.Create, leaving.Change, now), wake);
    }

    /// <summary>The task's node is drained, and still receives commands to stop tasks.</summary>
    internal static bool IsDrained(ClusterState state, ServiceTask task) => task.NodeId.Value is { Length: > 0 }
        && state.Nodes.TryGetValue(task.NodeId, out var node) && node.Status.State != NodeState.Down
            && node.Spec.Availability == NodeAvailability.Drain;

    /// <summary>Some node is not drained: it can take tasks now, or when it is back.</summary>
    private static bool AnyOther(ClusterState state) => state.Nodes.Values.Any(n => n.Spec.Availability != NodeAvailability.Drain);

    private static bool Serves(ServiceTask task) =>
        task is { Status: { State: TaskState.Running, Err: null }, DesiredState: TaskState.Running };

    /// <summary>The tasks that leave drained nodes, and their replacements.</summary>
    private sealed class Leaving(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        private readonly DependencyConditions dependencies = new(state);

        internal List<DesiredChange> Change { get; } = [];

        internal List<NewTask> Create { get; } = [];

        /// <summary>Returns when to check the task again, if it stays for now.</summary>
        internal DateTimeOffset? Add(Service service, Slot slot, ServiceTask task)
        {
            var moves = !service.Spec.Mode.IsGlobal && RestartRule.MayMove(task);
            var replacement = slot.ReplacementOf(task) ?? slot.SuccessorOf(service, task);
            if (!moves || service.Spec.Mode.IsJob || Slot.IsExclusive(service, task) || !Serves(task)
                || replacement is null && !AnyOther(state))
            {
                Change.Add(new(task.Id, TaskState.Shutdown));
                if (moves && replacement is null)
                    Create.Add(
                        slot.CreateTask(
                            service, ids.NextTask(), TaskState.Ready, replaces: slot.ReplacedBy(task) is null ? null : task.Replaces));
                return null;
            }

            // A replacement that failed for good is not followed by another one. One of an earlier drain does not count.
            replacement ??= slot.Tasks.LastOrDefault(
                t => t.Replaces is { } r && r.TaskId == task.Id && r.Until + PlacementTimeout > now && slot.IsGivenUp(t));
            if (replacement is null)
            {
                Create.Add(slot.CreateTask(
                    service, ids.NextTask(), Slot.FirstDesired(dependencies.HoldsStart(service)),
                    replaces: new() { TaskId = task.Id, Until = now + StartTimeout }));
                return null;
            }

            var until = replacement.Replaces?.Until ?? replacement.CreatedAt + StartTimeout;
            if (replacement.Status is { State: TaskState.Pending, Err: not null } && replacement.CreatedAt + PlacementTimeout < until)
                until = replacement.CreatedAt + PlacementTimeout;
            if (!Serves(replacement) && until > now)
                return until;
            Change.Add(new(task.Id, TaskState.Shutdown));
            return null;
        }
    }
}
