using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The heartbeat deadlines of all nodes. Protected by the session table's lock. It has no clock: callers pass the time.</summary>
/// <remarks>Times are from a monotonic clock, so that no node is lost when the wall clock is corrected.</remarks>
internal sealed class Heartbeats
{
    /// <summary>A node is down after this many periods without a heartbeat.</summary>
    internal const int MaxMissed = 3;

    /// <summary>
    /// The longest time that a node needs to find a new leader after the period in which it notices that the old one is gone: 2 s in which
    /// the old one does not answer, and the search among the others.
    /// </summary>
    private static readonly TimeSpan LeaderSearchTime = TimeSpan.FromSeconds(4);

    /// <summary>Heartbeats are due at multiples of this time: waking an idle leader costs far more than one more heartbeat.</summary>
    private static readonly TimeSpan CoalescingInterval = TimeSpan.FromMilliseconds(500);

    // All stored times are less the time in which this manager did not run, so that extending them all costs nothing.
    private readonly Dictionary<NodeId, TimeSpan> deadlines = [];
    private readonly SortedSet<(TimeSpan Deadline, NodeId Node)> byDeadline = [];

    /// <summary>The nodes that have not been heard in this term. They share one deadline.</summary>
    private readonly HashSet<NodeId> awaited = [];

    /// <summary>The same nodes, also after their deadline.</summary>
    private readonly HashSet<NodeId> unheard = [];

    /// <summary>The unheard nodes that are late, until the entry that marks them as down is applied.</summary>
    private readonly HashSet<NodeId> beingMarked = [];

    /// <summary>The managers that only Raft keeps from being late, each with the deadline that it has missed.</summary>
    private readonly Dictionary<NodeId, TimeSpan> overdue = [];

    private TimeSpan graceEnd;
    private TimeSpan extension;

    /// <summary>The time until a node's next heartbeat: about one period, and at most a twentieth more.</summary>
    /// <param name="jitter">In [0, 1): shortens the period by up to a tenth, so that the nodes of a large cluster drift apart.</param>
    internal static TimeSpan NextDelay(TimeSpan now, TimeSpan period, double jitter)
    {
        var interval = Math.Max(1, Math.Min(CoalescingInterval.Ticks, period.Ticks / 2));
        var wanted = now + (period * (1 - (jitter / 10)));
        var nearest = (wanted.Ticks + (interval / 2)) / interval;
        var latest = (now + period + (period / 20)).Ticks / interval; // a node's timer may fire a little early
        return TimeSpan.FromTicks(Math.Min(nearest, latest) * interval) - now;
    }

    /// <summary>
    /// The grace period in which a new leader waits for nodes that it has not heard from. A live node has opened its session by then, so
    /// that a change of leader moves no task.
    /// </summary>
    internal static TimeSpan Grace(TimeSpan period, int nodes) => (period * 2) + LeaderSearchTime + (Spread(nodes) * 2);

    /// <summary>See <see cref="Shared.Protocol.HeartbeatReply.Spread"/>.</summary>
    internal static TimeSpan Spread(int nodes) =>
        nodes <= HeartbeatRate.MaxPerSecond ? TimeSpan.Zero : HeartbeatRate.Period(TimeSpan.Zero, nodes);

    internal TimeSpan? Next => extension + (awaited.Count > 0 ? graceEnd : byDeadline.Count > 0 ? byDeadline.Min.Deadline : null);

    /// <summary>Begins a term, in which these nodes have until then to open a session.</summary>
    internal void Begin(IEnumerable<NodeId> nodes, TimeSpan until)
    {
        deadlines.Clear();
        byDeadline.Clear();
        awaited.Clear();
        awaited.UnionWith(nodes);
        unheard.Clear();
        unheard.UnionWith(awaited);
        beingMarked.Clear();
        overdue.Clear();
        (graceEnd, extension) = (until, TimeSpan.Zero);
    }

    /// <summary>
    /// The grace period lasts at least one period after each node's first session: while nodes still arrive, the others may be waiting for
    /// this manager to accept their connections.
    /// </summary>
    internal void Heard(NodeId node, TimeSpan now, TimeSpan period)
    {
        unheard.Remove(node);
        overdue.Remove(node);
        if (awaited.Remove(node) && now + period - extension > graceEnd)
            graceEnd = now + period - extension;
        Set(node, now + (period * MaxMissed));
    }

    /// <summary>
    /// A manager that has missed its deadline, and replies in Raft, is slow and not down. Before the deadline a reply changes nothing, so
    /// a dead manager is late as soon as any node.
    /// </summary>
    /// <param name="limit">The time from the last heartbeat after which it is late all the same: its agent may have stopped.</param>
    internal void HeardInRaft(NodeId node, TimeSpan now, TimeSpan period, TimeSpan limit)
    {
        if (!deadlines.TryGetValue(node, out var deadline) && !awaited.Contains(node))
            return;
        var missed = overdue.GetValueOrDefault(node, awaited.Contains(node) ? graceEnd : deadline);
        if (missed + extension > now)
            return;
        overdue[node] = missed;
        awaited.Remove(node);
        var (renewed, last) = (now + (period * MaxMissed), missed + extension - (period * MaxMissed) + limit);
        Set(node, renewed < last ? renewed : last);
    }

    /// <summary>
    /// Shortens the grace period if it only waits for managers that are silent in Raft, such as the former leader. A live manager would not
    /// have to search: Raft tells it who leads.
    /// </summary>
    /// <param name="until">Three periods after the term began, like the times that <see cref="Begin"/> takes.</param>
    internal void SilentInRaft(IReadOnlyList<NodeId> managers, TimeSpan until)
    {
        if (until < graceEnd && awaited.IsSubsetOf(managers))
            graceEnd = until;
    }

    /// <summary>The time by which replies in Raft have put off the node's deadline.</summary>
    internal TimeSpan OverdueFor(NodeId node, TimeSpan now) =>
        overdue.TryGetValue(node, out var missed) ? now - missed - extension : TimeSpan.Zero;

    internal bool IsUnheard(NodeId node) => unheard.Contains(node);

    /// <summary>An entry that calls the node unheard may still be applied, even if the node has been heard since.</summary>
    internal bool IsBeingMarkedUnheard(NodeId node) => beingMarked.Contains(node);

    /// <summary>The entry that marks these nodes as down is applied.</summary>
    internal void MarkedDown(IEnumerable<NodeId> nodes) => beingMarked.ExceptWith(nodes);

    /// <summary>Gives a node that has no session yet until then to open one.</summary>
    internal void Expect(NodeId node, TimeSpan until)
    {
        if (!deadlines.ContainsKey(node))
            Set(node, until);
    }

    /// <summary>
    /// Removes and returns the late nodes, in the order of their ids. No node is late during the grace period: a node that loses its new
    /// session queues behind the nodes that are still connecting.
    /// </summary>
    internal IReadOnlyList<NodeId> TakeLate(TimeSpan now)
    {
        if (awaited.Count > 0 && now < graceEnd + extension)
            return [];
        List<NodeId> late = [.. awaited];
        awaited.Clear();
        while (byDeadline.Count > 0 && byDeadline.Min is var first && first.Deadline + extension <= now)
        {
            byDeadline.Remove(first);
            deadlines.Remove(first.Node);
            late.Add(first.Node);
        }

        beingMarked.UnionWith(late.FindAll(unheard.Contains));
        late.Sort();
        return late;
    }

    /// <summary>Extends all deadlines by a time in which this manager could not receive heartbeats.</summary>
    internal void Extend(TimeSpan time) => extension += time;

    private void Set(NodeId node, TimeSpan deadline)
    {
        if (deadlines.TryGetValue(node, out var before))
            byDeadline.Remove((before, node));
        deadlines[node] = deadline - extension;
        byDeadline.Add((deadline - extension, node));
    }
}
