using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Sets the pid namespace in which the calling thread's next children start, pid_namespaces(7). setns(2) with CLONE_NEWPID does not move
/// the thread itself. While the setting is another namespace than the thread's own, the thread cannot create other threads. So every change
/// has to be undone.
/// </summary>
public static partial class ChildPidNamespace
{
    private const int NewPid = 0x20000000;
    private static readonly Lazy<SafeFileHandle> Own = new(() => Namespaces.Open("/proc/self/ns/pid"));

    /// <summary>The next children start in the pid namespace of a process, which has to be this process's own or one below it.</summary>
    /// <exception cref="LinuxException">Errno 3 (ESRCH): the process has ended.</exception>
    public static void Enter(SafeFileHandle process)
    {
        _ = Own.Value; // opened first: without it there might be no way back
        if (setns(process, NewPid) == -1)
            throw LinuxException.Last("enter the container's pid namespace");
    }

    /// <summary>The next children start in this process's own pid namespace again.</summary>
    public static void Restore()
    {
        if (setns(Own.Value, NewPid) == -1)
            Environment.FailFast("orch: a launching thread cannot return to its own pid namespace", LinuxException.Last("setns"));
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setns(SafeFileHandle target, int kind);
}
