using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>Compares the bytes of files on a disk with a manifest's hashes.</summary>
internal static class ContentCheck
{
    /// <summary>A longer hole is not compared block by block, and must be a hole in the manifest.</summary>
    private const int MaxComparedHoleBlocks = 1 << 20;

    private static readonly byte[] Zeros = new byte[BlockList.BlockBytes];

    /// <summary>Compares a tree with the manifest. Returns the first regular file that is missing or differs, or null.</summary>
    internal static string? FindDifference(string tree, TreeManifest manifest, long key, CancellationToken cancel)
    {
        using var walker = new PrefetchingWalker(tree, Path.GetDirectoryName(tree)!);
        using var hasher = new BlockHasher(key);
        var (path, hasEntry) = (new List<string>(), walker.MoveNext());
        for (var expected = manifest.Read(); expected.Entry is { } entry; expected.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            path.RemoveRange(entry.Depth, path.Count - entry.Depth);
            path.Add(entry.Name);

            // restic leaves out sockets, and adds nothing.
            var isFound = hasEntry && expected.Match(walker.Depth, walker.Name) is not null;
            if (entry.Kind == FileKind.Regular && !(isFound && HasBytes(entry, expected.Blocks)))
                return $"/{string.Join('/', path.Skip(1))}";
            hasEntry = isFound ? walker.MoveNext() : hasEntry;
        }

        return null;

        bool HasBytes(TreeEntry entry, BlockList blocks) => (walker.Status.Kind, walker.Status.Size) == (entry.Kind, entry.Size)
            && ReadEnd(walker, hasher, entry.Size).All(run => IsIntact(run, entry.Size, blocks, key));
    }

    /// <summary>Reads the last bytes of the walker's file from the disk, and not from the page cache.</summary>
    internal static IEnumerable<BlockRun> ReadEnd(PrefetchingWalker walker, BlockHasher hasher, long bytes)
    {
        using var pinned = Inodes.Pin(walker.Directory, walker.Name) ?? throw new IOException($"/{walker.Path} has vanished");
        using var file = Inodes.OpenPinned(pinned, FileAccess.Read);
        FileBlocks.DropCache(file);
        foreach (var run in hasher.Read(new(file, walker.Status.Size - bytes), bytes))
            yield return run;
    }

    /// <summary>A hole equals zeros, because file systems turn each into the other.</summary>
    /// <param name="size">The length of the data that the run is a part of.</param>
    internal static bool IsIntact(in BlockRun run, long size, BlockList expected, long key)
    {
        if (run.Hashes is null && run.Count > MaxComparedHoleBlocks)
            return !expected.Skip(run.Count);
        for (var i = 0; i < run.Count; i++)
        {
            var (found, wanted) = (run.Hashes?[i], expected.Next());
            if (found == wanted)
                continue;
            var length = (int)Math.Min(BlockList.BlockBytes, size - ((run.First + i) * BlockList.BlockBytes));
            var zeros = BlockList.Hash(Zeros.AsSpan(0, length), 0, key);
            if ((found ?? zeros) != (wanted ?? zeros))
                return false;
        }

        return true;
    }
}
