using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Decides when the conditions that a node reports in one session are worth a log entry. It has no clock: callers pass the time.
/// </summary>
internal sealed class ConditionThrottle(IReadOnlyList<NodeCondition> first)
{
    /// <summary>A change of numbers alone is stored when they have stayed the same for this long. Numbers that wobble never are.</summary>
    internal static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(30);

    /// <summary>A node gets <see cref="Burst"/> entries at once, and after those one in this time.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    internal const int Burst = 10;

    private IReadOnlyList<NodeCondition> reported = first;
    private TimeSpan reportedAt;
    private TimeSpan paidUntil;

    internal void Report(IReadOnlyList<NodeCondition> conditions, TimeSpan now)
    {
        if (!conditions.SequenceEqual(reported))
            (reported, reportedAt) = (conditions, now);
    }

    /// <summary>Returns the conditions to store now, and counts that as an entry; null: the stored ones stay.</summary>
    internal IReadOnlyList<NodeCondition>? Take(IReadOnlyList<NodeCondition> stored, TimeSpan now)
    {
        if (stored.Count + reported.Count == 0 || stored.SequenceEqual(reported))
            return null;

        // A delay would hold a failover up, or let one go on from a disk that works again.
        if (stored.Count(IsFailedDisk) != reported.Count(IsFailedDisk))
            return reported;
        if (paidUntil - now > Interval * (Burst - 1)
            || (now - reportedAt < SettleTime && stored.Select(WithoutNumbers).SequenceEqual(reported.Select(WithoutNumbers))))
            return null;
        paidUntil = (paidUntil > now ? paidUntil : now) + Interval;
        return reported;
    }

    private static bool IsFailedDisk(NodeCondition condition) => condition.Type == ConditionTypes.DiskFailed;

    private static NodeCondition WithoutNumbers(NodeCondition condition) =>
        condition with { Message = string.Concat(condition.Message.Where(c => !char.IsAsciiDigit(c) && c != '.')), Since = default };
}
