using System.Numerics;
using System.Runtime.InteropServices;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>The bytes of a file from the start of a block to the end of a block or of the file.</summary>
internal readonly record struct ByteRange(long Start, long End);

/// <summary>Blocks of one file: a sparse bitmap, and all blocks from some point on. Arguments are in bytes.</summary>
internal sealed class BlockSet
{
    private const int Block = BlockList.BlockBytes, WordBlocks = 64;

    /// <summary>A longer range counts as the rest of the file, which bounds the cost of one event.</summary>
    private const long MaxRangeBytes = 1L << 30;

    /// <summary>Bounds the memory at the changes of a terabyte. With more, all of the file counts.</summary>
    private const int MaxWords = 4 << 20;

    private readonly Dictionary<long, ulong> words = [];
    private long rest = long.MaxValue;

    internal void Add(long start, long end)
    {
        if (words.Count > MaxWords)
            rest = 0;
        if (end - start > MaxRangeBytes)
            rest = Math.Min(rest, start / Block);
        for (var (block, limit) = (start / Block, Math.Min(rest, BlockList.Count(end))); block < limit && start < end;)
        {
            var count = (int)Math.Min(limit - block, WordBlocks - (block % WordBlocks));
            CollectionsMarshal.GetValueRefOrAddDefault(words, block / WordBlocks, out _) |=
                (ulong.MaxValue >> (WordBlocks - count)) << (int)(block % WordBlocks);
            block += count;
        }
    }

    internal void Add(BlockSet other)
    {
        rest = Math.Min(rest, other.rest);
        foreach (var (index, bits) in other.words)
            CollectionsMarshal.GetValueRefOrAddDefault(words, index, out _) |= bits;
    }

    internal bool Contains(long offset) =>
        offset / Block >= rest || ((words.GetValueOrDefault(offset / Block / WordBlocks) >> (int)(offset / Block % WordBlocks)) & 1) != 0;

    /// <summary>The blocks within a file of this size, in ascending order, with adjacent ones joined.</summary>
    internal List<ByteRange> Ranges(long size)
    {
        var (ranges, blocks) = (new List<ByteRange>(), BlockList.Count(size));
        var indexes = words.Keys.ToArray();
        Array.Sort(indexes);
        foreach (var index in indexes)
        {
            for (var bits = words[index]; bits != 0; bits &= bits - 1)
            {
                var block = (index * WordBlocks) + BitOperations.TrailingZeroCount(bits);
                if (block < Math.Min(rest, blocks))
                    Append(block * Block, block + 1 == blocks ? size : (block + 1) * Block);
            }
        }

        if (rest < blocks)
            Append(rest * Block, size);
        return ranges;

        void Append(long start, long end)
        {
            if (ranges.Count > 0 && ranges[^1].End == start)
                ranges[^1] = ranges[^1] with { End = end };
            else
                ranges.Add(new(start, end));
        }
    }
}
