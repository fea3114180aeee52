using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// The root of a container with a user namespace. Its lower layers are ID-mapped, so that they belong to the container's users. The upper
/// directory is not, because the kernel silently makes a mapped one read-only; files that the container writes have the host's ids there.
/// </summary>
internal static class MappedRoot
{
    private const uint DirectoryMode = 0x1ed;

    /// <summary>Creates the overlay without attaching it to a directory.</summary>
    internal static SafeFileHandle Overlay(OverlayRoot root, SafeFileHandle user, OciLinux ids)
    {
        Give(root.Upper, "", ids, new OciUser());
        try
        {
            return root.ToMount().Detached(root.Merged, layer =>
            {
                using var mapped = MountTree.Copy(layer, recursive: false);
                Map(mapped, user, layer);
                MountTree.Attach(mapped, layer); // before Linux 6.15, a layer must be attached somewhere
            });
        }
        catch (LinuxException cannot) when (cannot.Errno == Errno.EINVAL && MountTree.FindMappedOverlayProblem() is { } problem)
        {
            throw new RuntimeException($"{problem}: use a newer kernel, or run the container with --userns=host", cannot);
        }
    }

    /// <summary>
    /// Creates the file system for /dev with its nodes, without attaching it to a directory. The host's root has to create the nodes, or
    /// they would not work.
    /// </summary>
    internal static SafeFileHandle Dev(DetachedDevices devices, OciLinux ids)
    {
        var options = (devices.Data ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(o => o.Split('=', 2))
            .Select(o => KeyValuePair.Create(o[0], o.Length > 1 ? o[1] : ""))
            .Append(KeyValuePair.Create("uid", $"{IdMap.ToHost(ids.UidMappings, 0, "user")}"))
            .Append(KeyValuePair.Create("gid", $"{IdMap.ToHost(ids.GidMappings, 0, "group")}"));
        var tree = MountTree.New("tmpfs", options);
        try
        {
            foreach (var device in devices.Nodes)
                MakeNode(tree, device, ids);
            if (devices.Attributes != 0)
                MountTree.SetAttributes(tree, devices.Attributes, 0, recursive: false, "/dev");
            return tree;
        }
        catch
        {
            tree.Dispose();
            throw;
        }
    }

    /// <summary>ID-maps a copied mount for the container. False if its file system does not support that.</summary>
    internal static bool TryMap(DetachedMount mount, SafeFileHandle tree, SafeFileHandle user)
    {
        try
        {
            MountTree.MapOwners(tree, user, mount.Options.MapOwnersBelow, mount.Source);
            return true;
        }
        catch (LinuxException cannot) when (cannot.Errno == Errno.EINVAL)
        {
            return false;
        }
    }

    private static void Map(SafeFileHandle tree, SafeFileHandle user, string layer)
    {
        try
        {
            MountTree.MapOwners(tree, user, recursive: false, layer);
        }
        catch (LinuxException cannot) when (cannot.Errno == Errno.EINVAL)
        {
            throw new RuntimeException(
                $"the file system of {layer} does not support ID-mapped mounts (ext4, xfs, btrfs and tmpfs do, the first since Linux 5.12, the last since 6.3): run the container with --userns=host", cannot);
        }
    }

    private static void MakeNode(SafeFileHandle tree, OciDevice device, OciLinux ids)
    {
        if (!device.Path.StartsWith("/dev/", StringComparison.Ordinal) || device.Path.Split('/').Any(p => p is "." or ".."))
            throw new RuntimeException(
                $"The device {device.Path} is not below /dev. A container with a user namespace can have devices only there.");
        var root = $"/proc/self/fd/{tree.DangerousGetHandle()}";
        var name = device.Path["/dev/".Length..];
        for (var slash = name.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = name.IndexOf('/', slash + 1))
        {
            if (KernelFile.MakeDirectory($"{root}/{name[..slash]}", DirectoryMode))
                Give(root, name[..slash], ids, new OciUser());
        }
        using var parent = FileOps.OpenDirectory(root);
        FileOps.MakeNode(parent, name, DevicePlan.Kind(device) | DevicePlan.Mode(device), (uint)device.Major, (uint)device.Minor);
        FileOps.ChangeMode(parent, name, DevicePlan.Mode(device)); // independent of the umask
        Give(root, name, ids, new OciUser { Uid = device.Uid ?? 0, Gid = device.Gid ?? 0 });
    }

    private static void Give(string directory, string name, OciLinux ids, OciUser user)
    {
        using var parent = FileOps.OpenDirectory(name.Length == 0 ? Path.GetDirectoryName(directory)! : directory);
        FileOps.ChangeOwner(
            parent, name.Length == 0 ? Path.GetFileName(directory) : name,
            IdMap.ToHost(ids.UidMappings, user.Uid, "user"), IdMap.ToHost(ids.GidMappings, user.Gid, "group"));
    }
}
