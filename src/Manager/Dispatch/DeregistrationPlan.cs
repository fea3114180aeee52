using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The progress of another node.</summary>
/// <param name="Index">The newest state whose endpoint table the node has applied.</param>
internal readonly record struct NodeProgress(NodeId Node, ulong Index);

/// <summary>A task that is to stop and has to wait.</summary>
/// <param name="Since">When it began to wait.</param>
/// <param name="Index">It can stop when the other nodes have applied the table of this state.</param>
internal readonly record struct DeferredStop(TimeSpan Since, ulong Index)
{
    /// <summary>Whether one of the nodes may still send clients to the task, and the time to wait for it is not over.</summary>
    internal bool Waits(IReadOnlyList<NodeProgress> others, TimeSpan now)
    {
        foreach (var other in others)
        {
            if (other.Index < Index && now - Since < DeregistrationPlan.MaxWait)
                return true;
        }

        return false;
    }
}

/// <summary>
/// Defers the stop of tasks until they are deregistered. Their node does not learn of the stop while ports and names on other nodes still
/// lead to them. They wait until every other node has confirmed an endpoint table without them. On its own node a task loses its new
/// connections by the message that stops it. (moby#30321 shows what happens otherwise.)
/// </summary>
internal sealed record DeregistrationPlan(ImmutableDictionary<TaskId, DeferredStop> Waiting)
{
    /// <summary>
    /// The longest time to wait for a node. A node that is busy, or does not run, sends clients to the task until it handles the new table,
    /// but one that never does must not keep the task for ever. A node that has died is marked as down long before, and is not waited for.
    /// </summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    internal static DeregistrationPlan None { get; } = new(ImmutableDictionary<TaskId, DeferredStop>.Empty);

    internal bool Holds(TaskId task) => Waiting.ContainsKey(task);

    /// <summary>The time at which the first of them can stop, whatever the other nodes confirm.</summary>
    internal TimeSpan Until => Waiting.Values.Min(w => w.Since) + MaxWait;

    /// <summary>Whether one of them can stop.</summary>
    internal bool IsOver(IReadOnlyList<NodeProgress> others, TimeSpan now) => Waiting.Values.Any(w => !w.Waits(others, now));

    /// <summary>
    /// The node's running tasks that are to stop, and that were last sent to the node as running. At the start of a session these are all
    /// that are to stop: the leader before this one may have ended while a task waited.
    /// </summary>
    internal static IReadOnlyList<ServiceTask> Leaving(ClusterState state, NodeId node, SentState sent) =>
    [
        .. (sent.Complete
                ? sent.Tasks.Values.Where(t => t.DesiredState <= TaskState.Running).Select(t => state.Tasks.Find(t.Id))
                    .OfType<ServiceTask>()
                : state.Tasks.Scan().Where(t => t.NodeId == node))
            .Where(t => t is { Status.State: TaskState.Running, DesiredState: > TaskState.Running, NetworksAttachments.Count: > 0 }),
    ];

    /// <param name="leaving">All tasks that may have to wait.</param>
    /// <param name="now">On the same clock as <see cref="DeferredStop.Since"/>.</param>
    internal DeregistrationPlan Next(IReadOnlyList<ServiceTask> leaving, IReadOnlyList<NodeProgress> others, TimeSpan now)
    {
        var waiting = leaving.Select(
            t => KeyValuePair.Create(
                t.Id, new DeferredStop(Waiting.TryGetValue(t.Id, out var before) ? before.Since : now, t.Version.Index)))
            .Where(w => w.Value.Waits(others, now)).ToImmutableDictionary();
        return waiting.IsEmpty ? None : new(waiting);
    }
}
