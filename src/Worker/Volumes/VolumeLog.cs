using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes;

internal static partial class VolumeLog
{
    [LoggerMessage(1, LogLevel.Warning,
        "Volume {Name} is not available: its record volume.json is missing or unreadable. Its data is kept in its folder _data")]
    public static partial void RecordMissing(this ILogger log, string name);

    [LoggerMessage(2, LogLevel.Error, "Volume {Name}: {Work} failed")]
    private static partial void LogVolumeWorkFailed(ILogger log, Exception failure, string name, string work);

    public static void VolumeWorkFailed(this ILogger log, Exception failure, string name, string work)
    {
        LogVolumeWorkFailed(log, failure, name, work);
        log.Failures()?.Fail(work, $"volume {name}: {work} keeps failing: {failure.Message}");
    }

    [LoggerMessage(3, LogLevel.Information, "Volume {Name} was taken over: its folder came from another host")]
    public static partial void Adopted(this ILogger log, string name);

    [LoggerMessage(4, LogLevel.Information, "Volume {Name}, the source of a move, was deleted early because its disk is short of space")]
    public static partial void SourceFreed(this ILogger log, string name);
}
