using System.Buffers;
using System.IO.Compression;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Compresses each direction of a connection as one Brotli stream, which is flushed after every frame. Akka's heartbeats consist mostly of
/// the same actor paths, so each takes a few bytes. Frames must be passed in their order. Not thread-safe.
/// </summary>
internal sealed class FrameCompression : IDisposable
{
    /// <summary>The lowest quality that refers to data from before a flush.</summary>
    private const int Quality = 2;

    private const int WindowBits = 14, ChunkBytes = 1024;

    private BrotliEncoder encoder = new(Quality, WindowBits);
    private BrotliDecoder decoder;

    internal ReadOnlyMemory<byte> Compress(ReadOnlySpan<byte> frame)
    {
        var output = new ArrayBufferWriter<byte>();
        OperationStatus status;
        do
        {
            status = encoder.Compress(frame, output.GetSpan(ChunkBytes), out var consumed, out var written, isFinalBlock: false);
            output.Advance(written);
            frame = frame[consumed..];
        }
        while (status == OperationStatus.DestinationTooSmall);

        do
        {
            status = encoder.Flush(output.GetSpan(ChunkBytes), out var written);
            output.Advance(written);
        }
        while (status == OperationStatus.DestinationTooSmall);
        return output.WrittenMemory;
    }

    /// <exception cref="InvalidDataException">The bytes are damaged, or longer than any frame.</exception>
    internal ReadOnlyMemory<byte> Decompress(ReadOnlySpan<byte> compressed)
    {
        var output = new ArrayBufferWriter<byte>();
        while (true)
        {
            var status = decoder.Decompress(compressed, output.GetSpan(ChunkBytes), out var consumed, out var written);
            output.Advance(written);
            compressed = compressed[consumed..];
            if (status is OperationStatus.InvalidData or OperationStatus.Done)
                throw new InvalidDataException("a compressed frame is damaged");
            if (output.WrittenCount > WireTransport.MaxBytes)
                throw new InvalidDataException($"a compressed frame has more than {WireTransport.MaxBytes} bytes");

            // A decoder that has read all input may still hold output.
            if (compressed.IsEmpty && written == 0)
                return output.WrittenMemory;
        }
    }

    public void Dispose()
    {
        encoder.Dispose();
        decoder.Dispose();
    }
}
