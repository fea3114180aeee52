using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Starts prepared tasks when their delay is over, their slot's former task has ended, and the services that they depend on are ready.
/// </summary>
internal static class StartPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        var start = new List<DesiredChange>();
        var explain = new List<TaskExplanation>();
        var dependencies = new DependencyConditions(state);
        DateTimeOffset? wake = null;
        foreach (var (service, slots) in Slot.All(state))
        {
            foreach (var slot in slots)
            {
                foreach (var task in slot.Live.Where(t => t.DesiredState == TaskState.Ready && !t.Status.State.IsTerminal()))
                {
                    if (task.NotBefore is { } due && due > now)
                        wake = Decision.Earlier(wake, due);
                    else if (dependencies.HoldsStart(service) is { } reason)
                        Explain(task, reason, explain);
                    else if (ExclusiveUntil(state, service, slot) is { } lost && lost > now)
                        wake = Decision.Earlier(wake, lost);
                    else if (!slot.Tasks.Any(other => other.Id != task.Id && StillStops(state, other, task.NodeId)))
                        start.Add(new(task.Id, TaskState.Running));
                }
            }
        }

        var commands = new List<Command>(2);
        if (start.Count > 0)
            commands.Add(new SetDesiredStates(start) { At = now });
        if (explain.Count > 0)
            commands.Add(new ExplainTasks(explain) { At = now });
        return new(commands, wake);
    }

    /// <summary>
    /// Until when an exclusive task that has to stop counts as running although its node is silent: three missed heartbeats do not mean
    /// that it has ended.
    /// </summary>
    private static DateTimeOffset? ExclusiveUntil(ClusterState state, Service service, Slot slot) => slot.Tasks
        .Where(t => t.DesiredState > TaskState.Running && t.Status.State is >= TaskState.Assigned and <= TaskState.Running
            && LossPlan.IsSilent(state, t.NodeId) && Slot.IsExclusive(service, t))
        .Max(t => NodeLoss.ReplacedAt(state, state.Nodes[t.NodeId]));

    private static void Explain(ServiceTask task, string reason, List<TaskExplanation> explain)
    {
        if (task.Status.State == TaskState.Ready && task.Status.Err != reason)
            explain.Add(new(task.Id, reason));
    }

    /// <summary>
    /// The task has to stop but may still run, and its node can still report its end. If that node is silent, a task on another node does
    /// not wait for it. One that has no node yet does, because it may get the same.
    /// </summary>
    private static bool StillStops(ClusterState state, ServiceTask task, NodeId next) =>
        task.DesiredState > TaskState.Running && task.Status.State is >= TaskState.Assigned and <= TaskState.Running
        && state.Nodes.TryGetValue(task.NodeId, out var node)
            && (node.Status.State != NodeState.Down || (LossPlan.IsSilent(node) && (next.Value is not { Length: > 0 } || next == node.Id)));
}
