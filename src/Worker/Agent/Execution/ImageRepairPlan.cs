using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>An image whose tasks have failed on this node.</summary>
/// <param name="LastTask">Its service has the login for the image's registry.</param>
internal sealed record SuspectImage(ServiceTask LastTask)
{
    /// <summary>The failed tasks since the last check.</summary>
    public int Failures { get; init; }

    /// <summary>The repairs in a row that have failed.</summary>
    public int FailedRepairs { get; init; }

    /// <summary>The end of the pause after the last check, on the loop's clock.</summary>
    public TimeSpan NotBefore { get; init; }
}

/// <summary>Decides when a node reads the layers of an image. Most crash loops have a sound image, and must cost next to nothing.</summary>
internal static class ImageRepairPlan
{
    private const int FailuresUntilCheck = 3;

    /// <summary>The pause after a check of a sound image is this many times as long as the check.</summary>
    private const int SoundPauseFactor = 1000;

    private static readonly TimeSpan MinSoundPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxSoundPause = TimeSpan.FromDays(1);
    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(5), Max = TimeSpan.FromMinutes(2) };

    /// <summary>Whether a damaged file can have caused this end of a task.</summary>
    internal static bool MayBeOfImage(ServiceTaskStatus ended) => ended.State is TaskState.Failed or TaskState.Rejected
        && ended.Cause is nameof(ProblemTypes.TaskExited) or nameof(ProblemTypes.TaskProgramMissing) or nameof(ProblemTypes.TaskUnhealthy)
            or nameof(ProblemTypes.TaskFailed) or nameof(ProblemTypes.TaskRejected);

    /// <summary>The time of the next check; null: none is wanted.</summary>
    internal static TimeSpan? FindDueTime(SuspectImage image) =>
        image.Failures >= FailuresUntilCheck || image.FailedRepairs > 0 ? image.NotBefore : null;

    /// <summary>No pause follows: a disk that has damaged one file may damage the next.</summary>
    internal static SuspectImage AfterRepair(SuspectImage image) => new(image.LastTask);

    /// <param name="took">The duration of the check.</param>
    internal static SuspectImage AfterSoundCheck(SuspectImage image, TimeSpan now, TimeSpan took)
    {
        var pause = Math.Clamp(took.Ticks * SoundPauseFactor, MinSoundPause.Ticks, MaxSoundPause.Ticks);
        return new(image.LastTask) { NotBefore = now + TimeSpan.FromTicks(pause) };
    }

    /// <summary>The pause does not follow the attempt's duration, most of which is the wait for sources that fail.</summary>
    internal static SuspectImage AfterFailure(SuspectImage image, TimeSpan now) =>
        image with { FailedRepairs = image.FailedRepairs + 1, NotBefore = now + Retry.Delay(image.FailedRepairs + 1, 0) };
}
