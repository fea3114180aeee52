using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>Converts a file's status to the Engine API's form.</summary>
internal static class PathStats
{
    internal static PathStat From(string name, FileStatus status, string linkTarget) => new()
    {
        Name = name,
        Size = status.Size,
        Mode = GoMode(status),
        Modified = DateTimeOffset.FromUnixTimeSeconds(status.ModifiedSeconds).AddTicks(status.ModifiedNanoseconds / 100),
        LinkTarget = linkTarget,
    };

    /// <summary>The status of a path as a client has written it, and that path without links.</summary>
    /// <param name="missing">Makes the error for a path that leads nowhere, from the end of its message.</param>
    internal static (PathStat Stat, string Resolved) Find(RootedPaths paths, string path, Func<string, Exception> missing)
    {
        var asked = "/" + path.TrimStart('/');
        // A slash or dot at the end means the target of a link, not the link itself.
        var ends = asked.EndsWith('/') || asked.EndsWith("/.", StringComparison.Ordinal);
        var resolved = paths.Resolve(asked, ends ? FinalSymlink.Followed : FinalSymlink.Kept);
        if (paths.Status(resolved) is not { } status)
            throw missing("");
        if (ends && status.Kind != FileKind.Directory)
            throw missing(": not a directory");
        var target = status.Kind == FileKind.Symlink ? "/" + paths.Resolve(asked, FinalSymlink.Followed) : "";
        // As Go's filepath.Base: "/dir/." is ".", the content of dir, while "/dir" and "/dir/" are dir itself.
        var name = asked.TrimEnd('/') is { Length: > 0 } bare ? bare[(bare.LastIndexOf('/') + 1)..] : "/";
        return (From(name, status, target), resolved);
    }

    private static uint GoMode(FileStatus status) =>
        (status.Permissions & 0x1ff)
        | ((status.Permissions & 0x800) != 0 ? 1u << 23 : 0)
        | ((status.Permissions & 0x400) != 0 ? 1u << 22 : 0)
        | ((status.Permissions & 0x200) != 0 ? 1u << 20 : 0)
        | status.Kind switch
        {
            FileKind.Directory => PathStat.DirectoryBit,
            FileKind.Symlink => 1u << 27,
            FileKind.Block => 1u << 26,
            FileKind.Character => (1u << 26) | (1u << 21),
            FileKind.Fifo => 1u << 25,
            FileKind.Socket => 1u << 24,
            _ => 0,
        };
}
