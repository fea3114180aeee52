namespace Orchestrator.Linux;

/// <summary>The size of a directory tree as Docker counts it: the lengths of its files, each inode once.</summary>
public static class TreeSize
{
    /// <summary>
    /// The bytes below a directory; 0 when it does not exist. Files that disappear during the count are left out, and links are not
    /// followed.
    /// </summary>
    public static long Measure(string root, CancellationToken stop)
    {
        if (FileOps.Status(root) is not { Kind: FileKind.Directory })
            return 0;
        var sum = 0L;
        var seen = new HashSet<(ulong, ulong)>();
        var left = new Stack<string>([root]);
        while (left.TryPop(out var folder))
        {
            stop.ThrowIfCancellationRequested();
            foreach (var name in Names(folder))
            {
                var path = $"{folder}/{name}";
                if (FileOps.Status(path) is not { } status)
                    continue;
                if (status.Kind == FileKind.Directory)
                    left.Push(path);
                else if (status.Kind is FileKind.Regular or FileKind.Symlink
                    && (status.Links == 1 || seen.Add((status.Device, status.Inode))))
                    sum += status.Size;
            }
        }

        return sum;
    }

    /// <summary>The names in a directory; none if it has disappeared.</summary>
    public static List<string> Names(string folder)
    {
        try
        {
            return FileTree.Names(folder);
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOENT or Errno.ENOTDIR)
        {
            return [];
        }
    }
}
