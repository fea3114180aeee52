using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>Reads what a client has on its standard input.</summary>
internal sealed class UploadStream : AsyncForwardStream
{
    private readonly IAsyncEnumerator<Chunk> chunks;
    private ReadOnlyMemory<byte> left;

    internal UploadStream(ClientSession session, Uri url, CancellationToken stop)
    {
        var call = new RpcCallOptions { Metadata = RpcMetadata.Empty.With("urlpath", url.AbsolutePath).With("urlhost", url.Host) };
        chunks = session.Calls.DuplexAsync(SessionMethods.ReadUpload, AsyncEnumerable.Empty<Chunk>(), call, stop).GetAsyncEnumerator(stop);
    }

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (left.IsEmpty)
        {
            if (!await chunks.MoveNextAsync())
                return 0;
            left = chunks.Current.Data.Memory;
        }
        var length = Math.Min(left.Length, buffer.Length);
        left[..length].CopyTo(buffer);
        left = left[length..];
        return length;
    }

    public override async ValueTask DisposeAsync()
    {
        await chunks.DisposeAsync();
        await base.DisposeAsync();
    }
}
