using System.Collections.Immutable;

namespace Orchestrator.Daemon.Conditions;

/// <summary>The kernel's counters of the time for which the host has lacked CPU. A missing counter is zero.</summary>
/// <param name="Stolen">The hypervisor ran other guests. The mean of all CPUs.</param>
/// <param name="Throttled">The host, which is itself a cgroup, had used up its quota.</param>
/// <param name="Stalled">At least one process waited for a CPU.</param>
internal readonly record struct CpuWaits(TimeSpan Stolen, TimeSpan Throttled, TimeSpan Stalled);

/// <summary>The reasons for a lack of CPU. Each of the first two also shows as the last.</summary>
internal enum CpuShortage
{
    None,
    Stolen,
    Throttled,
    Overloaded,
}

/// <summary>Decides whether a node lacks CPU so badly that it may be taken for dead. A node that is merely busy does not.</summary>
internal static class CpuPressurePlan
{
    /// <summary>Two such delays cause an election.</summary>
    private static readonly TimeSpan HarmfulDelay = TimeSpan.FromMilliseconds(300);

    /// <summary>The condition begins with so many harmful intervals among the recent ones, and ends with the last of them.</summary>
    private const int MinHarmful = 3, RecentIntervals = 12;

    /// <summary>The reason for which the host has lacked CPU for a quarter of the interval.</summary>
    internal static CpuShortage FindShortage(CpuWaits before, CpuWaits after, TimeSpan interval)
    {
        if (after.Stolen - before.Stolen >= interval / 4)
            return CpuShortage.Stolen;
        if (after.Throttled - before.Throttled >= interval / 4)
            return CpuShortage.Throttled;
        return after.Stalled - before.Stalled >= interval / 4 ? CpuShortage.Overloaded : CpuShortage.None;
    }

    /// <param name="delay">The longest time by which a timer of the daemon was late in the interval.</param>
    internal static CpuHistory Next(CpuHistory history, CpuShortage shortage, TimeSpan delay)
    {
        ImmutableArray<CpuShortage> recent =
            [.. history.Recent.TakeLast(RecentIntervals - 1), delay >= HarmfulDelay ? shortage : CpuShortage.None];
        var harmful = recent.Where(one => one != CpuShortage.None).ToList();
        var isRaised = harmful.Count >= (history.Message is null ? MinHarmful : 1);
        return new(recent, isRaised ? Describe(harmful.CountBy(one => one).MaxBy(same => same.Value).Key) : null);
    }

    private static string Describe(CpuShortage shortage) => "the daemon is late again and again, so the node may seem to be down. "
        + shortage switch
        {
            CpuShortage.Stolen =>
                "The hypervisor gives the host's CPU time to other guests (steal): ask the provider, or use a server with dedicated CPUs",
            CpuShortage.Throttled => "The host has used up the CPU quota of its cgroup: raise the quota, or reduce the load",
            CpuShortage.Overloaded => "The host's CPUs are overloaded: limit the programs that use them, or add CPUs",
            _ => throw new System.Diagnostics.UnreachableException(),
        };
}

/// <summary>The result of <see cref="CpuPressurePlan"/>.</summary>
/// <param name="Recent">For each of the last intervals, the shortage in which the daemon was late.</param>
/// <param name="Message">The condition's message. Null while the node has no condition.</param>
internal sealed record CpuHistory(ImmutableArray<CpuShortage> Recent, string? Message)
{
    internal static readonly CpuHistory Empty = new([], null);
}
