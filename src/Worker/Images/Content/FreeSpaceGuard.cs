using System.Buffers;
using System.Security.Cryptography;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Stops one transfer at the <see cref="DiskFloor"/>. A few megabytes of an archive can unpack to terabytes.</summary>
/// <param name="path">A file or folder on that disk.</param>
/// <param name="space">Null: the transfer does not wait for the clean-up.</param>
internal sealed class FreeSpaceGuard(string path, SpaceRequests? space)
{
    /// <summary>The limit for a layer in bytes, compressed and unpacked.</summary>
    internal const long MaxLayerBytes = 100L << 30;

    private long uncheckedBytes;
    private long stride = DiskFloor.MinStride;

    /// <summary>The error for a layer above <see cref="MaxLayerBytes"/>.</summary>
    internal static ImageException TooLarge(string what) => ImageException.Bad($"{what} exceeds the limit of {MaxLayerBytes >> 30} GB");

    /// <summary>The error of a writer that has reached the floor.</summary>
    /// <param name="subject">As in <c>the content</c>.</param>
    internal static IOException NoSpace(string subject, FileSystemUsage disk, long inodes = 1)
    {
        var floor = DiskFloor.InodesAbove(disk) < inodes ? $"{DiskFloor.Inodes(disk)} inodes" : $"{DiskFloor.Bytes(disk) >> 20} MB";
        return new($"No space left on device: {subject} does not fit on the disk, where {floor} must stay free for volumes; "
            + "'orch system df' shows what takes the space");
    }

    /// <summary>Writes a new file of unknown length.</summary>
    /// <param name="read">Fills a buffer and returns the number of bytes; 0 at the end.</param>
    /// <param name="hash">Receives the same bytes.</param>
    internal static async Task FillAsync(
        string to, SpaceRequests? space, Func<Memory<byte>, ValueTask<int>> read, IncrementalHash? hash, CancellationToken stop)
    {
        using var file = File.OpenHandle(to, FileMode.CreateNew, FileAccess.Write);
        using var buffer = MemoryPool<byte>.Shared.Rent(256 * 1024);
        var spaceGuard = new FreeSpaceGuard(to, space);
        for (var at = 0L; await read(buffer.Memory) is > 0 and var count; at += count)
        {
            stop.ThrowIfCancellationRequested();
            spaceGuard.Demand(count);
            hash?.AppendData(buffer.Memory.Span[..count]);
            RandomAccess.Write(file, buffer.Memory.Span[..count], at);
        }
    }

    /// <summary>Call it before the bytes are written. It blocks while the clean-up frees space for them.</summary>
    /// <exception cref="IOException">They would go below the floor.</exception>
    internal void Demand(long bytes)
    {
        uncheckedBytes += bytes;
        if (uncheckedBytes < stride)
            return;
        space?.Count(uncheckedBytes);
        var disk = space?.FreeBlocking(path, bytes, inodes: 1) ?? FileSystemUsage.Read(path);
        if (!DiskFloor.Fits(disk, bytes, inodes: 1))
            throw NoSpace("the content", disk);
        (uncheckedBytes, stride) = (0, DiskFloor.Stride(disk with { AvailableBytes = disk.AvailableBytes - bytes }));
    }
}
