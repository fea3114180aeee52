using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Reads what a group has used, from v1 controllers where they exist, otherwise from v2.</summary>
public sealed class CgroupReader(CgroupLayout layout, string path)
{
    /// <summary>cpuacct.stat counts in hundredths of a second: USER_HZ is 100 on every architecture that runs containers.</summary>
    private const long NanosecondsPerTick = 10_000_000;

    /// <summary>v1 reports "no limit" as the largest multiple of the page size.</summary>
    private static readonly long NoLimit = long.MaxValue / Environment.SystemPageSize * Environment.SystemPageSize;

    public CpuCounters? Cpu() => Legacy("cpuacct", "cpuacct.usage") is { } usage ? LegacyCpu(usage) : UnifiedCpu();

    public MemoryCounters? Memory()
    {
        if (CgroupStatParser.Number(Legacy("memory", "memory.usage_in_bytes")) is { } usage)
        {
            return new MemoryCounters(
                usage,
                CgroupStatParser.Number(Legacy("memory", "memory.max_usage_in_bytes")) ?? 0,
                CgroupStatParser.Number(Legacy("memory", "memory.limit_in_bytes")) is { } limit && limit < NoLimit ? limit : null,
                CgroupStatParser.Number(Legacy("memory", "memory.failcnt")) ?? 0,
                CgroupStatParser.Pairs(Legacy("memory", "memory.stat")))
            {
                OomKills = CgroupStatParser.Pairs(Legacy("memory", "memory.oom_control")).GetValueOrDefault("oom_kill"),
            };
        }
        if (CgroupStatParser.Number(Unified("memory.current")) is not { } current)
            return null;
        var events = CgroupStatParser.Pairs(Unified("memory.events"));
        return new MemoryCounters(
            current,
            CgroupStatParser.Number(Unified("memory.peak")) ?? 0, // since 5.19
            CgroupStatParser.Number(Unified("memory.max")),
            events.GetValueOrDefault("oom"),
            CgroupStatParser.Pairs(Unified("memory.stat")))
        {
            OomKills = events.GetValueOrDefault("oom_kill"),
        };
    }

    /// <summary>
    /// The CPU time so far, the memory without the inactive file cache, and the anonymous and shared memory alone; null if the group does
    /// not exist. It allocates only the paths, so it suits a loop over all groups.
    /// </summary>
    public (long CpuNanoseconds, long MemoryBytes, long OwnMemoryBytes)? Totals()
    {
        var cpu = layout.LegacyMount("cpuacct") is { } accounting
            ? Value(accounting, "cpuacct.usage", [])
            : Value(layout.Unified, "cpu.stat", "usage_usec"u8) * 1000;
        if (cpu is not { } nanoseconds)
            return null;
        var legacy = layout.LegacyMount("memory");
        if ((legacy ?? layout.Unified) is not { } mount)
            return (nanoseconds, 0, 0);
        var stat = KernelFile.ReadStart($"{mount}{path}/memory.stat", stackalloc byte[4096]);
        var memory = Value(mount, legacy is null ? "memory.current" : "memory.usage_in_bytes", [])
            - CgroupStatParser.Value(stat, legacy is null ? "inactive_file"u8 : "total_inactive_file"u8);
        var anonymous = CgroupStatParser.Value(stat, legacy is null ? "anon"u8 : "total_rss"u8);
        var shared = CgroupStatParser.Value(stat, legacy is null ? "shmem"u8 : "total_shmem"u8);
        return (nanoseconds, Math.Max(0, memory ?? 0), (anonymous ?? 0) + (shared ?? 0));
    }

    /// <summary>The anonymous and shared memory, in RAM or in swap; 0 if the group does not exist.</summary>
    public long HeldMemory()
    {
        var swap = layout.LegacyMount("memory") is { } legacy
            ? Value(legacy, "memory.stat", "total_swap"u8)
            : Value(layout.Unified, "memory.swap.current", []);
        return (Totals()?.OwnMemoryBytes ?? 0) + (swap ?? 0);
    }

    /// <summary>
    /// Whether the kills in the group cannot have come from its own limit. v1 does not count those, but shows whether the group ever came
    /// near its limit. False if the group does not exist.
    /// </summary>
    /// <param name="earlierFailures">The group's <see cref="MemoryCounters.Failures"/> that belong to earlier kills.</param>
    public bool IsBelowMemoryLimit(long earlierFailures = 0) => Memory() is { } memory
        && (layout.LegacyMount("memory") is null ? memory.Failures == earlierFailures : !(memory.Peak >= memory.Limit / 10 * 9));

    /// <summary>Whether the group's own limit makes the kernel take pages from it now. The page cache counts.</summary>
    public bool IsAtMemoryLimit() => Memory() is { Limit: { } limit } memory && memory.Usage >= limit / 10 * 9;

    /// <summary>The time for which the group's processes have waited for memory so far.</summary>
    public TimeSpan ReadMemoryStall()
    {
        if (layout.Unified is { } unified && StallTime.ReadPressure($"{unified}{path}/memory.pressure") is { } stall)
            return stall;
        return StallTime.FromMajorFaults(layout.LegacyMount("memory") is { } legacy
            ? Value(legacy, "memory.stat", "total_pgmajfault"u8)
            : Value(layout.Unified, "memory.stat", "pgmajfault"u8));
    }

    /// <summary>The processes of the group itself, without those of groups below it.</summary>
    public IEnumerable<int> ListPids() => Pids(Legacy("memory", "cgroup.procs") ?? Unified("cgroup.procs") ?? "");

    public PidsCounters? Processes() =>
        CgroupStatParser.Number(Legacy("pids", "pids.current")) is { } legacy
            ? new(legacy, CgroupStatParser.Number(Legacy("pids", "pids.max")))
        : CgroupStatParser.Number(Unified("pids.current")) is { } unified ? new(unified, CgroupStatParser.Number(Unified("pids.max")))
        : null;

    /// <summary>
    /// Uses the counters of the throttle, which always exist and count what was requested. A scheduler only counts what it sent to the
    /// disk.
    /// </summary>
    public ImmutableArray<BlockIoCounters> Devices() => layout.LegacyMount("blkio") is not null
        ? CgroupStatParser.LegacyIo(
            Legacy("blkio", "blkio.throttle.io_service_bytes_recursive"), Legacy("blkio", "blkio.throttle.io_serviced_recursive"))
        : CgroupStatParser.UnifiedIo(Unified("io.stat"));

    private CpuCounters LegacyCpu(string usage)
    {
        var times = CgroupStatParser.Pairs(Legacy("cpuacct", "cpuacct.stat"));
        var stat = CgroupStatParser.Pairs(Legacy("cpu", "cpu.stat"));
        return new CpuCounters(
            CgroupStatParser.Number(usage) ?? 0,
            times.GetValueOrDefault("user") * NanosecondsPerTick, times.GetValueOrDefault("system") * NanosecondsPerTick,
            stat.GetValueOrDefault("nr_periods"), stat.GetValueOrDefault("nr_throttled"), stat.GetValueOrDefault("throttled_time"));
    }

    private CpuCounters? UnifiedCpu()
    {
        var stat = CgroupStatParser.Pairs(Unified("cpu.stat")); // exists even without the cpu controller
        return !stat.TryGetValue("usage_usec", out var total) ? null : new CpuCounters(
            total * 1000, stat.GetValueOrDefault("user_usec") * 1000, stat.GetValueOrDefault("system_usec") * 1000,
            stat.GetValueOrDefault("nr_periods"), stat.GetValueOrDefault("nr_throttled"), stat.GetValueOrDefault("throttled_usec") * 1000);
    }

    private long? Value(string? mount, string file, ReadOnlySpan<byte> name) =>
        mount is null ? null : CgroupStatParser.Value(KernelFile.ReadStart($"{mount}{path}/{file}", stackalloc byte[4096]), name);

    private string? Legacy(string controller, string file) =>
        layout.LegacyMount(controller) is { } mount ? KernelFile.ReadOrNull($"{mount}{path}/{file}") : null;

    private string? Unified(string file) => layout.Unified is { } mount ? KernelFile.ReadOrNull($"{mount}{path}/{file}") : null;

    /// <summary>The pids in the text of cgroup.procs.</summary>
    public static IEnumerable<int> Pids(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => int.Parse(line, CultureInfo.InvariantCulture));
}
