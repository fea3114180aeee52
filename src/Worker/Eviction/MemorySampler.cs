using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Worker.Eviction;

/// <summary>
/// Reads the host's stalls and swap. A host may itself be a cgroup with a limit, as in a lab, so the root cgroup's files count too.
/// </summary>
/// <param name="proc">The mount point of proc(5).</param>
internal sealed class MemorySampler(CgroupLayout layout, string proc)
{
    private readonly byte[] buffer = new byte[16384];

    /// <summary>It uses the measure of <see cref="CgroupReader.ReadMemoryStall"/>, which has no PSI without cgroup v2.</summary>
    internal TimeSpan ReadStall()
    {
        var pressure = layout.Unified is { } root
            ? StallTime.ReadPressure($"{root}/memory.pressure") ?? StallTime.ReadPressure($"{proc}/pressure/memory")
            : null;
        return pressure ?? StallTime.FromMajorFaults(Read(proc, "vmstat", "pgmajfault"u8));
    }

    internal long ReadFreeSwap()
    {
        var allowed = Read(layout.Unified, "memory.swap.max", []) - Read(layout.Unified, "memory.swap.current", []);
        return Math.Clamp(allowed ?? long.MaxValue, 0, (Read(proc, "meminfo", "SwapFree:"u8) ?? 0) << 10);
    }

    internal long ReadTotalSwap() =>
        Math.Min(Read(layout.Unified, "memory.swap.max", []) ?? long.MaxValue, (Read(proc, "meminfo", "SwapTotal:"u8) ?? 0) << 10);

    private long? Read(string? directory, string file, ReadOnlySpan<byte> name) =>
        directory is null ? null : CgroupStatParser.Value(KernelFile.ReadStart($"{directory}/{file}", buffer), name);
}
