namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The names that have to be planned: now, at a time, or when a step has ended. A name may come once too often.</summary>
internal sealed class AddressQueue
{
    /// <summary>Bounds the time of a turn, and the size of its entry.</summary>
    private const int MaxPerTurn = 128;

    private readonly SortedSet<string> due = new(StringComparer.Ordinal);
    private readonly SortedSet<string>[] heldByKind =
        [new(StringComparer.Ordinal), new(StringComparer.Ordinal), new(StringComparer.Ordinal)];
    private readonly Dictionary<string, DateTimeOffset> times = new(StringComparer.Ordinal);
    private readonly PriorityQueue<string, DateTimeOffset> timed = new();

    internal void Add(IEnumerable<string> hosts) => due.UnionWith(hosts);

    internal void AddAt(string host, DateTimeOffset time)
    {
        if (times.GetValueOrDefault(host) != time)
            timed.Enqueue(host, times[host] = time);
    }

    /// <summary>The name waits for the end of another name's step of this kind.</summary>
    internal void Hold(string host, AddressStepKind kind) => heldByKind[(int)kind].Add(host);

    /// <summary>The name's step has ended.</summary>
    internal void Release(string host, AddressStepKind kind)
    {
        var held = heldByKind[(int)kind];
        Add([host, .. held]);
        held.Clear();
    }

    internal List<string> TakeDue(DateTimeOffset now)
    {
        while (timed.TryPeek(out var host, out var time) && time <= now)
        {
            timed.Dequeue();
            if (times.GetValueOrDefault(host) == time && times.Remove(host))
                due.Add(host);
        }

        List<string> taken = [.. due.Take(MaxPerTurn)];
        due.ExceptWith(taken);
        return taken;
    }

    internal DateTimeOffset? FindNextTime(DateTimeOffset now)
    {
        if (due.Count > 0)
            return now;
        return timed.TryPeek(out _, out var time) ? time : null;
    }
}
