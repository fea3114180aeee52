using Orchestrator.Manager.Raft.Transport;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// Decides when the next snapshot is due: after a certain number of entries or bytes, but not before the log has grown by the size of the
/// last snapshot or to its limit. So the work for snapshots stays in proportion to what is written.
/// </summary>
/// <param name="last">The index of the last snapshot.</param>
/// <param name="bytes">The size of the last snapshot.</param>
internal sealed class SnapshotSchedule(RaftNodeOptions options, ulong last, long bytes)
{
    /// <summary>Used while the state does not say. A restart applies so many entries in about a second.</summary>
    private const ulong UsualEntries = 30_000;

    /// <summary>
    /// A small state gets a short log, because the log would be most of its manager's memory. For a large one that is growing, the further
    /// snapshots would cost a quarter more CPU time.
    /// </summary>
    private const long SmallSnapshotBytes = 4 << 20, SmallLogBytes = 2 << 20;

    private ulong last = last;
    private long bytes = bytes;
    private long bytesSince;
    private bool underWay;
    private ulong? required;

    /// <summary>
    /// The bytes of entries that are kept before a snapshot. A follower that lacks more than a snapshot's size gets the snapshot sooner.
    /// </summary>
    internal long KeepBytes => Math.Min(Math.Max(bytes, DueBytes), options.KeepBytes);

    private long DueBytes => bytes < SmallSnapshotBytes ? Math.Min(SmallLogBytes, options.SnapshotBytes) : options.SnapshotBytes;

    /// <summary>An entry was applied.</summary>
    /// <remarks>An entry that fits no message counts as a full log: a follower can get it only as part of a snapshot.</remarks>
    internal void Grew(int entryBytes) => bytesSince += entryBytes > RaftMethods.MaxMessageBytes ? options.MaxLogBytes : entryBytes;

    /// <summary>Makes a snapshot due as soon as this entry has been applied, so that no later start replays the entries up to it.</summary>
    internal void Require(ulong index) => required = index;

    /// <summary>Returns true when a snapshot is due, which then counts as begun.</summary>
    /// <param name="interval">The entries between snapshots that the state asks for.</param>
    internal bool TryBegin(ulong applied, ulong? interval = null)
    {
        var isRequired = applied >= required && applied > last;
        var outweighsSnapshot = bytesSince >= Math.Min(bytes, options.MaxLogBytes);
        var isLong = applied - last >= (options.SnapshotEntries ?? interval ?? UsualEntries) || bytesSince >= DueBytes;
        if (underWay || !(isRequired || (outweighsSnapshot && isLong)))
            return false;
        (underWay, last, bytesSince, required) = (true, applied, 0, null);
        return true;
    }

    /// <summary>The snapshot that was begun is stored.</summary>
    internal void Stored(long snapshotBytes) => (underWay, bytes) = (false, snapshotBytes);

    /// <summary>A leader's snapshot replaced the log.</summary>
    internal void Replaced(ulong index, long snapshotBytes) => (last, bytes, bytesSince) = (index, snapshotBytes, 0);
}
