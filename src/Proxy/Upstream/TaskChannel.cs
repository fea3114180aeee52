using System.Buffers;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Proxy.Upstream;

/// <summary>
/// Carries a request to a task and its response back: a connection of HTTP/1.1, or a stream of HTTP/2. One caller sends while another
/// receives. A failure is an <see cref="IOException"/>, or one of <see cref="TaskChannel.IsFailure"/>.
/// </summary>
internal abstract class TaskChannel : IDisposable
{
    private const int MinOutputBytes = 4 << 10;

    private byte[] output = [];
    private int written;
    private volatile Action? onSilence;

    protected TaskChannel(MonotonicClock clock) => Timer = new(clock, Expire);

    internal SilenceTimer Timer { get; }

    /// <summary>Whether the response has a body. Valid after its head.</summary>
    internal bool HasBody { get; private protected set; }

    /// <summary>The response's trailers, once its body has ended; null for a response without trailers.</summary>
    internal IHeaderDictionary? Trailers { get; private protected set; }

    /// <summary>Null: no request uses the channel.</summary>
    internal Action? OnSilence { get => onSilence; set => onSilence = value; }

    internal static bool IsFailure(Exception thrown) =>
        thrown is IOException or HttpRequestException or OperationCanceledException or ObjectDisposedException;

    /// <summary>The head is sent with the next flush.</summary>
    internal abstract void Begin(TaskRequest request);

    /// <summary>Adds a part of the body to the next flush.</summary>
    internal virtual void Write(ReadOnlySequence<byte> part)
    {
        foreach (var segment in part)
            Append(segment.Span);
    }

    internal abstract ValueTask FlushAsync();

    /// <summary>Adds the end of the request to the next flush. False: the protocol has no place for the trailers.</summary>
    internal abstract bool TryAddEnd(IHeaderDictionary? trailers);

    /// <summary>Returns the next status. Unless it is informational, the response has got that status and the headers.</summary>
    /// <exception cref="InvalidResponseException">The task does not speak HTTP.</exception>
    internal abstract ValueTask<int> ReadHeadAsync(HttpResponse response);

    /// <summary>The next part of the body, which is valid until the next call. Empty at its end.</summary>
    internal abstract ValueTask<ReadOnlyMemory<byte>> ReceiveAsync();

    /// <summary>Makes the calls that are under way fail. Any thread may call it.</summary>
    internal abstract void Abort();

    /// <summary>Ends the request. No call may be under way.</summary>
    internal virtual void Release() => Dispose();

    public virtual void Dispose() => Timer.Dispose();

    private protected virtual void Expire()
    {
        if (onSilence is { } notify && Timer.HasPassed)
            notify();
    }

    /// <summary>The bytes for the next flush. The caller sends them, and then calls <see cref="ClearOutput"/>.</summary>
    private protected ReadOnlyMemory<byte> Output => output.AsMemory(0, written);

    private protected void Append(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Reserve(bytes.Length));

    private protected Span<byte> Reserve(int count)
    {
        if (written + count > output.Length)
        {
            var (larger, length) = (ArrayPool<byte>.Shared.Rent(Math.Max(written + count, MinOutputBytes)), written);
            Output.CopyTo(larger);
            ClearOutput();
            (output, written) = (larger, length);
        }

        written += count;
        return output.AsSpan(written - count, count);
    }

    private protected void ClearOutput()
    {
        if (output.Length > 0)
            ArrayPool<byte>.Shared.Return(output);
        (output, written) = ([], 0);
    }
}

/// <summary>The task's response breaks HTTP in a way that the proxy cannot repair.</summary>
internal sealed class InvalidResponseException() : IOException(Reason)
{
    internal const string Reason = "the task's response is not valid HTTP of the route's protocol";
}
