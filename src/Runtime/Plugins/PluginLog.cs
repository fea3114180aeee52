using Microsoft.Extensions.Logging;

namespace Orchestrator.Runtime.Plugins;

internal static partial class PluginLog
{
    [LoggerMessage(1, LogLevel.Information, "Plugin {Name} is in use: {Implements}")]
    public static partial void PluginActivated(this ILogger log, string name, string implements);

    [LoggerMessage(2, LogLevel.Warning, "Plugin {Name} is not available: {Reason}")]
    public static partial void PluginNotAvailable(this ILogger log, string name, string reason);
}
