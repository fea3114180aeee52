using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>A request's body on its way to a task. It is streamed, and a short one is also kept, so that it can be sent again.</summary>
/// <remarks>Each method that reads throws a <see cref="BadHttpRequestException"/> for a body that is too large or invalid.</remarks>
internal sealed class RequestBody(PipeReader client, long maxBytes)
{
    internal const int MaxReplayBytes = 64 << 10;
    internal const string TooLarge = "the request's body is larger than the route allows";

    private ArrayBufferWriter<byte>? kept = new();
    private long received;

    /// <summary>The client has sent all of it.</summary>
    internal bool IsComplete { get; private set; }

    /// <summary>False: the body was too long to be kept.</summary>
    internal bool CanReplay => kept is not null;

    /// <summary>Writes what earlier attempts have read, or else what has arrived. It never takes more than can be kept.</summary>
    internal void CopyStart(TaskChannel channel)
    {
        if (received > 0)
            channel.Write(new(kept!.WrittenMemory));
        else if (!IsComplete && client.TryRead(out var read))
            Copy(read, channel);
    }

    /// <summary>Waits for the next part. After <see cref="CancelRead"/> there may be none.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    internal async ValueTask CopyNextAsync(TaskChannel channel) => Copy(await client.ReadAsync(CancellationToken.None), channel);

    internal void CancelRead() => client.CancelPendingRead();

    private void Copy(ReadResult read, TaskChannel channel)
    {
        var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, MaxReplayBytes));
        IsComplete = read.IsCompleted && part.Length == read.Buffer.Length;
        received += part.Length;
        if (received > Math.Min(MaxReplayBytes, maxBytes))
            kept = null;
        if (received <= maxBytes)
            channel.Write(part);
        foreach (var segment in part)
            kept?.Write(segment.Span);
        client.AdvanceTo(part.End);
        if (received > maxBytes)
            throw new BadHttpRequestException(TooLarge, StatusCodes.Status413PayloadTooLarge);
    }
}
