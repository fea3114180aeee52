using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>The steps by which a process that was started as root gives up its privileges.</summary>
public static unsafe partial class ProcessPrivileges
{
    private const int SetNoNewPrivileges = 38;
    private const int GetNoNewPrivileges = 39;
    private const int OpenFiles = 7;

    /// <summary>Whether no_new_privs is set for the calling thread.</summary>
    public static bool AreFrozen => prctl(GetNoNewPrivileges, 0, 0, 0, 0) == 1;

    /// <summary>Sets no_new_privs. It holds for the calling thread only, and for all threads after that thread's execve(2).</summary>
    public static void Freeze()
    {
        if (prctl(SetNoNewPrivileges, 1, 0, 0, 0) == -1)
            throw LinuxException.Last("prctl PR_SET_NO_NEW_PRIVS");
    }

    /// <summary>Changes the user and group of all threads for good. The kernel clears their capabilities with that.</summary>
    public static void BecomeUser(uint user, uint group)
    {
        if (setgroups(0, null) == -1)
            throw LinuxException.Last("leave the supplementary groups");
        if (setresgid(group, group, group) == -1)
            throw LinuxException.Last($"change to group {group}");
        if (setresuid(user, user, user) == -1)
            throw LinuxException.Last($"change to user {user}");
        if (CurrentProcess.PermittedCapabilities() != 0)
            throw new LinuxException($"drop the capabilities as user {user}", Errno.EPERM);
    }

    /// <summary>Raises the limit of open files to its hard limit, and returns it.</summary>
    public static long RaiseOpenFileLimit()
    {
        var hard = CurrentProcess.HardLimit(OpenFiles);
        var limit = stackalloc ulong[2] { hard, hard };
        return setrlimit(OpenFiles, limit) == 0 ? (long)Math.Min(hard, int.MaxValue) : throw LinuxException.Last("setrlimit RLIMIT_NOFILE");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint a, nuint b, nuint c, nuint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setgroups(nuint count, uint* groups);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setresgid(uint real, uint effective, uint saved);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setresuid(uint real, uint effective, uint saved);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setrlimit(int resource, ulong* limit);
}
