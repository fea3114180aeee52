using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Opens and creates the files that a launch plan needs in advance: cgroups, namespaces, and detached mounts.</summary>
internal static class PlannedFiles
{
    /// <summary>
    /// Adds all of it to <paramref name="files"/>, and a warning to <paramref name="warnings"/> for each mount that is not as the plan
    /// wants it.
    /// </summary>
    internal static void Open(LaunchRequest request, LaunchPlan plan, Cgroup cgroup, OpenFiles files, ICollection<string> warnings)
    {
        using var user = plan.UserPath is null ? null : KernelFile.Open(plan.UserPath, KernelFile.ReadOnly);
        foreach (var (name, file) in cgroup.OpenJoinFiles())
            files.Own(name, file);
        foreach (var file in plan.Files)
            files.Own(file.Name, KernelFile.Open(file.Path, KernelFile.ReadOnly));
        foreach (var mount in plan.Mounts)
            files.Own(mount.Name, Detach(mount, user, warnings));
        foreach (var tmpfs in plan.Filled)
            files.Own(tmpfs.Name, TmpfsCopy.Make(request.Root.Merged, tmpfs));
        if (plan.Devices is { } devices)
            files.Own(LaunchPlan.Dev, MappedRoot.Dev(devices, request.Spec.Linux));
        if (request.Root.IsReady)
            files.Own(LaunchPlan.Overlay, MountTree.Copy(request.Root.Merged, recursive: true));
        else if (user is not null)
            files.Own(LaunchPlan.Overlay, MappedRoot.Overlay(request.Root, user, request.Spec.Linux));
        else if (plan.LongOverlay is { } root)
            files.Own(LaunchPlan.Overlay, root.ToMount().Detached(root.Merged));
    }

    private static SafeFileHandle Detach(DetachedMount mount, SafeFileHandle? user, ICollection<string> warnings)
    {
        var tree = MountTree.Copy(mount.Source, mount.Recursive);
        try
        {
            var options = mount.Options;
            if ((options.AttributesSet | options.AttributesCleared) != 0)
                MountTree.SetAttributes(tree, options.AttributesSet, options.AttributesCleared, recursive: false, mount.Source);
            if ((options.RecursiveAttributesSet | options.RecursiveAttributesCleared) != 0)
                MountTree.SetAttributes(
                    tree, options.RecursiveAttributesSet, options.RecursiveAttributesCleared, recursive: true, mount.Source);
            if (user is not null && options.MapOwners && !MappedRoot.TryMap(mount, tree, user))
                warnings.Add(
                    $"The file system of {mount.Source} does not support ID-mapped mounts: the container sees the host's owner ids.");
            return tree;
        }
        catch
        {
            tree.Dispose();
            throw;
        }
    }
}
