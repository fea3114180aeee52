using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker;

internal static partial class WorkerLog
{
    [LoggerMessage(1, LogLevel.Warning, "Could not recover everything that the previous daemon left: {Failure}")]
    public static partial void NotRecovered(this ILogger log, string failure);

    [LoggerMessage(2, LogLevel.Information, "Removed {Bytes} bytes of the build cache to keep it within its limits")]
    public static partial void BuildCacheTrimmed(this ILogger log, long bytes);

    [LoggerMessage(3, LogLevel.Information, "Removed the image {Image} ({Reason})")]
    public static partial void ImageCleanedUp(this ILogger log, string image, string reason);
}
