using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>The body of a response, as it arrives. Reads block the caller's thread.</summary>
internal sealed class ResponseBodyStream(HttpResponseReader reader, HttpResponseHead head) : ForwardStream
{
    /// <summary>The remaining bytes of the body or, with chunked encoding, of the current chunk.</summary>
    private long left = head.Chunked ? 0 : head.Length ?? long.MaxValue;

    private bool hasBegun;
    private bool hasEnded;

    public override bool CanRead => true;

    /// <exception cref="IOException">The connection ended inside the body, or the chunks are not valid HTTP.</exception>
    public override int Read(Span<byte> buffer)
    {
        if (hasEnded || buffer.IsEmpty)
            return 0;
        if (left == 0 && head.Chunked)
            (left, hasBegun) = (reader.NextChunk(isFirst: !hasBegun), true);
        var count = left == 0 ? 0 : reader.Take(buffer[..(int)Math.Min(buffer.Length, left)]);
        if (count == 0 && left > 0 && (head.Chunked || head.Length is not null))
            throw new IOException("the daemon closed the connection before its answer ended");
        hasEnded = count == 0;
        left -= count;
        return count;
    }
}
