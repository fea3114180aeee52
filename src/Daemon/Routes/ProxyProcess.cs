using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Daemon.Routes;

/// <summary>A running process of the proxy. A thread waits for its end, and collects its exit status if it is the daemon's child.</summary>
internal sealed class ProxyProcess
{
    private ProxyProcess(int pid, SafeFileHandle? pidFd, Action<SafeFileHandle> wait)
    {
        Pid = pid;
        Ended = pidFd is null ? Task.CompletedTask : Task.Factory.StartNew(
            () =>
            {
                using (pidFd)
                    wait(pidFd);
            },
            CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
    }

    internal int Pid { get; }

    internal Task Ended { get; }

    internal static ProxyProcess OfChild(int pid, SafeFileHandle pidFd) => new(pid, pidFd, static child => PidFd.Wait(child));

    /// <summary>A process that an earlier daemon has started.</summary>
    internal static ProxyProcess Adopt(int pid) => new(pid, PidFd.Find(pid), static other => PidFd.WaitForExit(other, limit: null));
}
