using System.IO.Pipelines;
using System.Net.Sockets;

namespace Orchestrator.Shared.Http.Hijacking;

/// <summary>Lets a call take over its connection, for the calls of the Engine API that leave HTTP behind: attach and exec.</summary>
public interface IHijackFeature
{
    /// <summary>
    /// Takes the connection from the server. Call it after the body has been read and before the response has begun. Whatever the server
    /// still writes about this call is dropped, and the connection ends with the call.
    /// </summary>
    HijackedConnection Take();

    /// <summary>Whether a call has taken the connection over.</summary>
    bool IsTaken { get; }
}

/// <summary>The bytes of a connection that no longer speaks HTTP.</summary>
/// <param name="Input">The bytes from the client. When it ends, the client may still be reading.</param>
/// <param name="Output">The bytes to the client.</param>
/// <param name="Stopping">Cancelled when the server wants to stop.</param>
/// <param name="Socket">The socket, or null with TLS, which closes the connection in its own way.</param>
public sealed record HijackedConnection(PipeReader Input, PipeWriter Output, CancellationToken Stopping, Socket? Socket = null)
{
    /// <summary>
    /// Sends the head of the response. A unix socket has it when this returns, because the pipe sends at a time of its own, and a caller
    /// may want to know when the client has read the head. The pipe is empty then: a client calls again only after it has read the previous
    /// response.
    /// </summary>
    public async Task SendHeadAsync(ReadOnlyMemory<byte> head)
    {
        try
        {
            while (Socket is { AddressFamily: AddressFamily.Unix } && !head.IsEmpty)
                head = head[await Socket.SendAsync(head, CancellationToken.None)..];
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return; // the client has disconnected, which the next read or write on the pipe reports
        }

        if (!head.IsEmpty)
            await Output.WriteAsync(head, CancellationToken.None);
    }

    /// <summary>
    /// Closes the connection after everything written has been sent. Nothing may read <see cref="Input"/> any more. The server does this
    /// when the call returns; a call that has more to do afterwards does it earlier. May be called twice.
    /// </summary>
    public async Task EndAsync()
    {
        await RefuseInputAsync();
        await Output.CompleteAsync();
    }

    /// <summary>The connection as one stream, for a protocol that reads and writes it at the same time.</summary>
    /// <param name="closed">Ends when the stream is disposed and nothing reads <see cref="Input"/> any more.</param>
    public Stream OpenStream(out Task closed)
    {
        var stream = new HijackedStream(this);
        closed = stream.Closed;
        return stream;
    }

    /// <summary>
    /// Closing a unix socket that holds unread bytes resets the connection (unix(7)), and clients report that as a failure. So this ends
    /// the receiving side first, and then reads and drops what had already arrived.
    /// </summary>
    private async Task RefuseInputAsync()
    {
        if (Socket is not { AddressFamily: AddressFamily.Unix })
            return;
        try
        {
            var refuses = false;
            while (true)
            {
                if (!Input.TryRead(out var read))
                {
                    if (!refuses)
                        Socket.Shutdown(SocketShutdown.Receive);
                    refuses = true;
                    read = await Input.ReadAsync(CancellationToken.None);
                }

                Input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                    return;
            }
        }
        catch (Exception gone) when (gone is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client has disconnected, or the daemon stops.
        }
    }
}
