using System.Buffers;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Content;

/// <summary>
/// Stops one transfer before it fills the disk, which the journal and the containers need too. A few megabytes of an archive can unpack to
/// terabytes.
/// </summary>
/// <param name="path">A file or folder on that disk.</param>
internal sealed class FreeSpaceGuard(string path)
{
    /// <summary>The limit for a layer in bytes, compressed and unpacked.</summary>
    internal const long MaxLayerBytes = 100L << 30;

    /// <summary>The bytes that stay free. A small disk keeps a twentieth instead.</summary>
    internal const long Reserve = 512L << 20;

    /// <summary>The free space is checked once for this many bytes. Smaller transfers may use the reserve.</summary>
    private const long Stride = 4 << 20;

    private long uncheckedBytes;

    /// <summary>The error for a layer above <see cref="MaxLayerBytes"/>.</summary>
    internal static ImageException TooLarge(string what) => ImageException.Bad($"{what} exceeds the limit of {MaxLayerBytes >> 30} GB");

    /// <summary>Writes a new file of unknown length.</summary>
    /// <param name="read">Fills a buffer and returns the number of bytes; 0 at the end.</param>
    /// <param name="hash">Receives the same bytes.</param>
    internal static async Task FillAsync(string to, Func<Memory<byte>, ValueTask<int>> read, IncrementalHash? hash, CancellationToken stop)
    {
        using var file = File.OpenHandle(to, FileMode.CreateNew, FileAccess.Write);
        using var buffer = MemoryPool<byte>.Shared.Rent(256 * 1024);
        var spaceGuard = new FreeSpaceGuard(to);
        for (var at = 0L; await read(buffer.Memory) is > 0 and var count; at += count)
        {
            stop.ThrowIfCancellationRequested();
            spaceGuard.Demand(count);
            hash?.AppendData(buffer.Memory.Span[..count]);
            RandomAccess.Write(file, buffer.Memory.Span[..count], at);
        }
    }

    /// <summary>Call it before the bytes are written.</summary>
    /// <exception cref="IOException">They would use the reserve.</exception>
    internal void Demand(long bytes)
    {
        uncheckedBytes += bytes;
        if (uncheckedBytes < Stride)
            return;
        uncheckedBytes = 0;
        var disk = new DriveInfo(path);
        var (free, reserve) = (disk.AvailableFreeSpace, Math.Min(Reserve, disk.TotalSize / 20));
        if (reserve > 0 && free - bytes < reserve) // some file systems do not report a size
        {
            throw new IOException(
                $"no space left on device: the content does not fit on the disk, where {reserve >> 20} MB must stay free; "
                + "'orch system prune' removes unused data");
        }
    }
}
