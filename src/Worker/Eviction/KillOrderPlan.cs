using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>
/// Measures the scores that lead the kernel to the cause of a shortage. A score counts like that share of the memory. Neither score is more
/// than other programs hold, so the kernel's sum stays below <see cref="OomScorePlan.Disposable"/>, but for the daemon's mapped pages.
/// </summary>
internal static class KillOrderPlan
{
    /// <summary>
    /// All memory that the suspect does not hold and cannot take, so it goes before any other process. The daemon can hold more than that:
    /// the kernel counts the pages of its program, and in a lab those are not the node's memory.
    /// </summary>
    internal static int ScoreSuspect(MemorySample memory, string? suspect)
    {
        var held = memory.Users.Where(user => user.Name == suspect).Select(user => user.Bytes).DefaultIfEmpty().Max();
        return OomScorePlan.FromShare(Math.Max(memory.Capacity - memory.Free - held, memory.DaemonBytes), memory.Capacity);
    }

    /// <summary>
    /// A program that allocates everything at its start is faster than any sample. With this score it goes before the largest process once
    /// it has taken a third of the free memory, and a small one never does.
    /// </summary>
    /// <param name="readLargestProcess">It reads every process of the user, so it is called only for large users.</param>
    internal static int ScoreArrival(MemorySample memory, Func<MemoryUser, long> readLargestProcess)
    {
        var allowed = Math.Max(memory.Free / 3, memory.Reserve / 4);
        var max = allowed;
        foreach (var user in memory.Users.Where(user => user is { IsDisposable: false, IsExempt: false }))
        {
            if (user.Bytes > max)
                max = Math.Max(max, readLargestProcess(user));
        }

        return OomScorePlan.FromShare(max - allowed, memory.Capacity);
    }
}
