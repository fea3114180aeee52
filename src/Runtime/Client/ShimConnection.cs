using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>One connection to a shim. When it is lost, every call on it fails, and it is not used again.</summary>
public sealed class ShimConnection : IShimCaller, IAsyncDisposable
{
    private const int ReplyBacklog = 256;

    private readonly ShimStream stream;
    private readonly FrameWriter writer = new();
    private readonly CancellationTokenSource closing = new();
    private readonly ConcurrentDictionary<uint, Channel<ShimMessage>> pending = new();
    private readonly Task readLoop;
    private readonly Task writing;
    private uint lastId;
    private bool disposed;
    private volatile bool isLost;

    private ShimConnection(Socket socket)
    {
        stream = new ShimStream(socket);
        writing = writer.RunAsync(stream, closing.Token);
        readLoop = ReadAsync();
    }

    /// <summary>True before any call fails because the connection is lost, and so earlier than <see cref="Closed"/> completes.</summary>
    public bool IsLost => isLost;

    /// <summary>Completes when the connection's end has been read.</summary>
    public Task Closed => readLoop;

    /// <exception cref="ShimException">No shim answers at the path.</exception>
    public static async Task<ShimConnection> ConnectAsync(string path, CancellationToken stop)
    {
        // The first failure of a socket's asynchronous call makes .NET load the names of all methods, which keeps 4 MB for good.
        if (!File.Exists(path))
            throw new ShimException($"cannot connect to the shim at {path}: the socket does not exist");
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), stop);
            return new ShimConnection(socket);
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw new ShimException($"cannot connect to the shim at {path}: {error.Message}", error);
        }
    }

    public async Task<ReadOnlyMemory<byte>> CallAsync(
        string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        ReadOnlyMemory<byte> reply = default;
        await foreach (var item in StreamAsync(service, operation, request, stop))
            reply = item;
        return reply;
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var item in ExchangeAsync(service, operation, new ShimMessage(request), stop))
        {
            item.Close();
            yield return item.Payload;
        }
    }

    public async IAsyncEnumerable<ShimMessage> ExchangeAsync(
        string service, string operation, ShimMessage request, [EnumeratorCancellation] CancellationToken stop)
    {
        var id = Interlocked.Increment(ref lastId);
        var replies = Channel.CreateBounded<ShimMessage>(new BoundedChannelOptions(ReplyBacklog)
        {
            SingleReader = true,
            SingleWriter = true,
            AllowSynchronousContinuations = request.RepliesInline,
        });
        pending[id] = replies;
        var ended = false;
        try
        {
            if (isLost)
            {
                request.Close();
                throw MarkLost();
            }
            try
            {
                await writer.SendAsync(
                    ShimFrame.EncodeCall(id, service, operation, request.Payload.Span, request.Files.Length), request, stop);
            }
            catch (ChannelClosedException)
            {
                throw MarkLost();
            }
            while (await replies.Reader.WaitToReadAsync(stop))
            {
                while (replies.Reader.TryRead(out var item))
                    yield return item;
            }
            ended = true;
        }
        finally
        {
            pending.TryRemove(id, out _);
            replies.Writer.TryComplete();
            while (replies.Reader.TryRead(out var unread))
                unread.Close();
            if (!ended && !isLost)
                await CancelAsync(id);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref disposed, true))
            return; // a lost connection is disposed when it is replaced and, if that fails, again with its owner
        await closing.CancelAsync();
        stream.ShutdownRead();
        await readLoop;
        await stream.DisposeAsync();
        try
        {
            await writing;
        }
        catch (OperationCanceledException)
        {
            // expected after the cancellation above
        }
        closing.Dispose();
    }

    /// <summary>Returns the error for the calls on this connection.</summary>
    private ShimException MarkLost()
    {
        isLost = true;
        return new("The connection to the shim was lost.") { Lost = true };
    }

    private async Task CancelAsync(uint id)
    {
        try
        {
            await writer.SendAsync(ShimFrame.Encode(FrameKind.Cancel, id, []), CancellationToken.None);
        }
        catch (ChannelClosedException)
        {
            // the call ended with the connection
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            await FrameReader.RunAsync(stream, Take);
        }
        catch (Exception error) when (error is IOException or InvalidDataException or OperationCanceledException or ObjectDisposedException)
        {
            // all pending calls fail below
        }
        finally
        {
            isLost = true;
            writer.Complete();
            foreach (var replies in pending.Values)
                replies.Writer.TryComplete(MarkLost());
        }
    }

    private void Take(FrameKind kind, uint id, ShimMessage message)
    {
        if (!pending.TryGetValue(id, out var replies))
        {
            message.Close();
            return; // cancelled
        }
        switch (kind)
        {
            case FrameKind.Item:
                Write(replies, message);
                break;
            case FrameKind.End:
                replies.Writer.TryComplete();
                break;
            case FrameKind.Failed:
                replies.Writer.TryComplete(new ShimException(Encoding.UTF8.GetString(message.Payload.Span)));
                break;
            default:
                throw new InvalidDataException($"The shim sent a frame of kind {kind}.");
        }
    }

    /// <summary>If the backlog is full, blocks the connection and its thread until the reader continues or gives up.</summary>
    private void Write(Channel<ShimMessage> replies, ShimMessage message)
    {
        try
        {
            if (!replies.Writer.TryWrite(message))
                replies.Writer.WriteAsync(message, closing.Token).AsTask().GetAwaiter().GetResult();
        }
        catch (ChannelClosedException)
        {
            message.Close(); // the reader gave up
        }
        catch
        {
            message.Close();
            throw;
        }
    }
}
