namespace Orchestrator.Journal;

/// <summary>The kind of an event, which is its first byte.</summary>
internal enum EventKind : byte
{
    /// <summary>A daemon opened the journal. The daemon before it can no longer write, because this event has the next number.</summary>
    Claim = 1,

    /// <summary>A part of a transaction that is not the last one.</summary>
    Part = 2,

    /// <summary>A transaction, or its last part.</summary>
    Transaction = 3,
}

/// <summary>
/// Splits a transaction's bytes into events that are short enough for the server. Without its last event the transaction does not count.
/// </summary>
internal static class StoredEvent
{
    /// <summary>Below the smallest default limit of servers for one statement, 4 MiB.</summary>
    internal const int MaxBytes = 1 << 20;

    internal static IEnumerable<byte[]> Split(ReadOnlyMemory<byte> rows)
    {
        for (var at = 0; at == 0 || at < rows.Length; at += MaxBytes)
        {
            var part = rows.Slice(at, Math.Min(MaxBytes, rows.Length - at));
            yield return [(byte)(at + MaxBytes < rows.Length ? EventKind.Part : EventKind.Transaction), .. part.Span];
        }
    }
}
