using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// A request's body on its way to a task. It is streamed, and a short one is also kept, so that it can be sent again. The route's limit is
/// enforced here, because the forwarder lifts Kestrel's for every request that calls itself gRPC.
/// </summary>
internal sealed class RequestBody(Stream client, long maxBytes) : AsyncForwardStream
{
    internal const int MaxReplayBytes = 64 << 10;
    internal const string TooLarge = "the request's body is larger than the route allows";

    private ArrayBufferWriter<byte>? kept = new();
    private long received;
    private long position;

    public override bool CanRead => true;

    /// <summary>Goes back to the first byte. False: the body was too long to be kept.</summary>
    internal bool TryRewind()
    {
        if (kept is null)
            return false;
        position = 0;
        return true;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (position < received)
        {
            var replayed = (int)Math.Min(buffer.Length, received - position);
            kept!.WrittenMemory.Slice((int)position, replayed).CopyTo(buffer);
            position += replayed;
            return replayed;
        }

        var count = await client.ReadAsync(buffer, cancellationToken);
        position = received += count;
        if (received > MaxReplayBytes)
            kept = null;
        if (count > 0)
            kept?.Write(buffer.Span[..count]);
        return received <= maxBytes ? count : throw new BadHttpRequestException(TooLarge, StatusCodes.Status413PayloadTooLarge);
    }
}
