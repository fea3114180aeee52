using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.State;

internal static partial class StateLog
{
    [LoggerMessage(
        1, LogLevel.Error, "Log entry {Index} ({Kind}) could not be applied and changed nothing, here and on every other manager")]
    public static partial void EntryFaulted(this ILogger log, Exception fault, ulong index, string kind);

    [LoggerMessage(2, LogLevel.Warning, "The changes for {Loop} were not stored, and are planned again: {Reason}")]
    public static partial void ChangesNotStored(this ILogger log, string loop, string reason);
}
