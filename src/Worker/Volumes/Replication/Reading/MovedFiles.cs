using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>
/// Finds the former name of a large file by its inode, so that a recycled segment of a write-ahead log does not travel again. A wrong
/// match costs nothing, because the blocks are still compared. Each former file is given out once.
/// </summary>
internal sealed class MovedFiles(TreeManifest? basis, IChangeSink changes)
{
    internal const long MinBytes = 1 << 20;

    /// <summary>Bounds the memory. Files beyond it travel again when they are renamed.</summary>
    internal const int MaxFiles = 16_384;

    private const int MaxDepth = 32;

    private Dictionary<ulong, FormerFile>? files;

    /// <summary>Has the receiver keep a file whose name goes, because a later entry may be that file.</summary>
    internal void Offer(ManifestCursor old)
    {
        if (old.Entry!.Size >= MinBytes && Find(old.Stamp.Inode) is { } file && file.Position == old.Position)
            Keep(file);
    }

    /// <summary>The number of the kept file that had the entry's inode, or null.</summary>
    internal long? Take(in ScannedEntry found, ManifestCursor old)
    {
        // A file that the pass has left behind without keeping it is still in use under its name.
        if (found.Entry.Size < MinBytes || Find(found.Stamp.Inode) is not { IsTaken: false } file
            || (!file.IsKept && file.Position < old.Position))
            return null;
        Keep(file);
        file.IsTaken = true;
        return file.Position;
    }

    /// <summary>Whether an earlier entry has become the cursor's file.</summary>
    internal bool IsTaken(ManifestCursor old) =>
        files?.GetValueOrDefault(old.Stamp.Inode) is { IsTaken: true } file && file.Position == old.Position;

    private void Keep(FormerFile file)
    {
        if (!file.IsKept)
            changes.Keep(file.Path, file.Position);
        file.IsKept = true;
    }

    private FormerFile? Find(ulong inode) => basis is null ? null : (files ??= Index(basis)).GetValueOrDefault(inode);

    private static Dictionary<ulong, FormerFile> Index(TreeManifest manifest)
    {
        var (found, names) = (new Dictionary<ulong, FormerFile>(), new string[MaxDepth]);
        for (var old = manifest.ReadOutline(); old.Entry is { } entry && found.Count < MaxFiles; old.MoveNext())
        {
            if (entry.Depth >= MaxDepth)
                continue;
            names[entry.Depth] = entry.Name;
            if (entry.Size >= MinBytes && old.Stamp.Inode != 0)
                found.TryAdd(old.Stamp.Inode, new(string.Join('/', names, 1, entry.Depth), old.Position));
        }

        return found;
    }

    private sealed class FormerFile(string path, long position)
    {
        internal string Path => path;

        internal long Position => position;

        internal bool IsKept { get; set; }

        internal bool IsTaken { get; set; }
    }
}
