using System.Globalization;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>The state of the node's condition. Its times are those of the samples.</summary>
internal sealed record MemoryPressureState
{
    /// <summary>Null while the node has no condition.</summary>
    internal string? Message { get; init; }

    /// <summary>The names of the users in the message.</summary>
    internal string Names { get; init; } = "";

    /// <summary>The one that the message says was killed.</summary>
    internal string? Victim { get; init; }

    internal TimeSpan DescribedAt { get; init; }

    internal TimeSpan KilledAt { get; init; }

    internal TimeSpan ClearsAt { get; init; }

    /// <summary>Null while the node has its reserve.</summary>
    internal TimeSpan? LowSince { get; init; }

    /// <summary>The caller has to list the users, and pass them to <see cref="MemoryPressurePlan.Describe"/>.</summary>
    internal bool NeedsUsers { get; init; }
}

/// <summary>
/// Decides whether the node has the condition <c>MemoryPressure</c>. Each new message is an entry of the managers' log, so a message keeps
/// its sizes until it would name another victim or other users.
/// </summary>
internal static class MemoryPressurePlan
{
    private const int MaxNames = 4;

    private static readonly TimeSpan LowTime = TimeSpan.FromSeconds(30), RecoveryTime = TimeSpan.FromMinutes(1);

    /// <summary>A kill frees memory at once, but the victim's next task has to stay away, and the operator has to learn of it.</summary>
    private static readonly TimeSpan ShortageTime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MessageTime = TimeSpan.FromMinutes(5);

    /// <param name="victim">The one that was killed since the last call; null if none was.</param>
    internal static MemoryPressureState Next(MemoryPressureState before, MemoryTrend trend, string? victim)
    {
        var (memory, now, isRaised) = (trend.Last, trend.Last.At, before.Message is not null);
        var isLow = memory.Available < (isRaised ? memory.Reserve * 3 / 2 : memory.Reserve);
        var lowSince = isLow ? before.LowSince ?? now : (TimeSpan?)null;
        var isShort = victim is not null || trend.IsShort;
        if (!isShort && !(isLow && (isRaised || now - lowSince >= LowTime)))
            return now < before.ClearsAt ? before with { LowSince = lowSince } : new() { LowSince = lowSince };
        var clearsAt = now + (isShort ? ShortageTime : RecoveryTime);
        var isNewVictim = victim is not null && victim != before.Victim;

        // The message about a kill stays between the kills of a crash loop.
        var isOutdated = now - before.DescribedAt >= MessageTime && (victim is not null || now - before.KilledAt >= ShortageTime);
        return before with
        {
            LowSince = lowSince, ClearsAt = clearsAt > before.ClearsAt ? clearsAt : before.ClearsAt,
            NeedsUsers = !isRaised || isNewVictim || isOutdated, KilledAt = victim is null ? before.KilledAt : now,
        };
    }

    /// <param name="users">Those of the engine, and the programs outside of it.</param>
    internal static MemoryPressureState Describe(
        MemoryPressureState state, MemorySample memory, IReadOnlyList<MemoryUser> users, string? victim)
    {
        var all = users.Where(user => user.ConsolePid == 0).GroupBy(user => user.Name, StringComparer.Ordinal)
            .Select(same => same.First() with { Bytes = same.Sum(user => user.Bytes) }).ToList();
        all.Add(new("the kernel and files in memory", MemoryRank.Data, memory.Total - memory.Available - all.Sum(user => user.Bytes)));
        var named = all.Where(user => user.Bytes >= memory.Total / 50).OrderByDescending(user => user.Bytes).Take(MaxNames).ToList();
        var names = string.Join(", ", named.Select(user => user.Name).Order(StringComparer.Ordinal));
        var next = state with { DescribedAt = memory.At, NeedsUsers = false };
        if (state.Message is not null && names == state.Names && victim == state.Victim)
            return next;
        var sizes = string.Join(", ", named.Select(user => $"{user.Name} ({Size(user.Bytes)})"));
        return next with
        {
            Names = names, Victim = victim,
            Message = (victim is null ? "the node is nearly out of memory" : $"the node ran out of memory, and {victim} had to give way")
                + (named.Count == 0 ? "" : $". The largest users of its {Size(memory.Total)} were {sizes}")
                + ": move or stop one, limit a program that grows, or add memory",
        };
    }

    private static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes >> 20} MiB");
}
