using System.IO.Hashing;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>
/// Reads the hashes of one file's blocks from a manifest. The list has runs, each a number (twice the count of blocks, plus 1 for a hole)
/// and for data the hashes, and ends with 0. Every block after the end is a hole.
/// </summary>
internal sealed class BlockList(ChunkReader? input)
{
    /// <summary>The size of a page and of a hole, and at most that of a database's page.</summary>
    internal const int BlockBytes = 4096;

    private const int HashBytes = 16;

    private ChunkReader? rest = input;
    private long left;
    private bool isHole;

    /// <summary>The number of blocks that hold so many bytes.</summary>
    internal static long Count(long bytes) => (bytes / BlockBytes) + (bytes % BlockBytes == 0 ? 0 : 1);

    /// <summary>The last block of a file is hashed with its real length.</summary>
    internal static UInt128 Hash(ReadOnlySpan<byte> data, int block, long key) =>
        XxHash128.HashToUInt128(data.Slice(block * BlockBytes, Math.Min(BlockBytes, data.Length - (block * BlockBytes))), key);

    /// <summary>The next block's hash; null for a hole.</summary>
    internal UInt128? Next()
    {
        Take(1);
        return isHole ? null : rest!.ReadHash();
    }

    /// <summary>Passes blocks, and returns whether any of them had data.</summary>
    /// <param name="visit">Gets each block with data: its distance from the first one, and its hash.</param>
    internal bool Skip(long count, Action<long, UInt128>? visit = null)
    {
        var hadData = false;
        for (var done = 0L; done < count;)
        {
            var taken = Take(count - done);
            if (!isHole && visit is null)
                rest!.Skip(taken * HashBytes);
            for (var i = 0L; !isHole && visit is not null && i < taken; i++)
                visit(done + i, rest!.ReadHash());
            hadData |= !isHole;
            done += taken;
        }

        return hadData;
    }

    internal void CopyTo(ManifestWriter manifest, long count)
    {
        while (count > 0)
        {
            var taken = Take(count);
            if (isHole)
                manifest.AddHoles(taken);
            else
                manifest.AddBlocks(rest!, taken);
            count -= taken;
        }
    }

    internal void SkipRest()
    {
        while (rest is not null)
            Skip(Math.Max(left, 1));
    }

    /// <summary>Takes up to so many blocks of one run.</summary>
    private long Take(long count)
    {
        if (left == 0)
        {
            var run = rest?.ReadNumber(1L << 53) ?? 0;
            if (run < 2)
                rest = null;
            (left, isHole) = rest is null ? (long.MaxValue, true) : (run >> 1, (run & 1) == 1);
        }

        var taken = Math.Min(count, left);
        left -= taken;
        return taken;
    }
}
