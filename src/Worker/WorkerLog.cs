using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker;

internal static partial class WorkerLog
{
    [LoggerMessage(1, LogLevel.Warning, "Could not recover everything that the previous daemon left: {Failure}")]
    private static partial void LogNotRecovered(ILogger log, string failure);

    public static void NotRecovered(this ILogger log, string failure)
    {
        LogNotRecovered(log, failure);
        log.Failures()?.FailRecovery(failure, $"could not recover everything that the previous daemon left: {failure}");
    }

    [LoggerMessage(10, LogLevel.Warning, "Evicted {Victim}, which held {HeldMiB} MiB: the node had only {AvailableMiB} MiB of memory left")]
    public static partial void Evicted(this ILogger log, string victim, long heldMiB, long availableMiB);

    [LoggerMessage(11, LogLevel.Information, "Programs outside the cluster that are killed for memory will not be named: {Failure}")]
    public static partial void KernelLogUnreadable(this ILogger log, string failure);

    [LoggerMessage(2, LogLevel.Information, "Removed {Bytes} bytes of the build cache to keep it within its limits")]
    public static partial void BuildCacheTrimmed(this ILogger log, long bytes);

    [LoggerMessage(22, LogLevel.Information, "Removed {Bytes} bytes of the build cache, because the last preview's image has gone")]
    public static partial void PreviewCacheCleared(this ILogger log, long bytes);

    [LoggerMessage(3, LogLevel.Information, "Removed the image {Image} ({Reason})")]
    public static partial void ImageCleanedUp(this ILogger log, string image, string reason);

    [LoggerMessage(20, LogLevel.Information, "Deleted {Subject} ({Reason})")]
    public static partial void SpaceFreed(this ILogger log, string subject, string reason);

    [LoggerMessage(21, LogLevel.Warning, "Paused container {Container}, which writes to a disk that is below its floor")]
    public static partial void WriterPaused(this ILogger log, string container);

    [LoggerMessage(23, LogLevel.Information, "Resumed container {Container}, which has room on the disk, or has stopped writing")]
    public static partial void WriterResumed(this ILogger log, string container);

    [LoggerMessage(30, LogLevel.Warning, "Paused container {Container} of service {Service}, which writes beyond a disk quota")]
    public static partial void PausedForQuota(this ILogger log, string container, string service);

    [LoggerMessage(31, LogLevel.Information, "Container {Container} is no longer paused for a disk quota")]
    public static partial void ResumedForQuota(this ILogger log, string container);

    [LoggerMessage(32, LogLevel.Warning, "Paused container {Container}, because the shared folder {Folder} has grown beyond a limit")]
    public static partial void PausedForFolder(this ILogger log, string container, string folder);

    [LoggerMessage(33, LogLevel.Information, "Container {Container} is no longer paused for a shared folder")]
    public static partial void ResumedForFolder(this ILogger log, string container);
}
