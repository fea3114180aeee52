using System.Buffers;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Shim.Logs;

/// <summary>
/// Notices that a log is filling its disk. A log is judged by its own writes alone: while the disk is low, it may add a share of the free
/// space. So a quiet log is never cut for another one's sake, and the share shrinks with the free space however many logs are writing.
/// </summary>
/// <param name="readDisk">Reads the file system of the log.</param>
internal sealed class LogSpaceGuard(LogTarget target, TimeProvider time, Func<FileSystemUsage> readDisk)
{
    private const int SharesOfFreeSpace = 16;
    private const long MinShare = 32 << 10, MaxStride = 1 << 20;

    private long uncheckedBytes;
    private long stride = MinShare;
    private long writtenWhileLow;

    internal LogSpaceGuard(LogTarget target, TimeProvider time)
        : this(target, time, () => FileSystemUsage.Read(Path.GetDirectoryName(target.Path)!))
    {
    }

    /// <summary>Counts bytes that were written. Returns the log's share when it has used that up, and begins the next one.</summary>
    internal long? Count(int bytes)
    {
        if ((uncheckedBytes += bytes) < stride)
            return null;
        var disk = readDisk();
        var share = Math.Max(disk.AvailableBytes / SharesOfFreeSpace, MinShare);

        // A log that stayed at the floor would leave no space for pulls and builds.
        var isLow = DiskFloor.BytesAbove(disk) < DiskFloor.Bytes(disk);
        (writtenWhileLow, uncheckedBytes) = (isLow ? writtenWhileLow + uncheckedBytes : 0, 0);
        stride = Math.Clamp(share / SharesOfFreeSpace, MinShare, MaxStride);
        if (writtenWhileLow < share)
            return null;
        writtenWhileLow = 0;
        return share;
    }

    /// <summary>The line that tells the log's readers of the gap.</summary>
    internal ReadOnlySpan<byte> Notice(long removed)
    {
        var line = new ArrayBufferWriter<byte>();
        var text = FormattableString.Invariant($"orch: the oldest {removed} bytes of this log were removed, because it was filling the disk");
        LineFormat.For(target).Write(line, System.Text.Encoding.UTF8.GetBytes(text), complete: true, "stderr"u8, time.GetUtcNow());
        return line.WrittenSpan;
    }
}
