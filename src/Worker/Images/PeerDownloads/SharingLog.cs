using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Images.PeerDownloads;

internal static partial class SharingLog
{
    [LoggerMessage(1, LogLevel.Warning, "Node {Address} sent piece {Chunk} of layer {Digest} with a wrong checksum, and is not asked for this layer again: check its disk and memory")]
    public static partial void ChunkDamaged(this ILogger log, string address, int chunk, string digest);

    [LoggerMessage(2, LogLevel.Warning,
        "Layer {Digest} came damaged from the nodes of the cluster, and is downloaded again from one manager: {Reason}")]
    public static partial void LayerDamaged(this ILogger log, string digest, string reason);
}
