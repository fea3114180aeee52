using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>Consecutive blocks of a file: a hole, or at most <see cref="ChangeCodec.MaxWriteBytes"/> of data.</summary>
/// <param name="Source">The data's offset in <see cref="FileContent.File"/>; null for a hole.</param>
internal readonly record struct FileExtent(long Offset, long Length, long? Source)
{
    internal long End => Offset + Length;

    internal FileExtent Slice(long from, long to) => new(from, to - from, Source + (from - Offset));
}

/// <summary>A regular file's bytes, which begin at an offset of an open file.</summary>
internal sealed record FileContent(SafeFileHandle File, long Start)
{
    private const int Block = BlockList.BlockBytes;

    /// <summary>The disk gets so many scattered reads at once.</summary>
    private const int PrefetchedRanges = 64;

    /// <summary>If set, only these are read, and the blocks between them are those of the former manifest.</summary>
    internal IEnumerable<FileExtent>? Extents { get; init; }

    /// <summary>See <see cref="PartialRead.Differs"/>.</summary>
    internal Action<long>? Differs { get; init; }

    /// <summary>The kernel reports the file's writes.</summary>
    internal bool IsTracked { get; init; }

    internal IEnumerable<FileExtent> ExtentsToRead(long size) => Extents ?? FindExtents([new(0, size)], size);

    /// <summary>Divides ranges of a file into holes and runs of data. A block is a hole only if all of it is one.</summary>
    internal IEnumerable<FileExtent> FindExtents(List<ByteRange> ranges, long size)
    {
        // One seek serves all ranges up to its result, because its time grows with the distance.
        var (end, isHole, prefetched) = (0L, false, 1);
        for (var i = 0; i < ranges.Count; i++)
        {
            for (; prefetched < Math.Min(ranges.Count, i + PrefetchedRanges); prefetched++)
            {
                var (from, to) = ranges[prefetched];
                FileBlocks.Prefetch(File, Start + from, Math.Min(to - from, ChangeCodec.MaxWriteBytes));
            }

            for (var offset = ranges[i].Start; offset < ranges[i].End;)
            {
                if (offset >= end)
                    (end, isHole) = Seek(offset, size);
                var length = Math.Min(Math.Min(end, ranges[i].End) - offset, isHole ? long.MaxValue : ChangeCodec.MaxWriteBytes);
                yield return new(offset, length, isHole ? null : Start + offset);
                offset += length;
            }
        }
    }

    /// <summary>The end of the hole or of the data at an offset.</summary>
    private (long End, bool IsHole) Seek(long offset, long size)
    {
        // The seek also waits for a write that has already set the ctime and is still copying its bytes.
        var end = (FileBlocks.FindHole(File, Start + offset) - Start) ?? offset;
        if (end == offset)
        {
            var data = (FileBlocks.FindData(File, Start + offset) - Start) ?? size;
            end = data >= size ? size : data - (data % Block);
            if (end > offset)
                return (end, true);
            end = offset + 1;
        }

        return (BlockList.Count(end) >= BlockList.Count(size) ? size : BlockList.Count(end) * Block, false);
    }
}
