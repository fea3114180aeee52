using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>The disks of a data root. A folder in it may be a mount, or a link to another disk.</summary>
public static class DataDisks
{
    /// <summary>The data root, and the folder of volumes if that is on a disk of its own.</summary>
    public static IReadOnlyList<string> List(string dataRoot) =>
        Path.Combine(dataRoot, "volumes") is var volumes && IsApart(volumes, dataRoot) ? [dataRoot, volumes] : [dataRoot];

    /// <summary>False for a path that does not exist.</summary>
    /// <remarks>The table of mounts is long, and is needed only to recognise the subvolumes of one disk.</remarks>
    public static bool IsApart(string path, string dataRoot) => Path.Exists(path) && DeviceOf(path) != DeviceOf(dataRoot)
        && MountTable.DiskOf(path) != MountTable.DiskOf(dataRoot);

    private static ulong? DeviceOf(string path) => FileOps.Status(Mounts.RealPath(path))?.Device;
}
