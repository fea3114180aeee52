using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Images.ClusterRegistry;

internal static partial class ClusterRegistryLog
{
    [LoggerMessage(1, LogLevel.Warning, "Registry: node {Node} does not take a copy, and another one gets it: {Reason}")]
    public static partial void CopyFailed(this ILogger log, string node, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Registry: this node should keep {Digest} and could not copy it, and will try again: {Reason}")]
    public static partial void FetchFailed(this ILogger log, string digest, string reason);

    [LoggerMessage(3, LogLevel.Information, "Registry: deleted {Count} pieces of content ({Bytes} bytes) that this node need not keep")]
    public static partial void Released(this ILogger log, int count, long bytes);

    [LoggerMessage(4, LogLevel.Information, "{Client} at {Address}: pushed {Image} as {Digest} to the registry")]
    public static partial void Pushed(this ILogger log, string client, string address, string image, string digest);

    [LoggerMessage(5, LogLevel.Error, "Registry: {Method} {Path} failed")]
    public static partial void CallFailed(this ILogger log, Exception failure, string method, string path);

    [LoggerMessage(6, LogLevel.Information, "{Client} at {Address}: removed {Image} from the registry")]
    public static partial void Removed(this ILogger log, string client, string address, string image);

    [LoggerMessage(7, LogLevel.Information, "Registry: {Repository} has {Digest} now, from the mirrored registry")]
    public static partial void Mirrored(this ILogger log, string repository, string digest);

    [LoggerMessage(8, LogLevel.Warning,
        "Registry: {Digest} could not be fetched for {Repository}, and is fetched when it is asked for again: {Reason}")]
    public static partial void MirrorFailed(this ILogger log, string repository, string digest, string reason);

    [LoggerMessage(9, LogLevel.Warning,
        "Registry: {Image} is served as it was last fetched, because the mirrored registry does not say what it is now: {Reason}")]
    public static partial void MirrorUnavailable(this ILogger log, string image, string reason);

    [LoggerMessage(10, LogLevel.Warning, "{Client} at {Address}: {Method} {Path} at the registry: refused")]
    public static partial void Refused(this ILogger log, string client, string address, string method, string path);
}
