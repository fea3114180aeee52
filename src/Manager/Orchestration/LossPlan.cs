using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Replaces the tasks of nodes that have been silent for too long. The old task keeps its slot until its replacement runs on another node:
/// if no replacement gets to run, the node keeps its tasks when it is back. A task that no other node may run gets no replacement.
/// </summary>
/// <remarks>
/// Tasks of global services stay as they are. So do tasks with the restart condition <c>none</c>: nobody knows whether they have ended. The
/// tasks of a node that has left the cluster have certainly ended: <see cref="RestartPlan"/> replaces them.
/// </remarks>
internal static class LossPlan
{
    /// <summary>
    /// A node that has just come back takes no replacements yet: if the whole cluster had lost its network, the other nodes follow within
    /// this time, and the first one must not get the tasks of all.
    /// </summary>
    private static readonly TimeSpan RejoinGrace = TimeSpan.FromSeconds(10);

    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var silent = state.Nodes.Values.Where(IsSilent).ToDictionary(n => n.Id);
        if (silent.Count == 0)
            return Decision.Nothing;
        var change = new List<DesiredChange>();
        var create = new List<NewTask>();
        var dependencies = new DependencyConditions(state);
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state).Where(s => !s.Service.Spec.Mode.IsGlobal))
        {
            foreach (var slot in slots)
            {
                foreach (var task in slot.Live.Where(t => !t.Status.State.IsTerminal() && silent.ContainsKey(t.NodeId)))
                {
                    if ((slot.ReplacementOf(task) ?? slot.SuccessorOf(service, task)) is { } replacement)
                    {
                        if (HasTakenOver(replacement))
                            change.Add(new(task.Id, TaskState.Shutdown));
                    }
                    else if (NodeLoss.ReplacedAt(state, silent[task.NodeId]) is { } due && due > now)
                    {
                        wake = Decision.Earlier(wake, due);
                    }
                    else if (slot.ReplacedBy(task) is not null || slot.Live.Last().Id != task.Id)
                    {
                        change.Add(new(task.Id, TaskState.Shutdown)); // the slot has another task
                    }
                    else if (RestartRule.MayMove(task) && MayRunElsewhere(state, task) is { } ready
                        && !slot.Tasks.Any(t => t.Replaces?.TaskId == task.Id && slot.IsGivenUp(t)))
                    {
                        if (ready > now)
                        {
                            wake = Decision.Earlier(wake, ready);
                            continue;
                        }

                        var until = now + DrainPlan.StartTimeout; // for the case that the node comes back drained
                        create.Add(slot.CreateTask(
                            service, ids.NextTask(), Slot.FirstDesired(dependencies.HoldsStart(service)),
                            replaces: new() { TaskId = task.Id, Until = until }));
                    }
                }
            }
        }

        return new(SlotCommands.Build(create, change, now), wake);
    }

    /// <summary>The node is down, but may come back with its tasks.</summary>
    internal static bool IsSilent(Node node) => node.Status is { State: NodeState.Down, SilentSince: not null };

    internal static bool IsSilent(ClusterState state, NodeId node) => state.Nodes.TryGetValue(node, out var known) && IsSilent(known);

    private static bool HasTakenOver(ServiceTask replacement) =>
        replacement.Status is { State: TaskState.Running, Err: null } && replacement.DesiredState == TaskState.Running
            || replacement.Status.State == TaskState.Complete;

    /// <summary>From when on another node may take the task; null: the task waits for its own node.</summary>
    private static DateTimeOffset? MayRunElsewhere(ClusterState state, ServiceTask task) => state.Nodes.Values
        .Where(n => n.Id != task.NodeId && n is { Status.State: NodeState.Ready, Spec.Availability: not NodeAvailability.Drain }
            && PlacementConstraint.AllHold(task.Spec.Placement, n))
        .Min(n => (DateTimeOffset?)n.UpdatedAt + RejoinGrace);
}
