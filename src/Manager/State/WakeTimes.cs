namespace Orchestrator.Manager.State;

/// <summary>
/// The earliest time at which each key has to be planned again. A time is never taken back: an idle plan costs less than that.
/// </summary>
internal sealed class WakeTimes<TKey> where TKey : class
{
    private readonly Dictionary<TKey, DateTimeOffset> earliest = [];

    /// <summary>Has every entry of <see cref="earliest"/>, and the later times that those replaced.</summary>
    private readonly PriorityQueue<TKey, DateTimeOffset> order = new();

    internal DateTimeOffset? Next => order.TryPeek(out _, out var time) ? time : null;

    internal void Set(TKey key, DateTimeOffset time)
    {
        if (earliest.TryGetValue(key, out var known) && known <= time)
            return;
        earliest[key] = time;
        order.Enqueue(key, time);
    }

    internal TKey? TakeDue(DateTimeOffset now)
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
