using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Images.BuildKit;

internal static partial class BuildKitLog
{
    [LoggerMessage(1, LogLevel.Warning, "The record of build {Build} cannot be written, so the history lacks it")]
    public static partial void HistoryNotWritten(this ILogger log, Exception error, string build);
}
