using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>Visits a tree in the order of a manifest, while a container may change it. It leaves out the names that vanish.</summary>
/// <param name="scratch">A folder for temporary files.</param>
internal sealed class TreeWalker(string root, string scratch) : IDisposable
{
    private readonly DirectoryStack directories = new(root);
    private readonly Stack<SortedNames> listings = [];
    private bool isStarted;

    internal int Depth { get; private set; }

    internal string Name { get; private set; } = "";

    internal InodeStatus Status { get; private set; }

    /// <summary>A name was listed and then not found.</summary>
    internal bool HasMissed { get; private set; }

    /// <summary>The entry's path below the root.</summary>
    internal string Path => directories.PathOf(Depth, Name);

    /// <summary>The bytes of data in a tree, each inode once, and the number of its inodes.</summary>
    internal static (long Bytes, long Inodes) Measure(string root, string scratch, CancellationToken cancel)
    {
        using var walker = new TreeWalker(root, scratch);
        using var seen = new InodeTable(scratch);
        var (bytes, inodes) = (0L, 0L);
        while (walker.MoveNext())
        {
            cancel.ThrowIfCancellationRequested();
            if (walker.Status is { Kind: not FileKind.Directory, Links: > 1 } status)
            {
                if (seen.Find(status.Identity) is not null)
                    continue;
                seen.Add(status.Identity, "");
            }

            (bytes, inodes) = (bytes + walker.Status.DataBytes, inodes + 1);
        }

        return (bytes, inodes);
    }

    internal bool MoveNext()
    {
        if (!isStarted)
        {
            isStarted = true;
            List();
            return true;
        }

        while (listings.TryPeek(out var listing))
        {
            if (listing.Next() is not { } name)
            {
                listings.Pop().Dispose();
                if (listings.Count > 0)
                    directories.Leave();
            }
            else if (TryVisit(name))
            {
                return true;
            }
            else
            {
                HasMissed = true;
            }
        }

        return false;
    }

    public void Dispose()
    {
        foreach (var listing in listings)
            listing.Dispose();
        directories.Dispose();
    }

    private bool TryVisit(string name)
    {
        (Depth, Name) = (listings.Count, name);
        if (directories.Current is not { } parent || Inodes.Status(parent, name) is not { } status)
            return false;
        Status = status;
        if (status.Kind != FileKind.Directory)
            return true;
        if (!directories.TryEnter(name))
            return false;
        List();
        return true;
    }

    private void List()
    {
        listings.Push(new(scratch));
        listings.Peek().Load(directories.Current!);
        Status = Inodes.Status(directories.Current!);
    }
}
