using Orchestrator.Files;
using Orchestrator.Linux;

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
