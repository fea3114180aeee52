using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Daemon.Usage;

/// <summary>Makes a sample from two readings of the counters.</summary>
internal static class UsageSamplePlan
{
    private const int Milli = 1000;

    internal static UsageSample Between(UsageCounters before, UsageCounters now)
    {
        var capacity = (long)now.Cpus * Milli;
        var ticks = Math.Max(1, now.CpuTicks.Total - before.CpuTicks.Total);
        var busy = Math.Clamp(now.CpuTicks.Used - before.CpuTicks.Used, 0, ticks); // iowait may go backwards
        var elapsed = Math.Max(1, (now.At - before.At).TotalNanoseconds);
        return new(now.At, new(capacity * busy / ticks, capacity), now.Memory, now.Disk, [.. now.Tasks.Select(ForTask)])
        {
            Period = now.At - before.At,
        };

        TaskSample ForTask(KeyValuePair<TaskId, TaskCounters> entry)
        {
            var (id, task) = entry;

            // The counter of a task that started after the first reading began at zero.
            var earlier = before.Tasks.GetValueOrDefault(id).CpuNanoseconds;
            var spent = task.CpuNanoseconds - (earlier <= task.CpuNanoseconds ? earlier : 0);
            return new(
                id, task.Service, int.CreateSaturating(Math.Round(spent / elapsed * Milli)), uint.CreateSaturating(task.MemoryBytes >> 10));
        }
    }
}
