using Orchestrator.Linux;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Plan;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Engine.Recovery;

/// <summary>
/// The mounts that an instance has made below its roots. The operator may have mounted others: a disk for a root, for all volumes or for
/// one of them.
/// </summary>
internal static class OwnMounts
{
    /// <summary>The mount points, the last mounted first.</summary>
    internal static IReadOnlyList<string> List(string dataRoot, string execRoot) =>
    [
        .. Below(execRoot, path =>
            path is ["build" or "containers" or "csi" or "files" or "netns" or "plugins" or "shares" or "userns", _, ..]),
        .. Below(dataRoot, path => path switch
        {
            ["containers", _, "shm" or "merged", ..] or ["plugins", _, _, ..] or ["build", _, ..] => true,
            ["volumes", ['.', ..], ..] => true, // pinned subpaths, and volumes that are being removed
            ["volumes", var name, "_data"] when BrickGuard.IsSet(Path.Combine(dataRoot, "volumes", name, "_data")) => true,
            ["volumes", var name, "_data", ..] => new VolumeFolder(Path.Combine(dataRoot, "volumes"), name).Read() is { } volume
                && DeviceMountPlan.FromOptions(volume.Options) is not null,
            _ => false,
        }),
    ];

    /// <param name="isOwn">Receives the parts of a mount point's path below the root.</param>
    private static IEnumerable<string> Below(string root, Func<string[], bool> isOwn)
    {
        if (!Directory.Exists(root))
            return [];
        var real = Mounts.RealPath(root);
        return Mounts.Below(real).Where(point => isOwn(point[real.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries)));
    }
}
