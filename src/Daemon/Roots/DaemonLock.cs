using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Roots;

/// <summary>Reserves a data root for one daemon, and writes the file with its process id.</summary>
internal sealed class DaemonLock : IDisposable
{
    private const string PidFileName = "orch.pid";

    private readonly FileStream file;
    private readonly FileStatus identity;
    private readonly string pidFile;

    private DaemonLock(FileStream file, string pidFile)
    {
        this.file = file;
        this.pidFile = pidFile;
        identity = FileOps.Status(file.SafeFileHandle);
    }

    /// <summary>The data root's path no longer leads to the locked file: a disk was mounted or unmounted, or the root was moved.</summary>
    internal bool IsReplaced
    {
        get
        {
            try
            {
                return FileOps.Status(file.Name) is not { } now || (now.Device, now.Inode) != (identity.Device, identity.Inode);
            }
            catch (LinuxException)
            {
                return false; // a failing disk is still the same one, and its users report it
            }
        }
    }

    /// <summary>Opens the process of the daemon that serves an exec root; null if none does. The file alone may be stale.</summary>
    internal static SafeFileHandle? FindDaemon(string execRoot) =>
        UnixListener.IsListening(Path.Combine(execRoot, RootLayout.ClusterSocketName))
        && int.TryParse(File.ReadAllText(Path.Combine(execRoot, PidFileName)), CultureInfo.InvariantCulture, out var pid)
            ? PidFd.Find(pid)
            : null;

    /// <exception cref="DaemonException">Another daemon uses one of the roots.</exception>
    internal static DaemonLock Take(string dataRoot, string execRoot)
    {
        var pidPath = Path.Combine(execRoot, PidFileName);
        FileStream lockFile;
        try
        {
            lockFile = FileLock.Take(Path.Combine(dataRoot, "daemon.lock"));
        }
        catch (IOException e) when (DiskProbe.Describe(e.HResult) is { } fault)
        {
            throw new DaemonException($"the disk of the data root {dataRoot} {fault}: repair its file system, or replace the disk", e);
        }
        catch (IOException e) when (File.Exists(Path.Combine(dataRoot, "daemon.lock")))
        {
            var who = File.Exists(pidPath) ? $" (pid {File.ReadAllText(pidPath).Trim()})" : "";
            throw new DaemonException(
                $"another daemon{who} uses the data root {dataRoot}; stop it, or start this one with its own --data-root and --exec-root", e);
        }

        if (UnixListener.IsListening(Path.Combine(execRoot, RootLayout.ClusterSocketName)))
        {
            lockFile.Dispose();
            throw new DaemonException($"another daemon uses the exec root {execRoot}; stop it, or start this one with its own --exec-root");
        }

        File.WriteAllText(pidPath, Environment.ProcessId.ToString(CultureInfo.InvariantCulture) + "\n");
        return new(lockFile, pidPath);
    }

    public void Dispose()
    {
        File.Delete(pidFile);
        file.Dispose();
    }
}
