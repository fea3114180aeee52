namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>The bounds of a sender.</summary>
internal sealed record CopyLimits
{
    private const long DefaultMaxSpoolBytes = 2L << 30;

    private static readonly TimeSpan DefaultMaxFreeze = TimeSpan.FromSeconds(10);

    /// <summary>The writers are thawed after this time, and the copy fails.</summary>
    internal TimeSpan MaxFreeze { get; init; } = DefaultMaxFreeze;

    /// <summary>The same for a freeze for which busy files were left. Another one follows, after a pass that reads them.</summary>
    internal TimeSpan ShortFreeze { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>After a freeze that reached <see cref="MaxFreeze"/>, there is none for this time, so that the writers mostly run.</summary>
    internal TimeSpan FreezeBackoff { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The changes that one freeze may put on the local disk.</summary>
    internal long MaxSpoolBytes { get; init; } = DefaultMaxSpoolBytes;

    /// <summary>The changes that one freeze may keep in memory, if the disk has less space than that.</summary>
    internal long MaxMemorySpoolBytes { get; init; } = 64 << 20;

    /// <summary>From this size on, a pass before a freeze costs more than it saves if few files have changed.</summary>
    internal long LargeTreeEntries { get; init; } = 10_000;

    /// <summary>The most that a freeze reads without a pass before it. Another one follows, after such a pass.</summary>
    internal long MaxUnpreparedBytes { get; init; } = 64 << 20;

    /// <summary>The most that a freeze with tracked writes, or a round before it, reads. Another one follows, after a pass.</summary>
    internal long MaxRoundBytes { get; init; } = 512 << 20;

    /// <summary>Every block for which copies rely on tracked writes is read once in this time.</summary>
    internal TimeSpan CheckInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>A larger volume is not frozen for reading its changed files before a trial has shown that this ends in time.</summary>
    internal long MaxUntriedBytes { get; init; } = 1L << 30;

    /// <summary>
    /// A ctime proves a file unchanged only if it was this old when the file was read. A second write within one tick of the file system's
    /// clock, which may be a second, leaves the same ctime, and a direct write sets the ctime before its data arrives.
    /// </summary>
    internal TimeSpan Settling { get; init; } = TimeSpan.FromSeconds(2);
}
