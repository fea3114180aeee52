using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Ends an exec together with the programs that it runs, and leaves none of them to the container's first process. PostgreSQL takes an
/// adopted child that was killed for a crash of its own.
/// </summary>
/// <remarks>
/// All processes are stopped first, so that no shell goes on to its next command. Then they end from the leaves up, and each parent
/// collects its children before its own turn. A process that has left its parent earlier is a child of the first process, and stays.
/// A subreaper would need one more process in every health check.
/// </remarks>
/// <param name="signal">SIGKILL, or SIGHUP, which spares the background jobs of the exec's terminal.</param>
/// <param name="warn">Receives the reason why the first process may get a child after all.</param>
internal sealed class ExecTerminator(int signal, Func<bool> isFrozen, TimeProvider time, Action<string> warn)
{
    private const int StackBytes = 1024 * 1024;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>A process that waits for a device does not stop, and one that handles SIGHUP need not end.</summary>
    private static readonly TimeSpan SignalTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Counted while the container is not frozen.</summary>
    private static readonly TimeSpan CollectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Stops the processes, and ends them on a thread of its own: a frozen container or a slow disk can delay that.</summary>
    /// <param name="pidFd">Closed at the end.</param>
    internal void Begin(int pid, SafeFileHandle pidFd)
    {
        var exec = new Member(pid, pidFd, IsExec: true);
        Guard(exec, () => StopTree(exec));
        new Thread(() =>
        {
            using (pidFd)
                Guard(exec, () => End(exec));
        }, StackBytes) { IsBackground = true, Name = "end exec" }.Start();
    }

    private static bool HasForegroundProcess(int pid) =>
        ProcessStat.Read(pid) is { IsInForeground: true } || ProcessStat.ListChildren(pid).Any(HasForegroundProcess);

    private void Guard(Member exec, Action work)
    {
        try
        {
            work();
        }
        catch (LinuxException error)
        {
            warn(error.Message);
            if (PidFd.HasEnded(exec.PidFd))
                return;
            PidFd.Kill(-exec.Pid, signal);
            PidFd.Kill(-exec.Pid, Signals.Continue);
        }
    }

    private void StopTree(Member process)
    {
        if (PidFd.Signal(process.PidFd, Signals.Stop))
            VisitChildren(process, [], StopTree);
    }

    private void End(Member process)
    {
        // A process can start children until it has stopped, so its state is read before they are listed.
        var (visited, began) = (new HashSet<int>(), time.GetTimestamp());
        for (var isStopped = false; !isStopped && !PidFd.HasEnded(process.PidFd);)
        {
            PidFd.Signal(process.PidFd, Signals.Stop);
            isStopped = ProcessStat.Read(process.Pid) is { IsStopped: true } || time.GetElapsedTime(began) > SignalTimeout;
            VisitChildren(process, visited, End);
            if (!isStopped)
                PidFd.WaitForExit(process.PidFd, PollInterval);
        }

        var traced = CollectChildren(process);
        PidFd.Signal(process.PidFd, signal);
        var isTraced = traced is not null && !traced.TryDetach();
        PidFd.Signal(process.PidFd, Signals.Continue);

        // The shim's loop collects the exec. Another traced process reaches its parent only after its tracer has seen its end.
        if (!process.IsExec && PidFd.WaitForExit(process.PidFd, signal == Signals.Kill ? null : SignalTimeout) && isTraced)
            PidFd.ReleaseTraced(process.PidFd);
    }

    /// <summary>Returns null unless the process is now traced.</summary>
    private TracedProcess? CollectChildren(Member process)
    {
        if (PidFd.HasEnded(process.PidFd) || !ProcessStat.ListChildren(process.Pid).Any(pid => ProcessStat.Read(pid) is { Ended: true }))
            return null;
        var began = time.GetTimestamp();
        TracedProcess? traced = null;
        try
        {
            traced = TracedProcess.Attach(process.Pid, process.PidFd);
            traced.CollectChildren(MayWait);
        }
        catch (LinuxException error)
        {
            if (!PidFd.HasEnded(process.PidFd))
                warn(error.Message);
        }

        return traced;

        bool MayWait()
        {
            while (isFrozen() && !PidFd.WaitForExit(process.PidFd, 50 * PollInterval))
                began = time.GetTimestamp();
            return time.GetElapsedTime(began) < CollectTimeout;
        }
    }

    private void VisitChildren(Member parent, HashSet<int> visited, Action<Member> visit)
    {
        foreach (var pid in ProcessStat.ListChildren(parent.Pid).Where(visited.Add))
        {
            // The parent is checked once the descriptor is open, because pids are reused.
            using var pidFd = PidFd.Find(pid);
            if (pidFd is not null && ProcessStat.Read(pid)?.Parent == parent.Pid && !PidFd.HasEnded(parent.PidFd)
                && (signal == Signals.Kill || HasForegroundProcess(pid)))
                visit(new(pid, pidFd, IsExec: false));
        }
    }

    private sealed record Member(int Pid, SafeFileHandle PidFd, bool IsExec);
}
