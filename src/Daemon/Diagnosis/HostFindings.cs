using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.Diagnosis;

/// <summary>The severity of a finding.</summary>
public enum FindingLevel
{
    Good,

    /// <summary>It works, but with restrictions.</summary>
    Limited,

    /// <summary>Containers cannot run.</summary>
    Missing,
}

/// <summary>One result of <c>orch system check</c>.</summary>
/// <param name="Advice">The remedy for the operator; null when none is needed.</param>
public sealed record Finding(FindingLevel Level, string Subject, string Text, string? Advice = null);

/// <summary>Evaluates a host probe: which container features the host supports, and how to fix those that it lacks. Pure.</summary>
public static class HostFindings
{
    private const int SysAdmin = 21;
    private const int NetAdmin = 12;
    private const int SysResource = 24;
    private const long LowDiskSpace = 1L << 30;

    public static ImmutableArray<Finding> From(HostProbe host) =>
    [
        Privilege(host),
        HostPlatform.OldestKernel is var oldest && host.Kernel < oldest
            ? new(FindingLevel.Missing, "kernel", $"{host.Kernel} is older than {oldest}", $"use a kernel of {oldest} or newer")
            : new(FindingLevel.Good, "kernel", $"{host.Kernel}"),
        .. host.Trials.Where(trial => trial.Key != Trial.Cgroups).Select(trial => Result(host, trial.Key, trial.Value)),
        .. Cgroups(host),
        .. Others(host),
    ];

    /// <summary>Whether a process with these capabilities can run a daemon, and so the trials.</summary>
    internal static bool IsPrivileged(bool root, ulong capabilities) => root && Has(capabilities, SysAdmin) && Has(capabilities, NetAdmin);

    private static bool Has(ulong capabilities, int capability) => (capabilities >> capability & 1) == 1;

    private static Finding Privilege(HostProbe host) =>
        !IsPrivileged(host.Root, host.Capabilities)
            ? new(FindingLevel.Missing, "privilege", host.Root ? "root without CAP_SYS_ADMIN or CAP_NET_ADMIN" : "not root",
                "run the daemon as root with all capabilities, and this check too: without them it tries nothing")
        : !Has(host.Capabilities, SysResource)
            ? new(FindingLevel.Limited, "privilege", "root without CAP_SYS_RESOURCE",
                "ulimits above the daemon's own and negative OOM scores are lowered to what is allowed")
        : new(FindingLevel.Good, "privilege", "root with the capabilities that are needed");

    private static Finding Result(HostProbe host, Trial trial, string? error)
    {
        const FindingLevel missing = FindingLevel.Missing, limited = FindingLevel.Limited;
        var (subject, works, level, advice) = trial switch
        {
            Trial.Namespaces => ("namespaces", "cgroup ipc mnt net pid uts", missing,
                "use a kernel with CONFIG_NAMESPACES and its parts, and see the sysctls user.max_*_namespaces"),
            Trial.UserNamespaces => ("user namespaces", "work", limited,
                "--userns-remap will not work; it needs Linux 6.5, and see sysctl user.max_user_namespaces"),
            Trial.SystemCalls => ("system calls", "pidfd, close_range, openat2 and the mount API work", missing,
                "use a newer kernel, or run the daemon without a filter of system calls"),
            Trial.Overlay => ("overlayfs", $"works below {host.DataRoot}", missing,
                "put the data root on ext4, XFS, Btrfs or ZFS 2.2, not on NFS or another overlay; the kernel needs the module overlay"),
            Trial.GlusterFs => ("GlusterFS", "serves and mounts a folder", limited,
                "this node cannot serve a shared folder; it needs FUSE, and on Fedora the package glusterfs-server, which RHEL lacks"),
            Trial.Seccomp => ("seccomp", "the default profile loads", missing, "use a kernel with CONFIG_SECCOMP_FILTER"),
            Trial.AppArmor => ("AppArmor", "containers run under the profile orch-default", limited,
                "containers run unconfined, and the host's profiles attach to their programs by path"),
            Trial.Bridge => ("bridge", "works", missing, "modprobe bridge"),
            Trial.Veth => ("veth", "works", missing, "modprobe veth"),
            Trial.Vxlan => ("vxlan", "works", limited, "overlay networks between hosts need it: modprobe vxlan"),
            Trial.Nftables => ("nftables", "works", missing,
                "modprobe -a nf_tables nft_chain_nat nft_nat nft_masq nft_ct nft_fib_ipv4 nft_numgen nft_reject_ipv4"),
            Trial.BridgeRules => ("bridge rules", "work", limited,
                "containers keep connecting to tasks that do not answer: use a kernel with CONFIG_NF_TABLES_BRIDGE"),
            Trial.Ipsec => ("IPsec", "works", limited, "encrypted networks need it: modprobe -a xfrm_user esp4 gcm seqiv"),
            Trial.WireGuard => ("WireGuard", "works", limited,
                "swarm --encrypt and nodes behind NAT need it: modprobe wireguard, or install the package wireguard-go"),
            Trial.SocketDiagnostics => ("socket lists", "work", missing, "tasks with ports need them: modprobe -a tcp_diag udp_diag"),
            _ => throw new UnreachableException(),
        };
        return error is null ? new(FindingLevel.Good, subject, works) : new(level, subject, error, advice);
    }

    private static IEnumerable<Finding> Cgroups(HostProbe host)
    {
        const string subject = "cgroups";
        var needed = new[] { "cpu", "memory", "pids" }.Except(host.Controllers).ToList();
        var wanted = new[] { "cpuset", host.CgroupVersion == "2" ? "io" : "blkio", "hugetlb" }.Except(host.Controllers).ToList();
        if (host.Controllers.IsEmpty)
            yield return new(FindingLevel.Missing, subject, "no controller is mounted",
                "mount cgroup v2 at /sys/fs/cgroup: mount -t cgroup2 none /sys/fs/cgroup");
        else if (host.Trials.GetValueOrDefault(Trial.Cgroups) is { } error)
            yield return new(FindingLevel.Missing, subject, error, "mount /sys/fs/cgroup writable; cgroup v2 also needs CONFIG_CGROUP_BPF");
        else if (needed.Count > 0)
            yield return new(FindingLevel.Limited, subject, $"version {host.CgroupVersion} without {string.Join(", ", needed)}",
                "such limits are left out with a warning; boot without cgroup_disable, or delegate the controllers to this cgroup");
        else if (wanted.Count > 0)
            yield return new(FindingLevel.Limited, subject, $"version {host.CgroupVersion} without {string.Join(", ", wanted)}",
                "such limits are left out with a warning");
        else
            yield return new(FindingLevel.Good, subject,
                $"version {host.CgroupVersion}: {string.Join(' ', host.Controllers.Order(StringComparer.Ordinal))}");
        if (!host.SwapAccounting)
            yield return new(FindingLevel.Limited, "swap limit", "swap is not counted",
                "boot with swapaccount=1 to make --memory-swap work");
    }

    private static IEnumerable<Finding> Others(HostProbe host)
    {
        if (host.Selinux is { } mode)
            yield return new(FindingLevel.Limited, "SELinux",
                $"{mode}, but orch does not label containers: they run in the daemon's domain",
                "SELinux does not separate containers from the host or from each other; :z and :Z relabel nothing, and label= is refused");
        foreach (var blocked in host.Blocked)
            yield return new(FindingLevel.Limited, "firewall", $"another program's firewall drops {blocked.What}", blocked.Command);
        yield return host.FreeBytes < LowDiskSpace
            ? new(FindingLevel.Limited, "disk",
                string.Create(CultureInfo.InvariantCulture, $"{host.FreeBytes >> 20} MiB free below {host.DataRoot}"),
                "orch system prune, or give --data-root a larger file system")
            : new(FindingLevel.Good, "disk",
                string.Create(CultureInfo.InvariantCulture, $"{host.FreeBytes >> 30} GiB free below {host.DataRoot}"));
        if (host.InotifyInstances < 128)
            yield return new(FindingLevel.Limited, "inotify",
                string.Create(CultureInfo.InvariantCulture, $"{host.InotifyInstances} instances per user"),
                "sysctl fs.inotify.max_user_instances=512");
    }
}
