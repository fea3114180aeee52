using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Alerts;

internal static partial class AlertLog
{
    [LoggerMessage(1, LogLevel.Warning, "The receiver of alerts at {Host} has not taken a notification: {Reason}")]
    public static partial void NotDelivered(this ILogger log, string host, string reason);

    [LoggerMessage(2, LogLevel.Warning, "The file {Path} cannot be used, so a restart loses the end of an alert: {Reason}")]
    public static partial void AlertFileUnusable(this ILogger log, string path, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The daily check cannot say whether {Image} has moved: {Reason}")]
    public static partial void ImageNotChecked(this ILogger log, string image, string reason);
}
