using System.Net;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>A request body with a blob's bytes, beginning at a position in the blob.</summary>
internal sealed class BlobContent(BlobStore blobs, Blob blob, long from, Action<long> onProgress) : HttpContent
{
    /// <summary>Called whenever the connection has taken a chunk; true after the last one.</summary>
    internal Action<bool>? OnChunk { get; set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        await using var file = blobs.Open(blob.Digest);
        file.Position = from;
        var buffer = new byte[256 * 1024];
        for (var sent = from; await file.ReadAsync(buffer, cancellationToken) is > 0 and var read;)
        {
            await stream.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            onProgress(sent += read);
            OnChunk?.Invoke(sent == blob.Size);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = blob.Size - from;
        return true;
    }
}
