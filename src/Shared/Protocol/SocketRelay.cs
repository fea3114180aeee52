using System.Net.Sockets;

namespace Orchestrator.Shared.Protocol;

/// <summary>Joins a TCP connection and a <see cref="RelayChannel"/>. Both ends of a forwarded connection use it.</summary>
public sealed class SocketRelay(Socket socket, RelayChannel channel)
{
    private volatile bool isReset;

    /// <summary>The other end's last frame, if it came before the end of its data.</summary>
    public RelayFrame? Exit { get; private set; }

    /// <summary>
    /// Returns true when both directions have ended in order. Otherwise closing the socket resets it, so that its peer does not take a part
    /// of the data for all of it.
    /// </summary>
    public async Task<bool> RunAsync(CancellationToken stop)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: false);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var sending = SendAsync(stream, over);
        var hasReceivedAll = await ReceiveAsync(stream, over.Token);
        if (!hasReceivedAll && !isReset)
            await over.CancelAsync();
        if (await sending && hasReceivedAll)
            return true;
        socket.LingerState = new(enable: !hasReceivedAll, seconds: 0);
        return false;
    }

    private async Task<bool> SendAsync(NetworkStream stream, CancellationTokenSource over)
    {
        try
        {
            await channel.SendAllAsync(stream, RelayFrameKind.Data, over.Token);
            await channel.SendAsync(RelayFrameKind.End);
            return true;
        }
        catch (IOException)
        {
            await over.CancelAsync(); // the socket was reset, so nothing can be written to it either
            return false;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<bool> ReceiveAsync(NetworkStream stream, CancellationToken stop)
    {
        try
        {
            RelayFrame? frame;
            while ((frame = await channel.ReadAsync(stop)) is { Kind: RelayFrameKind.Data })
                await stream.WriteAsync(frame.Payload, stop);
            if (frame?.Kind != RelayFrameKind.End)
            {
                Exit = frame;
                return false;
            }

            socket.Shutdown(SocketShutdown.Send);
            return true;
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            isReset = true; // the peer may have responded before it closed, and that response is still sent on
            return false;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
