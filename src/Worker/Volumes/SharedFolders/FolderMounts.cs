using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>The states of a shared folder's mount on a node.</summary>
internal enum MountState
{
    Absent,
    Mounting,
    Mounted,

    /// <summary>Its client has ended. The containers that have bound the mount get errors until they start again.</summary>
    Broken,
}

/// <summary>
/// A node's mounts of shared folders, each with a client that outlives the daemon. Nothing here makes a call into a mount, so a server that
/// does not respond holds up nothing. Used by one loop.
/// </summary>
/// <param name="instanceGroup">The cgroup above all of this node.</param>
internal sealed class FolderMounts(SharePaths paths, string instanceGroup)
{
    private readonly Dictionary<string, DetachedChild> clients = new(StringComparer.Ordinal);

    internal string InstanceGroup => instanceGroup;

    internal static bool IsMounted(SharePaths paths, string volume) =>
        Directory.Exists(paths.Mounts) && Mounts.Below(RealMountPoint(paths, volume)).Count > 0;

    /// <summary>Whether the process has the node's mount of the folder, and not its data.</summary>
    internal bool IsBoundBy(string volume, int pid)
    {
        if (!Directory.Exists(paths.Mounts))
            return false;
        var point = RealMountPoint(paths, volume);
        return ReadMounts(Environment.ProcessId).LastOrDefault(line => line.Point == point) is { } mount
            && ReadMounts(pid).Any(line => line.Source.Device == mount.Source.Device);
    }

    /// <summary>The volumes that have a mount point.</summary>
    internal List<string> List() => Directory.Exists(paths.Mounts) ? FileTree.Names(paths.Mounts) : [];

    internal MountState Observe(string volume)
    {
        if (!List().Contains(volume))
            return MountState.Absent;
        var client = ClientOf(volume);
        if (!client.IsRunning)
            return MountState.Broken;
        client.LimitLog();
        return IsMounted(paths, volume) ? MountState.Mounted : MountState.Mounting;
    }

    internal string LastError(string volume) => GlusterFs.LastError(ClientOf(volume).Log);

    /// <summary>The relay must listen at the client's socket, or the client tries again only seconds later.</summary>
    internal void Mount(string volume)
    {
        var settings = Path.Combine(paths.ClientFolder(volume), "client.vol");
        paths.Create(paths.ClientFolder(volume));
        paths.Create(paths.MountPoint(volume));
        File.WriteAllText(settings, GlusterFs.ClientSettings(paths.ClientSocket(volume)));
        ClientOf(volume).Start(GlusterFs.ClientCommand(settings, paths.MountPoint(volume)), []);
    }

    /// <summary>The end of the client comes first, because it ends all calls that wait.</summary>
    internal void Unmount(string volume)
    {
        paths.Create(paths.ClientFolder(volume));
        ClientOf(volume).Kill();
        clients.Remove(volume);
        VolumeDevice.Unmount(RealMountPoint(paths, volume));
        Directory.Delete(paths.MountPoint(volume));
    }

    internal void Forget(string volume)
    {
        Unmount(volume);
        FileTree.Delete(paths.ClientFolder(volume));
    }

    private static IReadOnlyList<MountLine> ReadMounts(int pid) => Mounts.ParseLines(ProcessStat.ReadFile(pid, "mountinfo"));

    private static string RealMountPoint(SharePaths paths, string volume) => Path.Combine(Mounts.RealPath(paths.Mounts), volume);

    private DetachedChild ClientOf(string volume) => clients.TryGetValue(volume, out var known)
        ? known
        : clients[volume] = new(SharePaths.ClientGroup(instanceGroup, volume), Path.Combine(paths.ClientFolder(volume), "log"));
}
