namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The progress of a snapshot transfer to a follower. The follower reports how much it has, even from an earlier attempt, which is then
/// continued.
/// </summary>
internal sealed class SnapshotProgress(ulong index, long now)
{
    private long next;
    private long held;
    private long? length;
    private long progress = now;

    /// <summary>The index of the log's snapshot when sending began. The journal may send a newer one.</summary>
    internal ulong Index { get; } = index;

    /// <summary>The offset of the next chunk to send; null while the leader waits for replies.</summary>
    internal long? Next(RaftOptions options)
    {
        if (length is { } total ? next >= total || next - held >= (long)options.MaxChunks * options.ChunkBytes : next > 0)
            return null;
        var offset = next;
        next += options.ChunkBytes;
        return offset;
    }

    internal void Holds(long bytes, long ofLength, long now)
    {
        if (length is not null && bytes == held)
            return; // a chunk came twice or too early
        if (length is null || bytes < held)
            next = bytes; // the follower continues an earlier attempt, or has lost what it had
        length = ofLength;
        held = bytes;
        next = Math.Max(next, bytes);
        progress = now;
    }

    /// <summary>If no progress was made for too long, everything after the last reply is sent again.</summary>
    internal void Repeat(long now, int timeout)
    {
        if (now - progress < timeout)
            return;
        next = held;
        progress = now;
    }

    /// <summary>A chunk is known to be lost: the next tick repeats it.</summary>
    internal void Lost() => progress = long.MinValue / 2;
}
