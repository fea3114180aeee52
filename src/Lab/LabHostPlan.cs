using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Launch;

namespace Orchestrator.Lab;

/// <summary>
/// The steps by which a process becomes the first one of a lab host. In its own namespaces it mounts what each host has for itself, and
/// then waits. The host has its own root, /proc, /sys, cgroups and /run. When this process ends, everything in the host ends at once,
/// like after a power failure.
/// </summary>
public static class LabHostPlan
{
    /// <summary>CLONE_NEWNS, _NEWUTS, _NEWIPC, _NEWPID, _NEWNET.</summary>
    public const ulong Namespaces = 0x00020000 | 0x04000000 | 0x08000000 | 0x20000000 | 0x40000000;

    /// <summary>The names of further descriptors that the caller provides, besides those of the cgroups.</summary>
    public const string Holder = "holder";
    public const string Nothing = "nothing";

    private const string CgroupRoot = "/sys/fs/cgroup";
    private const ulong NewCgroup = 0x02000000;
    private const ulong NoSuid = 2;
    private const ulong NoDev = 4;
    private const ulong NoExec = 8;
    private const ulong Bind = 0x1000;
    private const ulong Recursive = 0x4000;
    private const ulong Slave = 1 << 19;
    private const int Detach = 2;
    private const int NotAMount = 22;
    private const int ChildSignal = 17;
    private const int MaskSize = 8;
    private const int CloseOnExec = 4;
    private const int EmptyPath = 0x1000;

    public static ImmutableArray<LaunchStep> For(LabHostSpec spec) =>
    [
        .. spec.Groups.Select(Join),
        // The host sees the group that the process is in now as the root of the hierarchy.
        new LaunchStep("unshare the cgroup namespace", SystemCall.unshare, (long)NewCgroup),
        .. spec.SystemGroups.Select(Join),
        // New mounts of the machine appear in the host, but the host's mounts do not appear outside.
        Step.Mount(null, "/", null, Recursive | Slave),
        .. spec.Hidden.Select(
            point => new LaunchStep($"unmount {point}", SystemCall.umount2, point, Detach) { Tolerate = [NotAMount, Errno.ENOENT] }),
        .. LabRootPlan.For(spec.Root),
        Step.Mount("proc", "/proc", "proc", NoSuid | NoDev | NoExec),
        Step.Mount("sysfs", "/sys", "sysfs", NoSuid | NoDev | NoExec),
        .. Cgroups(spec.Cgroups),
        Step.Mount("tmpfs", "/run", "tmpfs", NoSuid | NoDev, "mode=755"),
        .. spec.Binds.Where(b => b.Target.StartsWith("/run/", StringComparison.Ordinal)).SelectMany(b => Step.MakeFile(b.Target)),
        .. spec.Binds.Select(bind => Step.Mount(bind.Source, bind.Target, null, Bind)),
        new LaunchStep($"set the host name {spec.Hostname}", SystemCall.sethostname, spec.Hostname, spec.Hostname.Length),
        new LaunchStep("setsid", SystemCall.setsid),
        Step.Duplicate("close stdin", Nothing, 0),
        Step.Duplicate("close stdout", Nothing, 1),
        Step.Duplicate("close stderr", Nothing, 2),
        new LaunchStep("chdir /", SystemCall.chdir, "/"),
        // struct kernel_sigaction with SIG_IGN: the kernel reaps processes whose parent has ended.
        new LaunchStep("ignore SIGCHLD", SystemCall.rt_sigaction, ChildSignal, SyscallArgument.Bytes([1, .. new byte[31]]), 0, MaskSize),
        new LaunchStep("close descriptors", SystemCall.close_range, 3, uint.MaxValue, CloseOnExec),
        new LaunchStep(
            "execute the holder", SystemCall.execveat, SyscallArgument.File(Holder), "", SyscallArgument.Texts([spec.Title]),
            SyscallArgument.Texts([]), EmptyPath),
    ];

    private static LaunchStep Join(string group) => new($"join cgroup {group}", SystemCall.write, SyscallArgument.File(group), "0", 1);

    private static IEnumerable<LaunchStep> Cgroups(ImmutableArray<CgroupMount> mounts)
    {
        // sysfs has only one directory for cgroups. Several hierarchies need a tmpfs with their mount points.
        if (mounts.Any(m => m.Point.StartsWith(CgroupRoot + "/", StringComparison.Ordinal)))
            yield return Step.Mount("tmpfs", CgroupRoot, "tmpfs", NoSuid | NoDev | NoExec, "mode=755");
        foreach (var mount in mounts)
        {
            foreach (var directory in Step.MakeDirectories(mount.Point))
                yield return directory;
            yield return mount.Controllers.IsEmpty
                ? Step.Mount("cgroup2", mount.Point, "cgroup2", NoSuid | NoDev | NoExec)
                : Step.Mount("cgroup", mount.Point, "cgroup", NoSuid | NoDev | NoExec, string.Join(',', mount.Controllers));
        }
    }
}
