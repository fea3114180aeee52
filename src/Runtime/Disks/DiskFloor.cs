using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>The free bytes and inodes of a disk that only volumes and the cluster's own records may use.</summary>
public static class DiskFloor
{
    /// <summary>The approximate disk space of a file without content.</summary>
    public const int EntryBytes = 4096;

    /// <summary>A writer may write this much before it looks at the disk.</summary>
    public const long MinStride = 64 << 10;

    private const int Share = 20;
    private const long MaxBytes = 1L << 30, MaxInodes = 20_000, MaxStride = 4 << 20;

    /// <summary>Stands for a file system that reports no limit. It can be multiplied by <see cref="EntryBytes"/>.</summary>
    private const long Unlimited = 1L << 50;

    public static long Bytes(FileSystemUsage disk) => Math.Min(disk.Bytes / Share, MaxBytes);

    public static long Inodes(FileSystemUsage disk) => Math.Min(disk.Inodes / Share, MaxInodes);

    /// <summary>Negative below the floor.</summary>
    public static long BytesAbove(FileSystemUsage disk) => disk.Bytes == 0 ? Unlimited : disk.AvailableBytes - Bytes(disk);

    /// <summary>Negative below the floor.</summary>
    public static long InodesAbove(FileSystemUsage disk) =>
        disk.Inodes <= 0 ? Unlimited : Math.Min(disk.AvailableInodes - Inodes(disk), Unlimited);

    /// <summary>Whether the disk is still at or above the floor after so much is written.</summary>
    public static bool Fits(FileSystemUsage disk, long bytes = 0, long inodes = 0) =>
        BytesAbove(disk) >= bytes && InodesAbove(disk) >= inodes;

    /// <summary>The bytes that a writer may write until its next look. They shrink with the space, because several write at once.</summary>
    public static long Stride(FileSystemUsage disk) => Math.Clamp(Distance(disk) / 8, MinStride, MaxStride);

    /// <summary>The time until the next look at a disk whose writers cannot be counted. They may write 500 MB in a second.</summary>
    public static TimeSpan PollInterval(FileSystemUsage disk, TimeSpan min, TimeSpan max) =>
        TimeSpan.FromSeconds(Math.Clamp(Distance(disk) / 500e6, min.TotalSeconds, max.TotalSeconds));

    private static long Distance(FileSystemUsage disk) => Math.Min(BytesAbove(disk), InodesAbove(disk) * EntryBytes);
}
