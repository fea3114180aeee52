using System.Buffers.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Daemon.Conditions;

/// <summary>Reads <see cref="CpuWaits"/>. A host may itself be a cgroup, as in a lab, so its root cgroup counts too.</summary>
/// <param name="proc">The mount point of proc(5).</param>
internal sealed class CpuWaitReader(CgroupLayout layout, string proc)
{
    /// <summary>The position in the first line of proc_stat(5), after its name.</summary>
    private const int StealField = 7;

    /// <summary>USER_HZ is 100.</summary>
    private const int MillisecondsPerTick = 10;

    private readonly byte[] buffer = new byte[1024];

    /// <summary>Those that /proc/stat adds up. The daemon itself may be allowed fewer.</summary>
    private readonly int cpus = Math.Max(1, File.ReadLines($"{proc}/stat").Count(line => line is ['c', 'p', 'u', not ' ', ..]));

    internal CpuWaits Read()
    {
        var ofRootGroup = layout.Unified is { } root ? StallTime.ReadPressure($"{root}/cpu.pressure") : null;
        return new(ReadStolen(), ReadThrottled(), ofRootGroup ?? StallTime.ReadPressure($"{proc}/pressure/cpu") ?? TimeSpan.Zero);
    }

    private TimeSpan ReadStolen()
    {
        var rest = KernelFile.ReadStart($"{proc}/stat", buffer)["cpu".Length..].TrimStart((byte)' ');
        for (var skipped = 0; skipped < StealField; skipped++)
            rest = rest[(rest.IndexOf((byte)' ') + 1)..];
        return TimeSpan.FromMilliseconds(Utf8Parser.TryParse(rest, out long ticks, out _) ? ticks * MillisecondsPerTick / cpus : 0);
    }

    private TimeSpan ReadThrottled()
    {
        if ((layout.LegacyMount("cpu") ?? layout.Unified) is not { } root)
            return TimeSpan.Zero;
        var stat = KernelFile.ReadStart($"{root}/cpu.stat", buffer);
        return TimeSpan.FromMicroseconds(
            CgroupStatParser.Value(stat, "throttled_usec"u8) ?? (CgroupStatParser.Value(stat, "throttled_time"u8) / 1000) ?? 0);
    }
}
