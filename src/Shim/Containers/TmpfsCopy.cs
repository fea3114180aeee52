using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Creates a tmpfs with the content of a container's directory. Links in the container's root cannot lead out of it.</summary>
internal static class TmpfsCopy
{
    private const uint OwnerOnly = 0x1c0;

    /// <param name="root">The container's root on the host.</param>
    internal static SafeFileHandle Make(string root, CopyUpTmpfs tmpfs)
    {
        var options = (tmpfs.Data ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(o => o.Split('=', 2)).ToList();
        var tree = MountTree.New("tmpfs", options.Select(o => KeyValuePair.Create(o[0], o.Length > 1 ? o[1] : "")));
        try
        {
            using var top = FileOps.OpenDirectory(root);
            using var source = FileOps.FindInRoot(top, tmpfs.Target, FinalSymlink.Followed);
            if (source is not null && FileOps.Status(source) is { Kind: FileKind.Directory } status)
            {
                using var target = FileOps.OpenDirectory(FileOps.PathOf(tree));
                Copy(source, target);
                FileOps.ChangeOwner(target, ".", status.Uid, status.Gid);
                if (!options.Any(o => o[0] == "mode"))
                    FileOps.ChangeMode(target, ".", status.Permissions);
            }
            if (tmpfs.Attributes != 0)
                MountTree.SetAttributes(tree, tmpfs.Attributes, 0, recursive: false, tmpfs.Target);
            return tree;
        }
        catch
        {
            tree.Dispose();
            throw;
        }
    }

    private static void Copy(SafeFileHandle from, SafeFileHandle to)
    {
        foreach (var name in FileTree.Names(from))
        {
            if (FileOps.Status(from, name) is not { } status)
                continue; // removed in the meantime
            switch (status.Kind)
            {
                case FileKind.Directory:
                    FileOps.MakeDirectory(to, name, OwnerOnly);
                    using (var source = FileOps.OpenDirectory(from, name))
                    using (var target = FileOps.OpenDirectory(to, name))
                        Copy(source, target);
                    break;
                case FileKind.Regular:
                    using (var source = new FileStream(FileOps.OpenForReading(from, name), FileAccess.Read, bufferSize: 0))
                    using (var target = new FileStream(FileOps.CreateFile(to, name, OwnerOnly), FileAccess.Write, bufferSize: 0))
                        source.CopyTo(target);
                    break;
                case FileKind.Symlink:
                    FileOps.MakeSymlink(FileOps.ReadLink($"{FileOps.PathOf(from)}/{name}"), to, name);
                    break;
                default:
                    FileOps.MakeNode(to, name, (uint)status.Kind | status.Permissions, status.Major, status.Minor);
                    break;
            }
            FileOps.ChangeOwner(to, name, status.Uid, status.Gid);
            if (status.Kind != FileKind.Symlink)
                FileOps.ChangeMode(to, name, status.Permissions);
            FileOps.ChangeTime(to, name, status.ModifiedSeconds, status.ModifiedNanoseconds);
        }
    }
}
