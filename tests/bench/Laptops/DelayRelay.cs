using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>Passes TCP connections on to a local port as a distant network would: each byte is delayed, and so is the handshake.</summary>
internal sealed class DelayRelay : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource ends = new();
    private readonly TimeSpan oneWay;
    private readonly int target;
    private readonly Task accepting;
    private int connections;
    private int roundTrips;

    internal DelayRelay(int target, TimeSpan roundTrip)
    {
        this.target = target;
        oneWay = roundTrip / 2;
        listener.Start();
        accepting = AcceptAsync();
    }

    internal int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    /// <summary>The counts since the last call. A round trip begins when a client sends after it has received.</summary>
    internal (int Connections, int RoundTrips) TakeCounts() =>
        (Interlocked.Exchange(ref connections, 0), Interlocked.Exchange(ref roundTrips, 0));

    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        ends.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> open = [];
        try
        {
            while (true)
                open.Add(RelayAsync(await listener.AcceptSocketAsync(ends.Token)));
        }
        finally
        {
            await Task.WhenAll(open).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a connection may end with a reset
        }
    }

    private async Task RelayAsync(Socket accepted)
    {
        Interlocked.Increment(ref connections);
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await Task.Delay(oneWay * 2, TimeProvider.System, ends.Token);
        await server.ConnectAsync(IPAddress.Loopback, target, ends.Token);
        var hasReceived = 1;
        await Task.WhenAll(
            CopyAsync(
                client, server, read: () => Interlocked.Add(ref roundTrips, Interlocked.Exchange(ref hasReceived, 0)), written: () => { }),
            CopyAsync(server, client, read: () => { }, written: () => Volatile.Write(ref hasReceived, 1)));
    }

    private async Task CopyAsync(Socket from, Socket to, Action read, Action written)
    {
        var underWay = Channel.CreateUnbounded<(long SentAt, byte[] Bytes)>();
        var delivering = DeliverAsync(underWay.Reader, to, written);
        var buffer = new byte[1 << 16];
        try
        {
            while (await from.ReceiveAsync(buffer, ends.Token) is > 0 and var count)
            {
                read();
                underWay.Writer.TryWrite((Stopwatch.GetTimestamp(), buffer[..count]));
            }
        }
        finally
        {
            underWay.Writer.Complete();
            await delivering;
        }
    }

    private async Task DeliverAsync(ChannelReader<(long SentAt, byte[] Bytes)> underWay, Socket to, Action written)
    {
        await foreach (var (sentAt, bytes) in underWay.ReadAllAsync(ends.Token))
        {
            if (oneWay - Stopwatch.GetElapsedTime(sentAt) is { Ticks: > 0 } left)
                await Task.Delay(left, TimeProvider.System, ends.Token);
            written();
            await to.SendAsync(bytes, ends.Token);
        }

        to.Shutdown(SocketShutdown.Send);
    }
}
