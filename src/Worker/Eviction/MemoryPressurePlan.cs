using System.Globalization;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>The state of the node's condition. Its times are those of the samples.</summary>
internal sealed record MemoryPressureState
{
    /// <summary>Null while the node has no condition.</summary>
    internal string? Message { get; init; }

    /// <summary>The names of the victims and the users in the message.</summary>
    internal string Names { get; init; } = "";

    /// <summary>Those that were killed since the kills began, the earliest first.</summary>
    internal IReadOnlyList<string> Victims { get; init; } = [];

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
/// its sizes until it would name other victims or other users.
/// </summary>
internal static class MemoryPressurePlan
{
    private const int MaxNames = 4, MaxVictims = 20;

    private static readonly TimeSpan LowTime = TimeSpan.FromSeconds(30), RecoveryTime = TimeSpan.FromMinutes(1);

    /// <summary>A kill frees memory at once, but the victim's next task has to stay away, and the operator has to learn of it.</summary>
    private static readonly TimeSpan ShortageTime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MessageTime = TimeSpan.FromMinutes(5);

    /// <summary>A kill is reported within this time, also by a node that is short of memory and CPU.</summary>
    private static readonly TimeSpan PeakTime = TimeSpan.FromSeconds(45);

    /// <summary>The recent sample in which the users held the most. It describes a kill, because a later one lacks the victim.</summary>
    internal static MemorySample KeepPeak(MemorySample? peak, MemorySample now)
    {
        if (peak is null || now.At - peak.At > PeakTime)
            return now;
        var freed = peak.Users.Sum(user => user.Bytes) - now.Users.Sum(user => user.Bytes);
        return freed >= now.Reserve / 4 ? peak : now;
    }

    /// <param name="isThrashing">See <see cref="ShortagePlan.IsThrashing"/>.</param>
    /// <param name="killed">The victims since the last call.</param>
    internal static MemoryPressureState Next(
        MemoryPressureState before, MemorySample memory, bool isThrashing, IReadOnlyList<string> killed)
    {
        var (now, isRaised, hasKills) = (memory.At, before.Message is not null, killed.Count > 0);
        var isLow = memory.Available < (isRaised ? memory.Reserve * 3 / 2 : memory.Reserve);
        var lowSince = isLow ? before.LowSince ?? now : (TimeSpan?)null;
        var staysLow = isLow && (isRaised || now - lowSince >= LowTime);
        var isAcute = hasKills || isThrashing;
        if (!isAcute && !staysLow)
            return now < before.ClearsAt ? before with { LowSince = lowSince } : new() { LowSince = lowSince };
        var clearsAt = now + (isAcute ? ShortageTime : RecoveryTime);

        // The victims stay between the kills of a crash loop.
        var earlier = now - before.KilledAt < ShortageTime ? before.Victims : [];
        var victims = earlier.Union(killed, StringComparer.Ordinal).TakeLast(MaxVictims).ToList();
        var hasOtherVictims = !victims.SequenceEqual(before.Victims, StringComparer.Ordinal);

        // After a kill the largest users are no longer those of the shortage.
        var isOutdated = now - before.DescribedAt >= MessageTime && (hasKills || victims.Count == 0);
        return before with
        {
            LowSince = lowSince, ClearsAt = clearsAt > before.ClearsAt ? clearsAt : before.ClearsAt, Victims = victims,
            NeedsUsers = !isRaised || hasOtherVictims || isOutdated, KilledAt = hasKills ? now : before.KilledAt,
        };
    }

    /// <param name="users">Those of the engine, and the programs outside of it.</param>
    internal static MemoryPressureState Describe(MemoryPressureState state, MemorySample memory, IReadOnlyList<MemoryUser> users)
    {
        var all = users.GroupBy(user => user.Name, StringComparer.Ordinal)
            .Select(same => new MemoryUser(same.Key, same.Sum(user => user.Bytes))).ToList();
        all.Add(new("the kernel and files in memory", memory.Total - memory.Available - all.Sum(user => user.Bytes)));
        var named = all.Where(user => user.Bytes >= memory.Total / 50).OrderByDescending(user => user.Bytes).Take(MaxNames).ToList();
        var victims = string.Join(" and ", state.Victims);
        var names = $"{victims}; {string.Join(", ", named.Select(user => user.Name).Order(StringComparer.Ordinal))}";
        var next = state with { DescribedAt = memory.At, NeedsUsers = false };
        if (state.Message is not null && names == state.Names)
            return next;
        var sizes = string.Join(", ", named.Select(user => $"{user.Name} ({Size(user.Bytes)})"));
        var fault = victims.Length == 0 ? "the node is nearly out of memory" : $"the node ran out of memory, and {victims} had to give way";
        return next with
        {
            Names = names,
            Message = fault + (named.Count == 0 ? "" : $". The largest users of its {Size(memory.Total)} were {sizes}")
                + ": move or stop one, limit a program that grows, or add memory",
        };
    }

    private static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes >> 20} MiB");
}
