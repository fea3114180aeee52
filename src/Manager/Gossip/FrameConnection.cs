using System.Threading.Channels;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Carries complete frames in both directions between this incarnation and another one: a call to the cluster port, made by either side.
/// </summary>
/// <param name="peer">The other incarnation; its node is the one that its certificate names.</param>
/// <param name="read">Starts to read incoming frames until the token is cancelled. Disposing the reader ends the call.</param>
internal sealed class FrameConnection(
    Incarnation peer, Func<CancellationToken, IAsyncEnumerator<ReadOnlyMemory<byte>>> read, CancellationToken stop)
    : IAsyncDisposable
{
    internal const int MaxQueued = 1024;

    private readonly Lock guard = new();
    private readonly Channel<ReadOnlyMemory<byte>> outgoing = Channel.CreateBounded<ReadOnlyMemory<byte>>(MaxQueued);
    private readonly CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private IAsyncEnumerator<ReadOnlyMemory<byte>>? incoming;
    private FrameCompression? compression;
    private bool isDisposed;

    internal Incarnation Peer { get; set; } = peer;

    /// <summary>The frames that are to be sent, until the connection is closed.</summary>
    internal ChannelReader<ReadOnlyMemory<byte>> Outgoing => outgoing.Reader;

    /// <summary>Cancelled when the connection ends.</summary>
    internal CancellationToken Ending => ending.Token;

    /// <summary>Compresses all later frames of both directions. Called after the handshake, before any other frame.</summary>
    internal void StartCompression() => compression = new();

    /// <summary>The next frame; null after the last one.</summary>
    /// <exception cref="OperationCanceledException">The connection was ended here.</exception>
    internal async Task<ReadOnlyMemory<byte>?> ReadAsync()
    {
        // Not one conditional expression: its null would be converted, as an array, to an empty frame.
        if (await (incoming ??= read(ending.Token)).MoveNextAsync())
            return compression?.Decompress(incoming.Current.Span) ?? incoming.Current;
        return null;
    }

    /// <summary>False if the queue is full, or the connection has ended.</summary>
    internal bool TryWrite(ReadOnlyMemory<byte> frame)
    {
        lock (guard)
        {
            // A frame that is compressed must be sent, because later ones refer to it.
            var hasCapacity = !isDisposed && outgoing.Reader.Count < MaxQueued;
            return hasCapacity && outgoing.Writer.TryWrite(compression?.Compress(frame.Span) ?? frame);
        }
    }

    /// <summary>Ends the connection after this time, or not at all if it is infinite.</summary>
    internal void Limit(TimeSpan timeout) => ending.CancelAfter(timeout);

    /// <summary>Frames that are written already are still sent. Then the call ends, after the given time at the latest.</summary>
    internal void Close(TimeSpan timeout)
    {
        outgoing.Writer.TryComplete();
        Limit(timeout);
    }

    /// <summary>To be called by the reader, after its last read.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (guard)
        {
            isDisposed = true;
            compression?.Dispose();
        }

        outgoing.Writer.TryComplete();
        await ending.CancelAsync();
        if (incoming is { } reader)
            await reader.DisposeAsync();
    }
}
