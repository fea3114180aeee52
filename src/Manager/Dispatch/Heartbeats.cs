using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The heartbeat deadlines of all nodes. Protected by the session table's lock. It has no clock: callers pass the time.</summary>
/// <remarks>Times are from a monotonic clock, so that no node is lost when the wall clock is corrected.</remarks>
internal sealed class Heartbeats
{
    /// <summary>A node is down after this many periods without a heartbeat.</summary>
    internal const int MaxMissed = 3;

    /// <summary>The maximum number of heartbeats that a leader should get in a second, from all nodes together.</summary>
    internal const int MaxPerSecond = 500;

    /// <summary>
    /// The longest time that a node needs to find a new leader after the period in which it notices that the old one is gone: 2 s in which
    /// the old one does not answer, and the search among the others.
    /// </summary>
    private static readonly TimeSpan LeaderSearchTime = TimeSpan.FromSeconds(4);

    private readonly Dictionary<NodeId, TimeSpan> deadlines = [];

    /// <summary>
    /// The period for a number of nodes: the requested one, or a longer one if that would cause too many heartbeats a second.
    /// </summary>
    internal static TimeSpan Period(TimeSpan wanted, int nodes)
    {
        var min = TimeSpan.FromSeconds((double)nodes / MaxPerSecond);
        return wanted > min ? wanted : min;
    }

    /// <summary>
    /// The grace period in which a new leader waits for nodes that it has not heard from. A live node has opened its session by then, so
    /// that a change of leader moves no task.
    /// </summary>
    internal static TimeSpan Grace(TimeSpan period) => (period * 2) + LeaderSearchTime;

    internal void Heard(NodeId node, TimeSpan now, TimeSpan period) => deadlines[node] = now + (period * MaxMissed);

    /// <summary>Gives a node that has no session yet until then to open one.</summary>
    internal void Expect(NodeId node, TimeSpan until) => deadlines.TryAdd(node, until);

    internal TimeSpan? Next => deadlines.Count == 0 ? null : deadlines.Values.Min();

    /// <summary>Removes and returns the nodes whose time is over, in the order of their ids.</summary>
    internal IReadOnlyList<NodeId> TakeLate(TimeSpan now)
    {
        var late = deadlines.Where(d => d.Value <= now).Select(d => d.Key).Order().ToList();
        foreach (var node in late)
            deadlines.Remove(node);
        return late;
    }

    /// <summary>Extends all deadlines by a time in which this manager did not run and could not receive heartbeats.</summary>
    internal void Extend(TimeSpan asleep)
    {
        foreach (var node in deadlines.Keys.ToList())
            deadlines[node] += asleep;
    }

    internal void Clear() => deadlines.Clear();
}
