using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>
/// The stream that a machine writes its snapshot to; it gathers chunks, so that neither the loop nor the journal holds the whole snapshot.
/// </summary>
internal sealed class SnapshotWriteStream(ISnapshotWriter writer, int chunkBytes) : AsyncForwardStream
{
    private readonly byte[] chunk = new byte[chunkBytes];
    private int filled;

    public override bool CanWrite => true;

    public override long Length => writer.Length + filled;

    public override long Position
    {
        get => Length;
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, chunk.Length - filled);
            buffer[..count].CopyTo(chunk.AsMemory(filled));
            buffer = buffer[count..];
            filled += count;
            if (filled < chunk.Length)
                continue;
            await FlushAsync(cancellationToken);
            await Task.Yield(); // a large snapshot takes many seconds, and the pool may have no other thread for Raft's loop
        }
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (filled > 0)
            await writer.AppendAsync(chunk.AsMemory(0, filled));
        filled = 0;
    }
}
