using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>
/// Decides whether the next freeze needs a pass before it. In a large tree with few changes that pass doubles the work and hardly shortens
/// the freeze. Files that are read in a freeze get no stamp, so each freeze reads more than the last one, until a pass is due.
/// </summary>
internal sealed class FreezeHistory(TimeProvider time, CopyLimits limits)
{
    /// <summary>After this time the tree's inodes may have left the cache, and a freeze must not wait for the disk to read them.</summary>
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromMinutes(2);

    private readonly Lock gate = new();
    private long? lastCheap;

    internal bool NeedsPass
    {
        get
        {
            lock (gate)
                return lastCheap is not { } since || time.GetElapsedTime(since) > CacheLifetime;
        }
    }

    /// <summary>The limit of a freeze without a pass before it. Another one follows, after such a pass.</summary>
    internal TimeSpan UnpreparedLimit => limits.MaxFreeze / 2;

    internal void RequirePass()
    {
        lock (gate)
            lastCheap = null;
    }

    /// <summary>Takes the finished scan of a freeze.</summary>
    internal void Record(TreeScanner scan, TimeSpan duration)
    {
        var isCheap = scan.Entries >= limits.LargeTreeEntries && scan.ReadBytes <= limits.MaxUnpreparedBytes / 2
            && duration <= UnpreparedLimit / 2;
        lock (gate)
            lastCheap = isCheap ? time.GetTimestamp() : null;
    }
}
