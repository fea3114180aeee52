using Orchestrator.Runtime.Seccomp;

namespace Orchestrator.Runtime.Launch;

/// <summary>
/// System calls that launch programs make, in the kernel's spelling. Of calls that do the same, arm64 has only the newest: mkdirat, but no
/// mkdir.
/// </summary>
public enum SystemCall
{
    capset,
    chdir,
    chroot,
    clone,
    clone3,
    close,
    close_range,
    dup3,
    execve,
    execveat,
    exit_group,
    faccessat,
    fchdir,
    fchownat,
    fcntl,
    fsconfig,
    fsmount,
    fsopen,
    ioctl,
    keyctl,
    mkdirat,
    mknodat,
    mount,
    move_mount,
    openat,
    pivot_root,
    prctl,
    prlimit64,
    read,
    rt_sigaction,
    rt_sigprocmask,
    sched_setaffinity,
    seccomp,
    setdomainname,
    setgroups,
    sethostname,
    setns,
    setpgid,
    setresgid,
    setresuid,
    setsid,
    socket,
    symlinkat,
    umask,
    umount2,
    unshare,
    write,
}

/// <summary>Maps each system call that launch programs make to its number on a CPU architecture.</summary>
public static class SystemCallNumbers
{
    private static readonly Lazy<ushort[]> Own = new(() => In(SeccompPlatform.Own.Calls));

    /// <summary>The call's number in this process.</summary>
    public static ushort Number(this SystemCall call) => Own.Value[(int)call];

    /// <summary>The numbers of all calls, in the order of <see cref="SystemCall"/>.</summary>
    internal static ushort[] In(SyscallTable table) =>
        [.. Enum.GetNames<SystemCall>().Select(name => (ushort)(table.Find(name)
            ?? throw new InvalidOperationException($"The system call {name} is not in the table of this architecture.")))];
}
