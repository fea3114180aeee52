using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>The exit status of a child: <see cref="Signal"/> is 0 when it exited by itself.</summary>
public readonly record struct ChildStatus(int ExitStatus, int Signal)
{
    /// <summary>The exit code as a shell reports it.</summary>
    public int ExitCode => Signal == 0 ? ExitStatus : 128 + Signal;
}

/// <summary>Processes held by descriptor, so that their pids cannot be reused in the meantime (pidfd_open(2)).</summary>
public static unsafe partial class PidFd
{
    private const int ByPidFd = 3;
    private const int AnyId = 0;
    private const int ByPid = 1;
    private const int Exited = 4;
    private const int Stopped = 2;
    private const int LeaveIt = 0x01000000;
    private const int NoHang = 1;
    private const int AnyChild = 0x40000000; // __WALL: also children without an exit signal
    private const int CodeExited = 1;
    private const int CodeStopped = 5;
    private const nint PidFdSendSignal = 424;
    private const nint PidFdOpen = 434;

    /// <summary>
    /// Opens a process by its pid. Also works for a child of ours that has ended and has not been collected (pidfd_open(2)).
    /// </summary>
    public static SafeFileHandle Open(int pid)
    {
        var fd = syscall(PidFdOpen, pid, 0, 0, 0);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last($"pidfd_open {pid}");
    }

    /// <summary>Sends a signal; false when the process has ended.</summary>
    public static bool Signal(SafeFileHandle pidFd, int signal)
    {
        var result = syscall(PidFdSendSignal, (int)pidFd.DangerousGetHandle(), signal, 0, 0);
        GC.KeepAlive(pidFd);
        if (result == 0)
            return true;
        return Marshal.GetLastPInvokeError() == Errno.ESRCH ? false : throw LinuxException.Last($"send signal {signal}");
    }

    /// <summary>Sends a signal to a pid. Does nothing if the process has ended.</summary>
    public static void Kill(int pid, int signal)
    {
        if (kill(pid, signal) == -1 && Marshal.GetLastPInvokeError() != Errno.ESRCH)
            throw LinuxException.Last($"send signal {signal} to process {pid}");
    }

    /// <summary>Collects the status of our own child, waiting for its end.</summary>
    public static ChildStatus Wait(SafeFileHandle pidFd) => Collect(pidFd, Exited | AnyChild)!.Value;

    /// <summary>Waits until our own child ends or is stopped. If it is stopped, returns the signal that stopped it.</summary>
    public static (ChildStatus? Ended, int StoppedBy) WaitOrStop(SafeFileHandle pidFd)
    {
        var info = default(SignalInfo);
        while (waitid(ByPidFd, (int)pidFd.DangerousGetHandle(), &info, Exited | Stopped | AnyChild) == -1)
        {
            if (Marshal.GetLastPInvokeError() != Errno.EINTR)
                throw LinuxException.Last("waitid");
        }
        GC.KeepAlive(pidFd);
        return info.Code == CodeStopped
            ? (null, info.Status)
            : (info.Code == CodeExited ? new ChildStatus(info.Status, 0) : new ChildStatus(0, info.Status), 0);
    }

    /// <summary>Collects the status of our own child if it has ended.</summary>
    public static ChildStatus? TryWait(SafeFileHandle pidFd) => Collect(pidFd, Exited | AnyChild | NoHang);

    /// <summary>
    /// The pid of an ended child that has not been collected, without collecting it. Does not find children that never executed a program.
    /// </summary>
    public static int? FindEnded()
    {
        var info = default(SignalInfo);
        return waitid(AnyId, 0, &info, Exited | NoHang | LeaveIt) == 0 && info.Pid != 0 ? info.Pid : null;
    }

    /// <summary>Collects an ended child.</summary>
    public static void Reap(int pid)
    {
        var info = default(SignalInfo);
        if (waitid(ByPid, pid, &info, Exited | NoHang) == -1)
            throw LinuxException.Last($"waitid {pid}");
    }

    /// <summary>Passes an ended process that this one traces on to its parent. Does nothing if another thread has done that.</summary>
    public static void ReleaseTraced(SafeFileHandle pidFd)
    {
        try
        {
            TryWait(pidFd);
        }
        catch (LinuxException error) when (error.Errno == Errno.ECHILD)
        {
            // A wait for any child has seen it first.
        }
    }

    private static ChildStatus? Collect(SafeFileHandle pidFd, int options)
    {
        var info = default(SignalInfo);
        while (waitid(ByPidFd, (int)pidFd.DangerousGetHandle(), &info, options) == -1)
        {
            if (Marshal.GetLastPInvokeError() != Errno.EINTR)
                throw LinuxException.Last("waitid");
        }
        GC.KeepAlive(pidFd);
        if (info.Pid == 0)
            return null;
        return info.Code == CodeExited ? new ChildStatus(info.Status, 0) : new ChildStatus(0, info.Status);
    }

    /// <summary>siginfo_t as waitid(2) fills it on 64-bit.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct SignalInfo
    {
        [FieldOffset(8)] internal int Code;
        [FieldOffset(16)] internal int Pid;
        [FieldOffset(24)] internal int Status;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int pid, int signal);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int waitid(int kind, int id, SignalInfo* info, int options);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d);
}
