using System.Buffers;
using System.IO.Compression;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Responses;

/// <summary>Compresses with a window of 256 KiB. <see cref="BrotliStream"/> has one of 4 MiB, and no setting for it.</summary>
internal sealed class BrotliWriter(Stream output, int quality) : ForwardStream
{
    private const int WindowBits = 18, ChunkBytes = 16 << 10;

    private BrotliEncoder encoder = new(quality, WindowBits);

    public override bool CanWrite => true;

    public override void Write(ReadOnlySpan<byte> buffer) => Compress(buffer, isLast: false);

    public override void Flush()
    {
        Span<byte> chunk = stackalloc byte[ChunkBytes];
        for (var status = OperationStatus.DestinationTooSmall; status == OperationStatus.DestinationTooSmall;)
        {
            status = encoder.Flush(chunk, out var written);
            output.Write(chunk[..written]);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Compress([], isLast: true);
            encoder.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Compress(ReadOnlySpan<byte> rest, bool isLast)
    {
        Span<byte> chunk = stackalloc byte[ChunkBytes];
        for (var status = OperationStatus.DestinationTooSmall; status == OperationStatus.DestinationTooSmall;)
        {
            status = encoder.Compress(rest, chunk, out var consumed, out var written, isLast);
            output.Write(chunk[..written]);
            rest = rest[consumed..];
        }
    }
}
