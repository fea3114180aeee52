using System.Buffers;

namespace Orchestrator.Shared.Streams;

/// <summary>
/// Lets blocking code read a long body that arrives in small pieces. The reader wakes once for each batch, and not for each piece. So it
/// does not suit a sender that waits for a response before its end.
/// </summary>
/// <param name="source">It is read asynchronously, and stays open.</param>
public sealed class BatchedReadStream(Stream source) : ForwardStream
{
    internal const int BatchBytes = 512 << 10;

    private readonly IMemoryOwner<byte> batch = MemoryPool<byte>.Shared.Rent(BatchBytes);
    private ReadOnlyMemory<byte> unread;

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        if (unread.IsEmpty)
            unread = ReadBatchAsync().GetAwaiter().GetResult();
        var count = Math.Min(buffer.Length, unread.Length);
        unread.Span[..count].CopyTo(buffer);
        unread = unread[count..];
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        unread = default;
        batch.Dispose();
        base.Dispose(disposing);
    }

    private async Task<ReadOnlyMemory<byte>> ReadBatchAsync() =>
        batch.Memory[..await source.ReadAtLeastAsync(batch.Memory, BatchBytes, throwOnEndOfStream: false)];
}
