namespace Orchestrator.Shared.Protocol;

/// <summary>The partial messages that go ahead of a message that would be too large.</summary>
public sealed class MessageParts(Assignments message)
{
    /// <summary>The limit for each list of a part: tasks, secrets, configs and the lists of the tables. A larger item goes alone.</summary>
    public const int MaxBytes = 2 << 20;

    /// <summary>A generous size of an entry of a table.</summary>
    public const int EntryBytes = 200;

    public List<Assignments> List { get; } = [];

    public Assignments Empty => field ??= new() { SessionId = message.SessionId, Sequence = message.Sequence, Partial = true };

    /// <summary>Returns the last chunk of the items, and passes those before it to <paramref name="send"/>.</summary>
    public static IReadOnlyList<T> LastChunk<T>(IReadOnlyList<T> items, Func<T, long> bytes, Action<IReadOnlyList<T>> send)
    {
        if (items.Count <= 1)
            return items;
        var chunks = SortedLists.Chunk(items, bytes, MaxBytes);
        chunks[..^1].ForEach(chunk => send(chunk));
        return chunks[^1];
    }

    /// <summary>Returns the last chunk of the items, and adds a part for each one before it.</summary>
    public IReadOnlyList<T> Split<T>(IReadOnlyList<T> items, Func<T, long> bytes, Func<IReadOnlyList<T>, Assignments> part) =>
        LastChunk(items, bytes, some => List.Add(part(some)));

    /// <summary>The parts and the last message, numbered from the message's own number.</summary>
    public List<Assignments> EndWith(Assignments last) =>
        List.Count == 0 ? [last] : [.. List.Append(last).Select((part, at) => part with { Sequence = part.Sequence + (ulong)at })];
}
