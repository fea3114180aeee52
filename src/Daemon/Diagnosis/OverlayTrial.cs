using Orchestrator.Linux;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>
/// A trial of an overlay mount with its upper layer on the data root's file system. Some file systems take the mount and then refuse what
/// containers do, so the trial also changes, renames and removes files of the lower layer.
/// </summary>
internal static class OverlayTrial
{
    private const uint OwnerOnly = 0x1c0;

    /// <param name="folder">The data root, or its nearest parent that exists.</param>
    /// <param name="name">A name that no other trial uses.</param>
    internal static void Run(string folder, bool isDataRoot, string name)
    {
        var parent = isDataRoot ? ScratchParent(folder) : folder;
        var (scratch, madeParent) = (Path.Combine(parent, "." + name), KernelFile.MakeDirectory(parent, OwnerOnly));
        try
        {
            KernelFile.MakeDirectory(scratch, OwnerOnly);
            foreach (var part in (string[])["lower/folder", "upper", "work", "merged"])
                Directory.CreateDirectory($"{scratch}/{part}");
            File.WriteAllText($"{scratch}/lower/file", "lower");
            PrivateMounts.Make(() =>
            {
                MountAndChange(scratch);
                return FileOps.OpenDirectory("/");
            }).Dispose();
        }
        finally
        {
            FileTree.Delete(scratch);
            if (madeParent)
                KernelFile.TryRemoveDirectory(parent, out _); // stays while another check uses it
        }
    }

    /// <summary>
    /// A daemon refuses a data root with unknown files, so the trial runs beside it. In a data root that is a file system of its own it
    /// runs in <c>lost+found</c>, which daemons ignore.
    /// </summary>
    private static string ScratchParent(string dataRoot)
    {
        using var opened = FileOps.OpenDirectory(dataRoot);
        var real = new FileInfo(FileOps.PathOf(opened)).LinkTarget ?? dataRoot;
        return Mounts.IsMounted(real) ? Path.Combine(real, "lost+found") : Path.GetDirectoryName(real) ?? real;
    }

    private static void MountAndChange(string scratch)
    {
        var merged = $"{scratch}/merged";
        new OverlayMount([$"{scratch}/lower"], $"{scratch}/upper", $"{scratch}/work").Mount(merged);
        try
        {
            File.AppendAllText($"{merged}/file", "upper");
            FileOps.Rename($"{merged}/file", $"{merged}/renamed"); // needs RENAME_WHITEOUT
            Directory.Delete($"{merged}/folder");
            Directory.CreateDirectory($"{merged}/folder"); // needs extended attributes
        }
        finally
        {
            Mounts.Unmount(merged);
        }
    }
}
