using Orchestrator.Linux;

namespace Orchestrator.Worker.Engine;

/// <summary>The settings of the clean-up. The marks are percentages of the data root's disk that are used.</summary>
public sealed record CleanupMarks
{
    public const int DefaultHigh = 85;

    /// <summary>The distance of the low mark from the high one, if only one of them is set.</summary>
    public const int DefaultGap = 5;

    /// <summary>The default marks count on at most this size, because a large disk is not short of space at 85%.</summary>
    private const long MaxDefaultSize = 200L << 30;

    /// <summary>Null: not set.</summary>
    public int? High { get; init; }
    public int? Low { get; init; }

    /// <summary>Nothing that was used within this time is removed: a client may be between its pull and its create.</summary>
    public TimeSpan MinAge { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The free bytes below which a clean-up begins.</summary>
    internal long StartBelow(long size) => Free(size, HighOrDefault);

    /// <summary>The free bytes at which it ends.</summary>
    internal long StopAt(long size) => Free(size, Low ?? Math.Max(HighOrDefault - DefaultGap, 0));

    /// <summary>Whether bytes or inodes are beyond the high mark. False for a file system that reports neither.</summary>
    internal bool IsHigh(FileSystemUsage disk) => LacksBytes(disk) || disk.AvailableInodes < StartBelow(disk.Inodes);

    internal bool LacksBytes(FileSystemUsage disk) => disk.AvailableBytes < StartBelow(disk.Bytes);

    /// <summary>Whether both are at the low mark.</summary>
    internal bool IsLow(FileSystemUsage disk) => disk.AvailableBytes >= StopAt(disk.Bytes) && disk.AvailableInodes >= StopAt(disk.Inodes);

    private int HighOrDefault => High ?? Math.Clamp((Low ?? 0) + DefaultGap, DefaultHigh, 100);

    private long Free(long size, int mark) => ((High ?? Low) is null ? Math.Min(size, MaxDefaultSize) : size) / 100 * (100 - mark);
}
