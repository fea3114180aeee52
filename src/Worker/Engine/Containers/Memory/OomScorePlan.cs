using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>
/// Decides the <c>oom_score_adj</c> of containers, consoles and builds. The kernel adds a process's share of the memory in thousandths, and
/// kills the highest sum. No score is negative, because that needs CAP_SYS_RESOURCE.
/// </summary>
internal static class OomScorePlan
{
    /// <summary>The kernel chooses among these by size, as under Compose.</summary>
    internal const int Neutral = 0;

    /// <summary>A build or a preview.</summary>
    internal const int Disposable = 1000;

    /// <summary>Measured scores end in this digit, by which a new daemon tells them from those that programs have chosen.</summary>
    private const int LastDigit = 7;

    /// <summary>The time after which a program that has started is neutral.</summary>
    internal static readonly TimeSpan ArrivalTime = TimeSpan.FromSeconds(3);

    /// <summary>The score that counts like this much memory, rounded down.</summary>
    /// <param name="capacity">The node's memory and swap.</param>
    internal static int FromShare(long bytes, long capacity)
    {
        var share = (int)(bytes * 1000 / capacity);
        return share < LastDigit ? Neutral : share - ((share - LastDigit) % 10);
    }

    /// <summary>The settings for the start of a container or a console. They are not stored.</summary>
    internal static HostConfig ForArrival(StoredContainer container, MemoryEvents memory) => WithScore(container, memory.ArrivalScore);

    /// <summary>The settings for a check or a hook, which is part of the container's own work.</summary>
    internal static HostConfig ForOwnWork(StoredContainer container) => WithScore(container, Neutral);

    /// <summary>A user's own score wins.</summary>
    internal static HostConfig WithScore(HostConfig host, int score) => host.OomScoreAdj == 0 ? host with { OomScoreAdj = score } : host;

    /// <summary>Null if the user keeps the score of its start.</summary>
    /// <param name="suspect">See <see cref="MemoryEvents.Suspect"/>.</param>
    internal static int? Choose(MemoryUser user, string? suspect, int suspectScore)
    {
        if (user.IsDisposable || user.HasOwnScore)
            return null;
        if (user.Name == suspect && !user.IsExempt)
            return suspectScore;
        return user.IsNew ? null : Neutral;
    }

    /// <summary>False if the process has chosen that score itself. Release 0.14.0 gave 500, 750 and 900.</summary>
    internal static bool IsFromNode(long score) => score % 10 == LastDigit || score is Neutral or 500 or 750 or 900;

    private static HostConfig WithScore(StoredContainer container, int score) =>
        WithScore(container.HostConfig, TaskLabels.IsPreview(container) ? Disposable : score);
}
