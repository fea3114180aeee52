using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Raft.Storage;

internal static partial class StorageLog
{
    [LoggerMessage(1, LogLevel.Warning, "Dropped an unfinished write at the end of the journal {Journal}: {What}. The journal ends at entry {Last}, and nothing after it was acknowledged")]
    public static partial void TornTail(this ILogger log, string journal, string what, ulong last);

    [LoggerMessage(2, LogLevel.Information, "The journal {Journal} is encrypted with key {Key} from now on")]
    public static partial void KeyRotated(this ILogger log, string journal, uint key);

    [LoggerMessage(
        3, LogLevel.Information, "Deleted the keys of the journal {Journal} before key {Key}, because nothing needs them any more")]
    public static partial void KeysForgotten(this ILogger log, string journal, uint key);

    [LoggerMessage(4, LogLevel.Warning, "The keys of the journal {Journal} before key {Key} could not be deleted yet")]
    public static partial void KeysKept(this ILogger log, Exception reason, string journal, uint key);

    [LoggerMessage(5, LogLevel.Warning,
        "The journal {Journal} cannot be reached: {Reason}. Requests wait for up to {Timeout}, and nothing is acknowledged")]
    public static partial void ServerLost(this ILogger log, string journal, string reason, TimeSpan timeout);

    [LoggerMessage(6, LogLevel.Information, "The journal {Journal} can be reached again after {Gap}")]
    public static partial void ServerBack(this ILogger log, string journal, TimeSpan gap);

    [LoggerMessage(7, LogLevel.Warning, "The write-ahead log of {Journal} could not be copied into the database, and keeps growing")]
    public static partial void CheckpointFailed(this ILogger log, Exception reason, string journal);

    [LoggerMessage(
        8, LogLevel.Error, "The disk of the journal {Journal} is full. Writes wait, and nothing is acknowledged until there is free space")]
    public static partial void DiskFull(this ILogger log, string journal);

    [LoggerMessage(9, LogLevel.Information, "The journal {Journal} has room again after {Gap}")]
    public static partial void DiskHasSpace(this ILogger log, string journal, TimeSpan gap);
}
