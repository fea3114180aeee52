namespace Orchestrator.Manager.Leadership;

/// <summary>
/// The earliest time at which each key has to be planned again. A time is never taken back: an idle plan costs less than that.
/// </summary>
internal sealed class WakeTimes
{
    private readonly Dictionary<WorkKey, DateTimeOffset> earliest = [];

    /// <summary>Has every entry of <see cref="earliest"/>, and the later times that those replaced.</summary>
    private readonly PriorityQueue<WorkKey, DateTimeOffset> order = new();

    internal DateTimeOffset? Next => order.TryPeek(out _, out var time) ? time : null;

    internal void Set(WorkKey key, DateTimeOffset time)
    {
        if (earliest.TryGetValue(key, out var known) && known <= time)
            return;
        earliest[key] = time;
        order.Enqueue(key, time);
    }

    internal WorkKey? TakeDue(DateTimeOffset now)
    {
        while (order.TryPeek(out var key, out var time) && time <= now)
        {
            order.Dequeue();
            if (earliest.GetValueOrDefault(key) == time && earliest.Remove(key))
                return key;
        }

        return null;
    }
}
