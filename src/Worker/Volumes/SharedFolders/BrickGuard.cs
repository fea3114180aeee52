using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// Makes the data of a served folder read-only for the host. Its server would not notice another writer, and a copy with attributes would
/// have the id of its original. The server has a mount of its own.
/// </summary>
internal static class BrickGuard
{
    internal static bool IsSet(string data) => new GfidIndex(data).Exists && Directory.Exists(data) && Mounts.RealPath(data) is var point
        && Mounts.ParseLines(File.ReadAllText("/proc/self/mountinfo")).LastOrDefault(line => line.Point == point) is { ReadOnly: true };

    internal static void Set(string data)
    {
        if (IsSet(data))
            return;
        using var tree = MountTree.Copy(data, recursive: false);
        MountTree.SetAttributes(tree, MountTree.AttrReadOnly, clear: 0, recursive: false, data);
        MountTree.Attach(tree, data);
    }

    internal static void Lift(string data)
    {
        if (IsSet(data))
            Mounts.Unmount(data);
    }
}
