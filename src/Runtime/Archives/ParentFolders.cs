using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Archives;

/// <summary>
/// Opens the folders for an archive's entries, and creates missing ones with mode 0755. The last one stays open, because the entries of a
/// folder follow each other.
/// </summary>
/// <param name="find">Opens the directory at a path below the root; returns null if the path does not lead to one.</param>
/// <param name="notADirectory">Returns the error for a path that does not lead to a directory.</param>
public sealed class ParentFolders(Func<string, SafeFileHandle?> find, Func<string, Exception> notADirectory) : IDisposable
{
    private (string Path, SafeFileHandle Handle)? last;

    /// <summary>The owner of the folders that it creates; null: this process.</summary>
    public (uint Uid, uint Gid)? Owner { get; init; }

    /// <summary>Returns the folder, which stays open until the next call for another one.</summary>
    public SafeFileHandle Open(string path)
    {
        if (last is { } known && known.Path == path)
            return known.Handle;
        last?.Handle.Dispose();
        last = null;
        var handle = find(path) ?? Make(path);
        last = (path, handle);
        return handle;
    }

    private SafeFileHandle Make(string path)
    {
        var made = "";
        foreach (var part in path.Split('/'))
        {
            using var above = find(made) ?? throw notADirectory(made);
            made = made.Length == 0 ? part : $"{made}/{part}";
            if (FileOps.Status(above, part) is null)
            {
                FileOps.MakeDirectory(above, part, 0x1ed);
                EntryMode.Set(above, part, 0x1ed);
                if (Owner is var (uid, gid))
                    FileOps.ChangeOwner(above, part, uid, gid);
            }
        }

        return find(path) ?? throw notADirectory(path);
    }

    public void Dispose() => last?.Handle.Dispose();
}
