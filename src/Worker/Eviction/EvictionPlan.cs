using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Chooses the one user that gives way while others wait for memory: a build, then a preview, and then the suspect.</summary>
internal static class EvictionPlan
{
    /// <summary>Null leaves the decision to the kernel.</summary>
    /// <param name="suspect">See <see cref="SuspectPlan"/>.</param>
    internal static MemoryUser? Choose(MemoryStalls stalls, string? suspect) => stalls.Last.Users
        .Where(user => user.IsDisposable || user.Name == suspect)
        .Where(user => !user.IsExempt && user.Bytes >= stalls.Last.Reserve / 8)
        .OrderByDescending(user => user.Name == MemoryUser.BuildName)
        .ThenByDescending(user => user.IsDisposable)
        .ThenByDescending(user => user.Bytes)
        .FirstOrDefault(user => ShortagePlan.IsThrashing(stalls, except: user.Name));
}
