using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Makes the receiver's next manifest from its former one and a pass, with hashes of the very bytes that it hands on to be written. It
/// refuses a change that does not fit the former manifest before the next sink sees it.
/// </summary>
internal sealed class ManifestMerger(TreeManifest basis, ManifestWriter next, IChangeSink sink, SpaceGuard space) : IChangeSink
{
    private readonly ManifestCursor old = basis.Read();
    private readonly HashSet<long> kept = [];

    /// <summary>The last name at each depth at which an entry may come next.</summary>
    private readonly List<string?> lastNames = [null];

    private BlockList former = new(null);
    private TreeChange change;
    private long nextBlock;

    /// <summary>The number of new files and directories.</summary>
    internal long NewInodes { get; private set; }

    public void Keep(string path, long number)
    {
        Require(kept.Add(number) && kept.Count <= MovedFiles.MaxFiles);
        sink.Keep(path, number);
    }

    public void Remove(int depth, string name)
    {
        Require(MoveTo(depth, name) is not null);
        old.SkipSubtree();
        sink.Remove(depth, name);
    }

    public void Begin(TreeChange change)
    {
        var (entry, origin) = (change.Entry, change.Origin);
        var known = MoveTo(entry.Depth, entry.Name);
        Require(origin switch
        {
            ChangeOrigin.Existing => known?.Kind == entry.Kind && entry.Kind is FileKind.Regular or FileKind.Directory,
            ChangeOrigin.Kept => entry.Kind == FileKind.Regular && kept.Contains(change.Kept),
            _ => entry.Depth > 0,
        });
        if (origin != ChangeOrigin.Existing && known is not null)
            old.SkipSubtree();
        if (entry.Kind == FileKind.Directory)
            lastNames.Add(null);
        if (origin == ChangeOrigin.New && entry.Kind != TreeEntry.HardLink)
            NewInodes++;
        former = origin == ChangeOrigin.Existing ? old.Blocks : origin == ChangeOrigin.Kept ? basis.BlocksAt(change.Kept) : new(null);
        (this.change, nextBlock) = (change, 0);
        next.Add(entry);
        space.Use(BlockList.BlockBytes);
        sink.Begin(change);
    }

    public void Write(long block, ReadOnlySpan<byte> data)
    {
        var count = BlockList.Count(data.Length);
        Replace(block, count);
        for (var i = 0; i < count; i++)
            next.AddBlock(BlockList.Hash(data, i, next.Key));
        space.Use(data.Length);
        sink.Write(block, data);
    }

    public void Punch(long block, long count)
    {
        Replace(block, count);
        next.AddHoles(count);
        sink.Punch(block, count);
    }

    public void End()
    {
        Replace(BlockList.Count(change.Entry.Size), 0);
        if (change.Origin == ChangeOrigin.Existing)
            old.MoveNext();
        sink.End();
    }

    internal TreeManifest Finish()
    {
        while (old.Entry is not null)
            CopyOld();
        return next.Finish();
    }

    private static void Require(bool fits)
    {
        if (!fits)
            throw new InvalidDataException("the changes that arrived from the other node do not fit the copy");
    }

    /// <summary>Copies the unchanged entries before a name, and returns the name's former entry.</summary>
    private TreeEntry? MoveTo(int depth, string name)
    {
        Require(depth < lastNames.Count && string.CompareOrdinal(lastNames[depth], name) < 0);
        lastNames.RemoveRange(depth, lastNames.Count - depth);
        lastNames.Add(name);
        while (old.IsBefore(depth, name))
            CopyOld();
        return old.Match(depth, name);
    }

    private void CopyOld()
    {
        next.Add(old.Entry!);
        old.Blocks.CopyTo(next, BlockList.Count(old.Entry!.Size));
        old.MoveNext();
    }

    /// <summary>Copies the unchanged blocks before a range, and passes the range's former blocks.</summary>
    private void Replace(long block, long count)
    {
        former.CopyTo(next, block - nextBlock);
        former.Skip(count);
        nextBlock = block + count;
    }
}
