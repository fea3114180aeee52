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

    /// <summary>
    /// The score of a program whose growth explains a shortage. Every program has it at first, because one that allocates everything at
    /// its start is faster than any sample.
    /// </summary>
    internal const int Suspect = 750;

    /// <summary>A build or a preview.</summary>
    internal const int Disposable = 1000;

    /// <summary>The time after which a program that has started is neutral.</summary>
    internal static readonly TimeSpan ArrivalTime = TimeSpan.FromSeconds(3);

    /// <summary>The settings for the start of a container or a console. They are not stored.</summary>
    internal static HostConfig ForArrival(StoredContainer container) => WithScore(container, Suspect);

    /// <summary>The settings for a check or a hook, which is part of the container's own work.</summary>
    internal static HostConfig ForOwnWork(StoredContainer container) => WithScore(container, Neutral);

    /// <summary>A user's own score wins.</summary>
    internal static HostConfig WithScore(HostConfig host, int score) => host.OomScoreAdj == 0 ? host with { OomScoreAdj = score } : host;

    /// <summary>Null if the user keeps the score of its start.</summary>
    /// <param name="suspect">See <see cref="MemoryEvents.Suspect"/>.</param>
    internal static int? Choose(MemoryUser user, string? suspect)
    {
        if (user.IsDisposable || user.HasOwnScore)
            return null;
        var isSuspect = user.Name == suspect && !user.IsExempt;
        return isSuspect || user.IsNew ? Suspect : Neutral;
    }

    /// <summary>False if the process has chosen that score itself. Release 0.14.0 gave 500 and 900 too.</summary>
    internal static bool IsFromNode(long score) => score is Neutral or Suspect or 500 or 900;

    private static HostConfig WithScore(StoredContainer container, int score) =>
        WithScore(container.HostConfig, TaskLabels.IsPreview(container) ? Disposable : score);
}
