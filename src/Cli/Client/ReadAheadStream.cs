using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>Serves small reads from large ones, which <see cref="BufferedStream"/> does too, and reports each read that may wait.</summary>
/// <param name="beforeWait">Is called when the bytes that have arrived are used up.</param>
internal sealed class ReadAheadStream(Stream source, Action beforeWait) : AsyncForwardStream
{
    private readonly byte[] block = new byte[64 << 10];
    private ReadOnlyMemory<byte> left;

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (left.IsEmpty)
        {
            beforeWait();
            left = block.AsMemory(0, await source.ReadAsync(block, cancellationToken));
        }

        var count = Math.Min(buffer.Length, left.Length);
        left[..count].CopyTo(buffer);
        left = left[count..];
        return count;
    }
}
