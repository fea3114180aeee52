using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// The directories from a tree's root down to the current one. Each is opened in its parent and never through a link, so no name leads
/// out of the tree, and paths have no limit. A deep tree does not exhaust the descriptors: most upper levels are closed, and opened again
/// on the way back.
/// </summary>
internal sealed class DirectoryStack(string root) : IDisposable
{
    private const int OpenLevels = 32, AnchorInterval = 256;

    private readonly List<(string Name, SafeFileHandle? Handle)> levels = [("", FileSystems.OpenDirectory(root))];

    internal SafeFileHandle Root => levels[0].Handle!;

    /// <summary>The root has depth 0.</summary>
    internal int Depth => levels.Count - 1;

    /// <summary>The current directory; null if it had to be opened again and has gone.</summary>
    internal SafeFileHandle? Current => levels[^1].Handle ?? Reopen();

    /// <summary>
    /// Makes a private directory unless it exists. Replicas hold set-user-id programs, which no user of the host may run.
    /// </summary>
    internal static string CreatePrivate(string path) =>
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;

    /// <summary>The path of a name in the current directory, relative to the root.</summary>
    internal string PathTo(string name) => string.Join('/', levels.Skip(1).Select(level => level.Name).Append(name));

    /// <summary>The path of an entry that is the current directory or is in it.</summary>
    internal string PathOf(int depth, string name) => depth > Depth ? PathTo(name) : PathTo("").TrimEnd('/');

    /// <summary>False if the name is not a directory.</summary>
    internal bool TryEnter(string name)
    {
        if (Current is not { } parent || Inodes.OpenDirectory(parent, name) is not { } directory)
            return false;
        levels.Add((name, directory));
        Close(Depth - OpenLevels);
        return true;
    }

    internal void Leave()
    {
        levels[^1].Handle?.Dispose();
        levels.RemoveAt(Depth);
    }

    public void Dispose()
    {
        foreach (var level in levels)
            level.Handle?.Dispose();
    }

    private SafeFileHandle? Reopen()
    {
        for (var depth = levels.FindLastIndex(level => level.Handle is not null) + 1; depth <= Depth; depth++)
        {
            if (Inodes.OpenDirectory(levels[depth - 1].Handle!, levels[depth].Name) is not { } directory)
                return null;
            levels[depth] = (levels[depth].Name, directory);
            Close(depth - OpenLevels);
        }

        return levels[^1].Handle;
    }

    private void Close(int depth)
    {
        if (depth <= 0 || depth % AnchorInterval == 0)
            return;
        levels[depth].Handle?.Dispose();
        levels[depth] = (levels[depth].Name, null);
    }
}
