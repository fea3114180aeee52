using System.Buffers.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Daemon.Usage;

/// <summary>
/// Reads the counters of the host and of its tasks. It parses on the stack, so the daemon allocates too little to leave its idle
/// state.
/// </summary>
internal sealed class UsageCounterReader(Func<IReadOnlyDictionary<TaskId, TaskCounters>> readTasks, string dataRoot)
{
    /// <summary>The line that is needed comes first in <c>/proc/stat</c>.</summary>
    private const int HeadBytes = 512;

    internal UsageCounters Read(TimeSpan at)
    {
        var tasks = readTasks();
        Span<byte> head = stackalloc byte[HeadBytes];
        var ticks = ParseCpuTicks(KernelFile.ReadStart("/proc/stat", head));
        var memory = HostMemory.Read();
        var used = new UsedAmount(memory.Total - memory.Available, memory.Total);
        var disk = FileSystemUsage.Read(dataRoot);
        return new(at, Environment.ProcessorCount, ticks, used, new(disk.Bytes - disk.AvailableBytes, disk.Bytes), tasks);
    }

    /// <summary>
    /// The first line of proc_stat(5): user, nice, system, idle, iowait, irq, softirq and steal. The times of guests follow, which user and
    /// nice include.
    /// </summary>
    internal static UsedAmount ParseCpuTicks(ReadOnlySpan<byte> text)
    {
        const int fields = 8, idle = 3, ioWait = 4;
        var rest = text.StartsWith("cpu "u8) ? text["cpu "u8.Length..] : [];
        long busy = 0, total = 0;
        for (var field = 0; field < fields && Utf8Parser.TryParse(rest = rest.TrimStart((byte)' '), out long ticks, out var read); field++)
        {
            rest = rest[read..];
            total += ticks;
            busy += field is idle or ioWait ? 0 : ticks;
        }

        return new(busy, total);
    }
}
