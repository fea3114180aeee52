using System.Collections.Immutable;
using Orchestrator.Daemon.Diagnosis;

namespace Orchestrator.Tests.Unit.Daemon.Diagnosis;

public sealed class HostFindingsTests
{
    private static readonly HostProbe Good = new()
    {
        Root = true,
        Kernel = new Version(5, 14, 0, 427),
        Trials = Enum.GetValues<Trial>().ToImmutableSortedDictionary(trial => trial, _ => (string?)null),
        Controllers = ["cpu", "memory", "pids", "cpuset", "io", "hugetlb"],
        CgroupVersion = "2",
        SwapAccounting = true,
        Capabilities = ulong.MaxValue,
        Blocked = [],
        FreeBytes = 1L << 40,
        DataRoot = "/var/lib/orch",
        InotifyInstances = 1024,
    };

    [Fact]
    public void A_host_with_the_kernel_of_RHEL_9_on_which_every_trial_works_is_good() =>
        Assert.All(HostFindings.From(Good), f => Assert.Equal((FindingLevel.Good, null), (f.Level, f.Advice)));

    [Fact]
    public void A_failed_trial_is_missing_if_it_stops_containers_and_shows_its_error_and_advice()
    {
        var failed = HostFindings.From(Good with { Trials = Good.Trials.ToImmutableSortedDictionary(t => t.Key, _ => (string?)"refused") })
            .Where(f => f.Level != FindingLevel.Good).ToList();
        Assert.Equal(["bridge", "cgroups", "namespaces", "nftables", "overlayfs", "seccomp", "socket lists", "system calls", "veth"],
            Subjects(failed, FindingLevel.Missing));
        Assert.Equal(["AppArmor", "GlusterFS", "IPsec", "WireGuard", "bridge rules", "user namespaces", "vxlan"],
            Subjects(failed, FindingLevel.Limited));
        Assert.All(failed, f => Assert.Equal(("refused", true), (f.Text, f.Advice is not null)));
    }

    [Fact]
    public void An_old_kernel_no_cgroups_and_no_privilege_are_missing() => Assert.Equal(
        ["cgroups", "kernel", "privilege"],
        Subjects(HostFindings.From(Good with { Root = false, Kernel = new Version(5, 13), Controllers = [] }), FindingLevel.Missing));

    [Fact]
    public void A_missing_optional_feature_is_no_failure()
    {
        var findings = HostFindings.From(Good with
        {
            Capabilities = ulong.MaxValue & ~(1UL << 24),
            Controllers = ["cpu", "memory", "pids"],
            SwapAccounting = false,
            Selinux = "enforcing",
            Blocked = [new("2377/tcp", "connections to port 2377/tcp", "ufw allow 2377/tcp")],
            FreeBytes = 1 << 20,
            InotifyInstances = 8,
        });
        Assert.Empty(Subjects(findings, FindingLevel.Missing));
        Assert.Equal(
            ["SELinux", "cgroups", "disk", "firewall", "inotify", "privilege", "swap limit"], Subjects(findings, FindingLevel.Limited));
    }

    private static IEnumerable<string> Subjects(IEnumerable<Finding> findings, FindingLevel level) =>
        findings.Where(f => f.Level == level).Select(f => f.Subject).Order(StringComparer.Ordinal);
}
