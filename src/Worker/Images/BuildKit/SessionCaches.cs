using System.Runtime.CompilerServices;
using Google.Protobuf;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The folders with caches that a client offers on its session, each as a content store of containerd.</summary>
/// <param name="written">Receives the descriptor of a new cache's manifest as JSON, which the client needs for the folder's index.</param>
internal sealed class SessionCaches(ClientSession session, Action<string> written) : ICacheFolders
{
    private const int Write = 1, Commit = 2;
    private const int ChunkSize = 64 * 1024;

    public async Task ReadAsync(string folder, string digest, BlobWriter to, CancellationToken stop)
    {
        try
        {
            var parts = session.Calls.ServerStreamAsync(SessionMethods.ReadBlob, new() { Digest = digest }, In(folder), stop);
            await foreach (var part in parts)
                to.Write(part.Data.Span);
        }
        catch (RpcException e)
        {
            throw ImageException.Bad($"the client cannot read {digest}: {e.Detail}", e);
        }
    }

    public async Task WriteAsync(string folder, StoredImage cache, ImageStorage content, CancellationToken stop)
    {
        try
        {
            foreach (var digest in cache.Blobs)
            {
                if (!await HasAsync(folder, digest, stop))
                    await SendAsync(folder, digest, content.Blobs, stop);
            }
        }
        catch (RpcException e)
        {
            throw ImageException.Invalid($"the client cannot write the cache to {folder}: {e.Detail}", e);
        }

        written(OciContentJson.Descriptor.WriteText(cache.Manifest));
    }

    private async Task<bool> HasAsync(string folder, string digest, CancellationToken stop)
    {
        try
        {
            await session.Calls.CallAsync(SessionMethods.FindBlob, new() { Digest = digest }, In(folder), stop);
            return true;
        }
        catch (RpcException e) when (e.Status == RpcStatus.NotFound)
        {
            return false;
        }
    }

    private async Task SendAsync(string folder, string digest, BlobStore blobs, CancellationToken stop)
    {
        try
        {
            await foreach (var _ in session.Calls.DuplexAsync(SessionMethods.WriteBlob, PartsAsync(blobs, digest, stop), In(folder), stop))
            {
                // The client confirms each part.
            }
        }
        catch (RpcException)
        {
            // The client ends the call as soon as it has the blob, also from another build. A later frame then resets the stream.
            if (!await HasAsync(folder, digest, stop))
                throw;
        }
    }

    private static async IAsyncEnumerable<BlobWrite> PartsAsync(
        BlobStore blobs, string digest, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var file = blobs.Open(digest);
        // Two builds may write the same blob at the same time.
        var (upload, total, at) = (Guid.NewGuid().ToString("N"), file.Length, 0L);
        for (var buffer = new byte[ChunkSize]; await file.ReadAsync(buffer, stop) is > 0 and var read; at += read)
            yield return Part(Write, ByteString.CopyFrom(buffer, 0, read));
        yield return Part(Commit, ByteString.Empty);

        BlobWrite Part(int action, ByteString data) =>
            new() { Action = action, Ref = upload, Total = total, Expected = digest, Offset = at, Data = data };
    }

    private static RpcCallOptions In(string folder) => folder.AsSpan().ContainsAnyExceptInRange(' ', '~')
        ? throw ImageException.Invalid($"the path {folder} has characters beyond ASCII, which BuildKit's protocol cannot carry for a cache")
        : new() { Metadata = RpcMetadata.Empty.With("buildkit-attachable-store-id", $"local:{folder}") };
}
