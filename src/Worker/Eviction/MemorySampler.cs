using System.Buffers.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Worker.Eviction;

/// <summary>
/// Reads the signs of a shortage. A host may itself be a cgroup with a limit, as in a lab, so the root cgroup's files count beside /proc.
/// </summary>
/// <param name="proc">The mount point of proc(5).</param>
internal sealed class MemorySampler(CgroupLayout layout, string proc)
{
    /// <summary>Without PSI, the assumed wait for a page that has to be read from the disk.</summary>
    private const int MicrosecondsPerFault = 500;

    private readonly byte[] buffer = new byte[16384];

    internal MemorySample Complete(MemorySample sample)
    {
        if (!sample.IsTight)
            return sample;
        var counters = KernelFile.ReadStart($"{proc}/vmstat", buffer);
        var reclaims = CgroupStatParser.Value(counters, "pgscan_kswapd"u8) + CgroupStatParser.Value(counters, "pgscan_direct"u8);
        var faults = CgroupStatParser.Value(counters, "pgmajfault"u8) ?? 0;
        var limitHits = layout.LegacyMount("memory") is { } legacy
            ? Read(legacy, "memory.failcnt", [])
            : Read(layout.Unified, "memory.events.local", "max"u8);
        var stalls = ReadStalls(layout.Unified, "memory.pressure") ?? ReadStalls(proc, "pressure/memory");
        return sample with
        {
            FreeSwap = ReadFreeSwap(), Stalled = TimeSpan.FromMicroseconds(stalls ?? (faults * MicrosecondsPerFault)),
            Reclaims = (reclaims ?? 0) + (limitHits ?? 0),
        };
    }

    private long ReadFreeSwap()
    {
        var allowed = Read(layout.Unified, "memory.swap.max", []) - Read(layout.Unified, "memory.swap.current", []);
        return Math.Clamp(allowed ?? long.MaxValue, 0, (Read(proc, "meminfo", "SwapFree:"u8) ?? 0) << 10);
    }

    /// <summary>The microseconds in the line <c>some avg10=0.00 avg60=0.00 avg300=0.00 total=17599</c> (psi.rst).</summary>
    private long? ReadStalls(string? directory, string file)
    {
        try
        {
            var text = directory is null ? [] : KernelFile.ReadStart($"{directory}/{file}", buffer);
            var start = text.IndexOf("total="u8);
            return start >= 0 && Utf8Parser.TryParse(text[(start + "total=".Length)..], out long total, out _) ? total : null;
        }
        catch (LinuxException disabled) when (disabled.Errno == Errno.EOPNOTSUPP)
        {
            return null; // the kernel has PSI, and was booted without it
        }
    }

    private long? Read(string? directory, string file, ReadOnlySpan<byte> name) =>
        directory is null ? null : CgroupStatParser.Value(KernelFile.ReadStart($"{directory}/{file}", buffer), name);
}
