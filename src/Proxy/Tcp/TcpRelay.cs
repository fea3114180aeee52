using System.Net.Sockets;
using Orchestrator.Proxy.Listening;

namespace Orchestrator.Proxy.Tcp;

/// <summary>
/// Copies the bytes between a client and its task, without a timeout and without an allocation for a message. Each direction ends by
/// itself, so a client that has finished its input still gets the output. Keep-alive probes find a peer that has vanished.
/// </summary>
internal sealed class TcpRelay(ClientConnection client, ClientTls tls)
{
    private const string ClientBroke = "the client's connection has broken";

    private long receivedBytes;

    /// <summary>The bytes that the client has got.</summary>
    internal long SentBytes { get; private set; }

    /// <param name="halfCloseTimeout">See <see cref="ProxyOptions.HalfCloseTimeout"/>.</param>
    internal async Task RunAsync(Socket task, TimeSpan halfCloseTimeout, TimeProvider time)
    {
        var uploading = UploadAsync(task);
        await DownloadAsync(task);

        // A task that has closed its socket looks like one that still reads, and a client may never close its own.
        for (var before = -1L; !uploading.IsCompleted && before != Volatile.Read(ref receivedBytes);)
        {
            before = Volatile.Read(ref receivedBytes);
            await uploading.WaitAsync(halfCloseTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!uploading.IsCompleted)
            client.Abort("the client has stayed silent after the task's end");
        await uploading;
    }

    /// <summary>
    /// A read returns the small records that have arrived, or one large record. Further reads join it while they need not wait, so a
    /// burst becomes one write.
    /// </summary>
    private async Task UploadAsync(Socket task)
    {
        using var buffer = new RelayBuffer();
        var isWriting = false;
        try
        {
            while (await tls.Stream.ReadAsync(buffer.Bytes) is > 0 and var count)
            {
                for (var more = count; more > 0 && tls.HasBacklog && count < buffer.Bytes.Length; count += more)
                    more = await tls.Stream.ReadAsync(buffer.Bytes.AsMemory(count));
                (isWriting, receivedBytes) = (true, receivedBytes + count);
                for (var rest = buffer.Bytes.AsMemory(0, count); !rest.IsEmpty;)
                    rest = rest[await task.SendAsync(rest, SocketFlags.None)..];
                isWriting = false;
                buffer.Adapt(count);
                if (buffer.IsLarge)
                    _ = await tls.Stream.ReadAsync(Memory<byte>.Empty);
            }

            task.EndSending();
        }
        catch (Exception cut) when (SocketEnds.IsCut(cut))
        {
            // If it is the task that has left, the other direction may still have its last words.
            if (!isWriting)
                client.Abort(ClientBroke);
        }
    }

    private async Task DownloadAsync(Socket task)
    {
        using var buffer = new RelayBuffer();
        try
        {
            while (!tls.IsCut && await task.ReceiveAsync(buffer.Bytes.AsMemory(), SocketFlags.None) is > 0 and var count)
            {
                await tls.Stream.WriteAsync(buffer.Bytes.AsMemory(0, count));
                await tls.Stream.FlushAsync();
                SentBytes += count;
                buffer.Adapt(count);
                if (PollingThread.MustYield(GetHashCode()))
                    await Task.Yield();
                if (buffer.IsLarge && !tls.IsCut)
                    await task.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None);
            }

            if (tls.IsCut)
                client.Abort(ClientBroke);
            else
                await tls.EndSendingAsync();
        }
        catch (Exception cut) when (SocketEnds.IsCut(cut))
        {
            // Without close_notify, the client can tell this from the task's own end.
            client.Abort("the task's connection has broken");
        }
    }
}
