using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Volumes.Csi;

internal static partial class ControllerLog
{
    [LoggerMessage(1, LogLevel.Information, "{Method} of cluster volume {Volume} has succeeded")]
    internal static partial void ControllerCalled(this ILogger log, ControllerMethod method, string volume);

    [LoggerMessage(2, LogLevel.Warning, "{Method} of cluster volume {Volume} has failed, and is tried again: {Reason}")]
    internal static partial void ControllerFailed(this ILogger log, ControllerMethod method, string volume, string reason);
}
