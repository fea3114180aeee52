using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Archives;

/// <summary>Resolves paths in a container. Links never lead out of the container's root.</summary>
public sealed class RootedPaths(SafeFileHandle root)
{
    private const int MaxSymlinks = 40; // as the kernel's MAXSYMLINKS

    public SafeFileHandle Root => root;

    /// <summary>
    /// The path without links, dots and double slashes, relative to the root; components that do not exist stay as written.
    /// </summary>
    /// <exception cref="IOException">The path has too many symbolic links, such as a loop.</exception>
    public string Resolve(string path, FinalSymlink last)
    {
        var left = new Stack<string>(path.Split('/', StringSplitOptions.RemoveEmptyEntries).Reverse());
        var done = new List<string>();
        var links = 0;
        while (left.TryPop(out var part))
        {
            if (part == ".")
                continue;
            if (part == "..")
            {
                if (done.Count > 0)
                    done.RemoveAt(done.Count - 1);
                continue;
            }

            done.Add(part);
            if ((left.Count == 0 && last == FinalSymlink.Kept) || Status(string.Join('/', done)) is not { Kind: FileKind.Symlink })
                continue;
            if (++links > MaxSymlinks)
                throw new IOException($"too many levels of symbolic links at {path}");
            var target = LinkAt(string.Join('/', done));
            done.RemoveAt(done.Count - 1);
            if (target.StartsWith('/'))
                done.Clear();
            foreach (var step in target.Split('/', StringSplitOptions.RemoveEmptyEntries).Reverse())
                left.Push(step);
        }

        return string.Join('/', done);
    }

    /// <summary>The status of a resolved path, without following a link at its end; null when nothing is there.</summary>
    public FileStatus? Status(string path)
    {
        if (path.Length == 0)
            return FileOps.Status(root, ".");
        using var parent = Parent(path, out var leaf);
        return parent is null ? null : FileOps.Status(parent, leaf);
    }

    /// <summary>The directory that contains the last component of a resolved path; null when it does not exist.</summary>
    public SafeFileHandle? Parent(string path, out string leaf)
    {
        var slash = path.LastIndexOf('/');
        leaf = path[(slash + 1)..];
        return Directory(slash < 0 ? "" : path[..slash]);
    }

    /// <summary>Opens a directory; null when it does not exist or is not a directory.</summary>
    public SafeFileHandle? Directory(string path)
    {
        var found = FileOps.FindInRoot(root, path, FinalSymlink.Followed);
        if (found is null || FileOps.Status(found, ".") is { Kind: FileKind.Directory })
            return found;
        found.Dispose();
        return null;
    }

    private string LinkAt(string path)
    {
        using var parent = Parent(path, out var leaf) ?? throw new IOException($"{path} was just removed");
        return FileOps.ReadLink($"{FileOps.PathOf(parent)}/{leaf}");
    }
}
