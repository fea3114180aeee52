using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Retires tasks that have ended or whose node has left the cluster, and creates the next task of each slot. After an ended task it waits
/// as the restart policy says, after a lost one it does not. <see cref="LossPlan"/> handles the tasks of nodes that are silent.
/// </summary>
/// <remarks>
/// After a task that ran, the next one is prepared during the delay. A rejected task failed during its preparation: it stays visible as the
/// slot's task, and the next one is created when the delay is over. A global service's task on a lost node is left as it is: no other node
/// can run it.
/// </remarks>
internal static class RestartPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now, IdSource ids)
    {
        var retired = new List<DesiredChange>();
        var followers = new List<NewTask>();
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state))
        {
            var global = service.Spec.Mode.IsGlobal;
            foreach (var slot in slots)
            {
                foreach (var task in slot.Live)
                {
                    var ended = task.Status.State.IsTerminal();
                    if (!ended && (global || !IsLost(state, task)))
                        continue;
                    var isFollowed = GetsNextTask(state, service, slot, task, now);
                    if (isFollowed && task.Status.State == TaskState.Rejected && task.UpdatedAt + RestartRule.Delay(task) is var due
                        && due > now)
                    {
                        wake = Decision.Earlier(wake, due);
                        continue;
                    }

                    retired.Add(new(task.Id, TaskState.Shutdown));
                    if (isFollowed)
                        followers.Add(NextTask(service, slot, task, now, ids));
                }
            }
        }

        return new(SlotCommands.Build(followers, retired, now), wake);
    }

    private static bool GetsNextTask(ClusterState state, Service service, Slot slot, ServiceTask task, DateTimeOffset now)
    {
        // If a slot has several tasks, as during an update that starts the new one first, only the newest is followed. Otherwise the slot
        // would keep too many.
        if (slot.Live.Last().Id != task.Id || slot.ReplacementOf(task) is not null || slot.SuccessorOf(service, task) is not null
            || (service.Spec.Mode.IsGlobal && !state.Nodes.ContainsKey(slot.Node)))
            return false;
        if (slot.ReplacedBy(task) is { } replaced && !DrainPlan.IsDrained(state, replaced)
            && !LossPlan.IsSilent(state, replaced.NodeId))
            return false; // the task that it was to replace can stay after all
        return Failed(task) ? slot.WantsAnother(task, now) : RestartRule.MayMove(task);
    }

    private static NewTask NextTask(Service service, Slot slot, ServiceTask task, DateTimeOffset now, IdSource ids)
    {
        // A rejected task's delay is over by now.
        DateTimeOffset? due = !Failed(task) ? null : task.Status.State == TaskState.Rejected ? now : now + RestartRule.Delay(task);
        return slot.CreateTask(service, ids.NextTask(), TaskState.Ready, due, slot.ReplacedBy(task) is null ? null : task.Replaces);
    }

    /// <summary>A lost task did not fail: the next task does not wait, and no attempt is counted.</summary>
    private static bool Failed(ServiceTask task) => task.Status.State is not TaskState.Orphaned && task.Status.State.IsTerminal();

    private static bool IsLost(ClusterState state, ServiceTask task) =>
        task.NodeId.Value is { Length: > 0 }
            && (!state.Nodes.TryGetValue(task.NodeId, out var node) || (node.Status.State == NodeState.Down && !LossPlan.IsSilent(node)));
}
