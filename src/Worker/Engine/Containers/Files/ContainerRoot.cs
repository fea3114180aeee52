using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>The treatment of changes to a stopped container's root.</summary>
internal enum RootWriteMode
{
    /// <summary>They are lost with the mount, and the container may start at the same time.</summary>
    Lost,

    Kept,

    /// <summary>The root is read-only. Volumes can be changed.</summary>
    Refused,
}

/// <summary>
/// Mounts the root of a stopped container, with its volumes and binds in their places. Only this process sees the mounts.
/// </summary>
internal static class ContainerRoot
{
    /// <param name="lowers">Its image's layers, the topmost first.</param>
    /// <param name="mounts">Binds, in the order of their depth.</param>
    /// <param name="workingDirectory">Created if it is missing, as the first start would do.</param>
    internal static PrivateMounts Mount(
        ContainerDirectory directory, ImmutableArray<string> lowers, ImmutableArray<OciMount> mounts, RootWriteMode changes,
        string? workingDirectory = null) => PrivateMounts.Make(() =>
    {
        var (root, upper, work) = (directory.Merged, directory.Upper, directory.Work);
        if (changes == RootWriteMode.Lost)
        {
            Mounts.Mount("tmpfs", directory.Merged, "tmpfs", 0, "mode=700");
            (upper, work, root) = ($"{directory.Merged}/upper", $"{directory.Merged}/work", $"{directory.Merged}/root");
            foreach (var folder in new[] { upper, work, root })
                Directory.CreateDirectory(folder);
            lowers = [directory.Upper, .. lowers];
        }

        new OverlayMount(lowers.IsEmpty ? [directory.MakeEmpty()] : lowers, upper, work).Mount(root);
        var opened = FileOps.OpenDirectory(root);
        var paths = new RootedPaths(opened);
        if (!string.IsNullOrEmpty(workingDirectory))
            TryCreate(paths, paths.Resolve(workingDirectory, FinalSymlink.Followed), isDirectory: true); // else the start reports it
        foreach (var mount in mounts)
            Bind(paths, mount);
        if (changes == RootWriteMode.Refused)
            Mounts.Mount(null, root, null, Mounts.ReadOnlyFlag | Mounts.BindFlag | 32 /* MS_REMOUNT */, null);
        return opened;
    });

    private static void Bind(RootedPaths paths, OciMount mount)
    {
        if (FileOps.Status(mount.Source!) is not { } source)
            throw new IOException($"cannot mount {mount.Destination}: {mount.Source} does not exist");
        using var tree = MountTree.Copy(mount.Source!, recursive: mount.Options.Contains("rbind"));
        if (mount.Options.Contains("ro"))
            MountTree.SetAttributes(tree, MountTree.AttrReadOnly, 0, recursive: mount.Options.Contains("rro"), mount.Destination);
        using var mountPoint = OpenMountPoint(paths, mount.Destination, source.Kind == FileKind.Directory);
        MountTree.Attach(tree, FileOps.PathOf(mountPoint));
    }

    private static SafeFileHandle OpenMountPoint(RootedPaths paths, string destination, bool isDirectory)
    {
        var path = paths.Resolve(destination, FinalSymlink.Followed);
        if (!TryCreate(paths, path, isDirectory))
            throw new IOException($"cannot mount {destination}: its parent is not a directory");
        return FileOps.FindInRoot(paths.Root, path, FinalSymlink.Kept) ?? throw new IOException(
            $"cannot mount {destination}: it was just removed");
    }

    /// <summary>Creates the missing parts of a resolved path. False if one of its parents is not a directory.</summary>
    private static bool TryCreate(RootedPaths paths, string path, bool isDirectory)
    {
        var parts = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        for (var i = 1; i <= parts.Length; i++)
        {
            var at = string.Join('/', parts[..i]);
            if (paths.Status(at) is not null)
                continue;
            using var parent = paths.Parent(at, out var leaf);
            if (parent is null)
                return false;
            if (i < parts.Length || isDirectory)
                FileOps.MakeDirectory(parent, leaf, 0x1ed);
            else
                FileOps.CreateFile(parent, leaf, 0x1a4).Dispose();
        }

        return true;
    }
}
