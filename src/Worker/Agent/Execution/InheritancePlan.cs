using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// Decides whether a task gets the container's files of its slot's last task. No exit says whether the files were its cause, so the files
/// go when a start with them has failed.
/// </summary>
internal static class InheritancePlan
{
    /// <summary>As for Docker's restart policies, a program that has run this long has started.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(10);

    /// <summary>Whether the container has its replica's files. One that was only prepared has not.</summary>
    internal static bool HasFiles(StoredState state) => state.StartedAt is not null || state.Inherited is not null;

    /// <summary>The reason why the files do not fit the new container; null if they do. They may describe the volumes' content.</summary>
    internal static string? FindMismatch(StoredContainer former, StoredContainer next)
    {
        if (former.ImageId != next.ImageId)
            return "its image has changed";
        if (!HaveSameOwners(former, next))
            return "its user namespace has changed";
        var hasSameVolumes = former.Volumes.Select(v => v.Name).SequenceEqual(next.Volumes.Select(v => v.Name), StringComparer.Ordinal);
        return hasSameVolumes ? null : "it has new volumes";
    }

    /// <summary>The reason why the files may keep the program from working; null if nothing shows that.</summary>
    internal static string? FindFault(StoredState ended, FormerTask former, FailureStreak? failures)
    {
        if (ended is { Health.Status: HealthStatus.Unhealthy, StoppedByClient: false })
            return "the last task was unhealthy";
        if (ended is { Inherited: null } or { ExitUnknown: true } or { Inherited.WasCompleted: true, ExitCode: 0, StoppedByUser: false })
            return null;
        if (former.FailedToStart || HasEndedAtOnce(ended))
            return "the last task could not start with the kept files";
        var keepsFailing = failures is { Count: >= ComposeRules.FailuresUntilCleanStart } && !ended.StoppedByUser;
        return keepsFailing ? "its tasks kept failing with the kept files" : null;
    }

    /// <summary>
    /// Apache exits with 0 if it finds its old pid file, which must not pass for the end of its work. Null: the exit code counts.
    /// </summary>
    internal static string? FindFalseCompletion(StoredState ended) =>
        ended is { ExitCode: 0, Inherited.WasKilled: true } && HasEndedAtOnce(ended)
            ? "it ended at once with the files of a task that was killed"
            : null;

    private static bool HasEndedAtOnce(StoredState ended) =>
        ended is { StoppedByUser: false, Health: not { Status: HealthStatus.Healthy } } && ended.FinishedAt - ended.StartedAt < StartTime;

    private static bool HaveSameOwners(StoredContainer former, StoredContainer next) =>
        new OwnerMapper(former.Remap).ToHost(0, 0) == new OwnerMapper(next.Remap).ToHost(0, 0);
}
