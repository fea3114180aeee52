using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon;

/// <summary>Reserves a data root for one daemon, and writes the file with its process id.</summary>
internal sealed class DaemonLock : IDisposable
{
    private readonly FileStream file;
    private readonly string pidFile;

    private DaemonLock(FileStream file, string pidFile)
    {
        this.file = file;
        this.pidFile = pidFile;
    }

    /// <exception cref="DaemonException">Another daemon uses one of the roots.</exception>
    internal static DaemonLock Take(string dataRoot, string execRoot)
    {
        var pidPath = Path.Combine(execRoot, "orch.pid");
        FileStream lockFile;
        try
        {
            lockFile = FileLock.Take(Path.Combine(dataRoot, "daemon.lock"));
        }
        catch (IOException e) when (File.Exists(Path.Combine(dataRoot, "daemon.lock")))
        {
            var who = File.Exists(pidPath) ? $" (pid {File.ReadAllText(pidPath).Trim()})" : "";
            throw new DaemonException(
                $"another daemon{who} uses the data root {dataRoot}; stop it, or start this one with its own --data-root and --exec-root", e);
        }

        if (UnixListener.IsListening(Path.Combine(execRoot, DaemonOptions.ClusterSocketName)))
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
