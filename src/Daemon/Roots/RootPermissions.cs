using Orchestrator.Manager;

namespace Orchestrator.Daemon.Roots;

/// <summary>
/// Closes the roots to the host's other accounts, at every start: an earlier release or the operator may have created them. Containers,
/// also remapped ones, and the proxy get mounts and descriptors that root has opened, so they need no path into a root.
/// </summary>
internal static class RootPermissions
{
    /// <summary>0710, as Docker's.</summary>
    internal const UnixFileMode DataRoot = OwnerOnly | UnixFileMode.GroupExecute;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>These have the mounts of cluster volumes, the sockets of plugins, and the configuration of keepalived.</summary>
    private static readonly string[] ExecFolders = ["csi", "plugins", "floating"];

    private static readonly string[] ExecLogs = ["shim.log", "proxy.log"];

    internal static void Restrict(string dataRoot, string execRoot)
    {
        // The exec root stays open, because the groups of the API's socket have to reach it.
        var holdsExecRoot = (execRoot + "/").StartsWith(dataRoot + "/", StringComparison.Ordinal);
        SetMode(dataRoot, holdsExecRoot ? DataRoot | UnixFileMode.OtherExecute : DataRoot);

        // These two may be links to other disks, which the data root's mode does not protect.
        string[] separate = [Path.Combine(dataRoot, "volumes"), ManagerHost.JournalDirectory(dataRoot)];
        foreach (var folder in separate.Where(Directory.Exists))
            SetMode(folder, OwnerOnly);
        foreach (var name in ExecFolders)
            SetMode(Directory.CreateDirectory(Path.Combine(execRoot, name), OwnerOnly).FullName, OwnerOnly);
        foreach (var log in ExecLogs.Select(name => Path.Combine(execRoot, name)).Where(File.Exists))
            SetMode(log, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>It writes only a change, because a daemon has to start on a full disk.</summary>
    private static void SetMode(string path, UnixFileMode mode)
    {
        if (File.GetUnixFileMode(path) != mode)
            File.SetUnixFileMode(path, mode);
    }
}
