using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>
/// The host's memory in bytes. A host that is itself a container, as in a lab or under LXC, has only what the root of its cgroups allows.
/// </summary>
/// <param name="Available">What programs can take without swapping: free memory, and the caches that the kernel can drop.</param>
public readonly record struct HostMemory(long Total, long Available)
{
    private const int BufferBytes = 4096, MeminfoHeadBytes = 256;

    private static readonly Lazy<RootGroup?> Root = new(() => RootGroup.Find(CgroupLayout.Parse(File.ReadAllText("/proc/self/mountinfo"))));

    /// <summary>It parses on the stack, so a daemon that polls it allocates too little to leave its idle state.</summary>
    public static HostMemory Read()
    {
        Span<byte> buffer = stackalloc byte[BufferBytes];
        var machine = Parse(KernelFile.ReadStart("/proc/meminfo", buffer[..MeminfoHeadBytes]));
        machine = machine.WithZfsCache(KernelFile.ReadStart("/proc/spl/kstat/zfs/arcstats", buffer));
        if (Root.Value is not { } root)
            return machine;
        var limit = CgroupStatParser.Value(KernelFile.ReadStart(root.LimitFile, buffer), []) ?? long.MaxValue;
        return limit < machine.Total ? machine.Within(limit, KernelFile.ReadStart(root.StatFile, buffer)) : machine;
    }

    /// <summary>proc_meminfo(5), which counts in kibibytes.</summary>
    public static HostMemory Parse(ReadOnlySpan<byte> meminfo)
    {
        var total = CgroupStatParser.Value(meminfo, "MemTotal:"u8) ?? 0;
        return new(total << 10, (CgroupStatParser.Value(meminfo, "MemAvailable:"u8) ?? total) << 10);
    }

    /// <summary>The cache of ZFS (ARC) shrinks on demand to its minimum, but MemAvailable leaves it out.</summary>
    /// <param name="arcstats">Lines of a name, a type and a value; empty on a host without ZFS.</param>
    public HostMemory WithZfsCache(ReadOnlySpan<byte> arcstats)
    {
        var shrinkable = ReadKstat(arcstats, "\nsize "u8) - ReadKstat(arcstats, "\nc_min "u8);
        return this with { Available = Math.Min(Total, Available + Math.Max(0, shrinkable ?? 0)) };
    }

    /// <summary>The memory of a cgroup with this limit. The lists of anonymous pages include shared memory and tmpfs.</summary>
    /// <param name="stat">The group's <c>memory.stat</c>. In v1, only the counters with <c>total_</c> include the groups below.</param>
    public HostMemory Within(long limit, ReadOnlySpan<byte> stat)
    {
        var used = ReadCounter(stat, "total_active_anon"u8) + ReadCounter(stat, "total_inactive_anon"u8)
            + ReadCounter(stat, "total_unevictable"u8);
        return new(limit, Math.Clamp(limit - used, 0, Available));
    }

    private static long? ReadKstat(ReadOnlySpan<byte> text, ReadOnlySpan<byte> lineStart)
    {
        if (text.IndexOf(lineStart) is not (>= 0 and var start))
            return null;
        var rest = text[(start + lineStart.Length)..].TrimStart((byte)' ');
        return CgroupStatParser.Value(rest[(rest.IndexOf((byte)' ') + 1)..], []);
    }

    private static long ReadCounter(ReadOnlySpan<byte> stat, ReadOnlySpan<byte> legacyName) =>
        CgroupStatParser.Value(stat, legacyName) ?? CgroupStatParser.Value(stat, legacyName["total_"u8.Length..]) ?? 0;

    private sealed record RootGroup(string LimitFile, string StatFile)
    {
        internal static RootGroup? Find(CgroupLayout layout)
        {
            if (layout.LegacyMount("memory") is { } legacy)
                return new($"{legacy}/memory.limit_in_bytes", $"{legacy}/memory.stat");
            return layout.Unified is { } unified ? new($"{unified}/memory.max", $"{unified}/memory.stat") : null;
        }
    }
}
