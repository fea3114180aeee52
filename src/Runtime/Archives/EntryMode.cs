using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Archives;

/// <summary>Sets modes in directories that a running container may change.</summary>
internal static class EntryMode
{
    /// <summary>chmod(2) follows a link, so a container that swaps the entry for one could change any file of the host.</summary>
    internal static void Set(SafeFileHandle parent, string leaf, uint mode)
    {
        using var entry = FileOps.FindInRoot(parent, leaf, FinalSymlink.Kept);
        if (entry is not null && FileOps.Status(entry).Kind != FileKind.Symlink)
            Inodes.SetPermissions(entry, mode & 0xfff);
    }
}
