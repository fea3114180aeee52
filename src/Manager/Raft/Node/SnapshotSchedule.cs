namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Decides when the next snapshot is due: after a certain number of entries or bytes, but never before the log has grown by the size of the
/// last snapshot. So the work for snapshots stays in proportion to what is written.
/// </summary>
/// <param name="last">The index of the last snapshot.</param>
/// <param name="bytes">The size of the last snapshot.</param>
internal sealed class SnapshotSchedule(RaftNodeOptions options, ulong last, long bytes)
{
    /// <summary>Used while the state does not say. A restart applies so many entries in about a second.</summary>
    private const ulong UsualEntries = 30_000;

    private ulong last = last;
    private long bytes = bytes;
    private long bytesSince;
    private bool underWay;

    /// <summary>An entry was applied.</summary>
    internal void Grew(int entryBytes) => bytesSince += entryBytes;

    /// <summary>Returns true when a snapshot is due, which then counts as begun.</summary>
    /// <param name="interval">The entries between snapshots that the state asks for.</param>
    internal bool TryBegin(ulong applied, ulong? interval = null)
    {
        if (underWay || bytesSince < bytes
            || (applied - last < (options.SnapshotEntries ?? interval ?? UsualEntries) && bytesSince < options.SnapshotBytes))
            return false;
        (underWay, last, bytesSince) = (true, applied, 0);
        return true;
    }

    /// <summary>The snapshot that was begun is stored.</summary>
    internal void Stored(long snapshotBytes) => (underWay, bytes) = (false, snapshotBytes);

    /// <summary>A leader's snapshot replaced the log.</summary>
    internal void Replaced(ulong index, long snapshotBytes) => (last, bytes, bytesSince) = (index, snapshotBytes, 0);
}
