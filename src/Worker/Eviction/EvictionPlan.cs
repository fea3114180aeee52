using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Chooses the one user that gives way on a node that is short of memory.</summary>
internal static class EvictionPlan
{
    /// <summary>The node had enough memory before a newcomer started, so a newcomer counts as this many times its size.</summary>
    private const int NewcomerWeight = 4;

    private static readonly TimeSpan NewcomerAge = TimeSpan.FromMinutes(5);

    /// <summary>Null if no eviction would help: data, or programs outside the cluster, hold the memory.</summary>
    internal static MemoryUser? Choose(IReadOnlyList<MemoryUser> users, MemoryTrend trend)
    {
        var memory = trend.Last;
        var candidates = users.Where(user => user.IsEvictable && user.Bytes >= memory.Reserve / 8).ToList();
        var canFreeEnough = memory.Available + candidates.Sum(user => user.Bytes) >= memory.Reserve / 2;

        // A task comes back, and would be evicted again and again. So after a futile eviction only a clearly larger one gives way.
        candidates.RemoveAll(user => user.Rank < MemoryRank.Job && (!canFreeEnough || user.Bytes < trend.FutileBytes * 3 / 2));
        return candidates.OrderByDescending(user => user.Score)
            .ThenByDescending(user => user.Age < NewcomerAge ? user.Bytes * NewcomerWeight : user.Bytes).FirstOrDefault();
    }
}
