using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>Makes one pass: it compares a scan with the former manifest, and gives the changes and the next manifest.</summary>
/// <param name="basis">The manifest with which the scan was made.</param>
internal sealed class TreeDiff(TreeManifest? basis, ManifestFolder manifests, IChangeSink changes, string scratch) : IDisposable
{
    private static readonly byte[] Zeros = new byte[BlockList.BlockBytes];

    private readonly ManifestCursor old = basis?.Read() ?? new(null, null);
    private readonly ManifestWriter next = new(manifests);
    private readonly BlockHasher hasher = new(manifests.Key);
    private readonly MovedFiles moved = new(basis, changes);

    /// <summary>The shared files that get a new inode in the received copy, so that their other names must be linked again.</summary>
    private readonly InodeTable replaced = new(scratch);

    /// <summary>The directories above the current entry. The sink knows the first <see cref="announced"/> of them.</summary>
    private readonly List<TreeChange> directories = [];

    private int announced;

    /// <summary>The change of the current file, until it proves to be one.</summary>
    private TreeChange? pending;

    /// <summary>Gets the growing <see cref="Bytes"/>.</summary>
    internal Action<long>? Progress { get; init; }

    /// <summary>If set, it gives the sink a changed file's content, which is then neither read nor in the manifest.</summary>
    internal Action<FileContent>? Clone { get; init; }

    /// <summary>The size of the entries so far.</summary>
    internal long Bytes { get; private set; }

    internal TreeManifest Run(TreeScanner scanner, CancellationToken cancel)
    {
        try
        {
            return Run(scanner.Scan(basis, cancel), cancel);
        }
        catch (LinuxException e)
        {
            throw new LinuxException($"at /{scanner.Path}: {e.Operation}", e.Errno);
        }
    }

    internal TreeManifest Run(IEnumerable<ScannedEntry> scan, CancellationToken cancel)
    {
        foreach (var found in scan)
        {
            while (old.IsBefore(found.Entry.Depth, found.Entry.Name))
                RemoveOld();
            Leave(found.Entry.Depth);
            next.Add(found.Entry, found.Stamp);
            var known = old.Match(found.Entry.Depth, found.Entry.Name);
            if (found.Entry.Kind == FileKind.Regular)
                CompareFile(found, known, cancel);
            else if (found.Entry.Kind == FileKind.Directory)
                CompareDirectory(found, known);
            else
                CompareOther(found, known);
            Bytes += found.Bytes;
            Progress?.Invoke(Bytes);
        }

        while (old.Entry is not null)
            RemoveOld();
        return next.Finish();
    }

    public void Dispose()
    {
        hasher.Dispose();
        replaced.Dispose();
        next.Dispose();
    }

    private void CompareDirectory(in ScannedEntry found, TreeEntry? known)
    {
        var exists = known?.Kind == FileKind.Directory;
        if (known is not null)
            old.MoveNext();
        directories.Add(new(exists ? ChangeOrigin.Existing : ChangeOrigin.New, found.Entry, found.Accessed));
        if (found.Entry != known)
            Announce();
    }

    private void CompareOther(in ScannedEntry found, TreeEntry? known)
    {
        if (found.Entry == known && (known.Kind != TreeEntry.HardLink || replaced.Find(found.Stamp.Inode) is null))
        {
            old.MoveNext();
            return;
        }

        Replace(found, known, null);
        changes.End();
    }

    private void CompareFile(in ScannedEntry found, TreeEntry? known, CancellationToken cancel)
    {
        var exists = known?.Kind == FileKind.Regular && !moved.IsTaken(old);
        Invariant.Assert(exists || found.Content is not null, "a file that is not read is in the replica");
        var isCloned = Clone is not null && found.Content is not null;
        var kept = isCloned || found.Content is null || (exists && old.Stamp.Inode == found.Stamp.Inode) ? null : moved.Take(found, old);
        if (exists && kept is null && !isCloned)
        {
            pending = new(ChangeOrigin.Existing, found.Entry, found.Accessed);
            if (found.Entry != known)
                BeginPending();
            CompareBlocks(found, old.Blocks, old.Stamp, cancel);
            if (pending is null)
                changes.End();
            pending = null;
            old.MoveNext();
            return;
        }

        Replace(found, known, kept);
        if (isCloned)
            Clone!(found.Content!);
        else
            CompareBlocks(found, kept is { } position ? basis!.BlocksAt(position) : new(null), default, cancel);
        changes.End();
    }

    private void CompareBlocks(in ScannedEntry found, BlockList former, FileStamp stamp, CancellationToken cancel)
    {
        if (found.Content is null)
        {
            former.CopyTo(next, BlockList.Count(found.Entry.Size));
            return;
        }

        var (read, block, mayKeep) = (0L, 0L, stamp.Inode != 0 && stamp.Inode == found.Stamp.Inode);
        foreach (var run in hasher.Read(found.Content, found.Entry.Size))
        {
            cancel.ThrowIfCancellationRequested();
            KeepUntil(run.First);
            block = run.First + run.Count;
            if (run.Hashes is not null)
            {
                CompareData(found, run, former);
                read += run.Data.Length;
                Progress?.Invoke(Bytes + Math.Min(read, found.Bytes));
                continue;
            }

            next.AddHoles(run.Count);
            if (former.Skip(run.Count, found.Content.Differs is null ? null : CheckHole(found, run.First)))
                BeginPending().Punch(run.First, run.Count);
        }

        KeepUntil(BlockList.Count(found.Entry.Size));

        void KeepUntil(long end)
        {
            Invariant.Assert(end == block || (end > block && mayKeep), "a block that is not read is in the replica's file");
            former.CopyTo(next, end - block);
        }
    }

    private Action<long, UInt128> CheckHole(ScannedEntry found, long first) => (index, hash) => Check(found, first + index, hash, null);

    /// <summary>Preallocated space is a hole, or zeros while it is in the page cache. No write is needed for that change.</summary>
    private void Check(in ScannedEntry found, long block, UInt128? former, UInt128? current)
    {
        if (found.Content!.Differs is not { } differs)
            return;
        var offset = block * BlockList.BlockBytes;
        var zeros = Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, found.Entry.Size - offset));
        if ((former ?? BlockList.Hash(zeros, 0, next.Key)) != (current ?? BlockList.Hash(zeros, 0, next.Key)))
            differs(offset);
    }

    private void CompareData(in ScannedEntry found, in BlockRun run, BlockList former)
    {
        var firstChanged = 0;
        for (var i = 0; i <= run.Count; i++)
        {
            if (i < run.Count)
            {
                next.AddBlock(run.Hashes![i]);
                if (former.Next() is var hash && hash != run.Hashes[i])
                {
                    Check(found, run.First + i, hash, run.Hashes[i]);
                    continue;
                }
            }

            if (firstChanged < i)
            {
                var end = Math.Min(i * BlockList.BlockBytes, run.Data.Length);
                BeginPending().Write(run.First + firstChanged, run.Data.Span[(firstChanged * BlockList.BlockBytes)..end]);
            }

            firstChanged = i + 1;
        }
    }

    private void Replace(in ScannedEntry found, TreeEntry? known, long? kept)
    {
        if (known is not null)
            old.SkipSubtree(moved.Offer);
        if (found.IsShared)
            replaced.Add(found.Stamp.Inode, "");
        pending = new(kept is null ? ChangeOrigin.New : ChangeOrigin.Kept, found.Entry, found.Accessed, kept ?? 0);
        BeginPending();
    }

    private void RemoveOld()
    {
        var entry = old.Entry!;
        Leave(entry.Depth);
        old.SkipSubtree(moved.Offer);
        Announce();
        changes.Remove(entry.Depth, entry.Name);
    }

    private IChangeSink BeginPending()
    {
        if (pending is { } change)
        {
            Announce();
            changes.Begin(change);
            pending = null;
        }

        return changes;
    }

    private void Announce()
    {
        for (; announced < directories.Count; announced++)
        {
            changes.Begin(directories[announced]);
            changes.End();
        }
    }

    private void Leave(int depth)
    {
        directories.RemoveRange(depth, directories.Count - depth);
        announced = Math.Min(announced, depth);
    }
}
