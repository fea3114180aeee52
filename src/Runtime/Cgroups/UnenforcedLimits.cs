using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Returns a warning for each limit that no controller of this host can enforce. It names the controller.</summary>
public static class UnenforcedLimits
{
    public static IEnumerable<string> For(CgroupLayout layout, OciResources resources)
    {
        if (resources.Memory is { } memory && memory != new OciMemory() && !layout.HasController("memory"))
            yield return "This host's cgroups have no memory controller: the memory limit is not enforced.";
        if (resources.Cpu is { Quota: not null } or { Shares: not null } or { Period: not null } && !layout.HasController("cpu"))
            yield return "This host's cgroups have no cpu controller: cpu limits are not enforced.";
        if (resources.Cpu is { Cpus.Length: > 0 } or { Mems.Length: > 0 } && !layout.HasController("cpuset"))
            yield return "This host's cgroups have no cpuset controller: the choice of processors and memory nodes is not enforced.";
        if (resources.Pids is { Limit: > 0 } && !layout.HasController("pids"))
            yield return "This host's cgroups have no pids controller: the limit of processes is not enforced.";
        if (resources.BlockIO is not null && layout.LegacyMount("blkio") is null && !layout.UnifiedControllers.Contains("io"))
            yield return "This host's cgroups have no blkio or io controller: block I/O limits are not enforced.";
        if (!resources.HugepageLimits.IsEmpty && !layout.HasController("hugetlb"))
            yield return "This host's cgroups have no hugetlb controller: limits of huge pages are not enforced.";
        if (resources.Network?.ClassId is not null && layout.LegacyMount("net_cls") is null)
            yield return "This host has no net_cls controller (only cgroup v1 has it): the class of packets is not set.";
        if (resources.Network is { Priorities.IsEmpty: false } && layout.LegacyMount("net_prio") is null)
            yield return "This host has no net_prio controller (only cgroup v1 has it): the priorities of interfaces are not set.";
    }
}
