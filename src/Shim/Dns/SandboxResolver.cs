using System.Buffers.Binary;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Dns;

/// <summary>The sockets of a container's resolver, in the container's network namespace. Both are bound to the port.</summary>
internal sealed record ResolverSockets(int Port, Socket Datagrams, Socket Streams);

/// <summary>
/// One container's resolver: a UDP and a TCP socket in the container's network namespace. It knows the names of the container's networks
/// and asks other resolvers for the rest.
/// </summary>
internal sealed class SandboxResolver : IAsyncDisposable
{
    private const int MaxQuerySize = 4096;
    private const int MaxResponseSize = 65535;
    private const int MaxInFlight = 256;
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromSeconds(10);

    private readonly Socket datagrams;
    private readonly Socket streams;
    private readonly Func<NameIndex> names;
    private readonly DnsForwarder forwarder;
    private readonly TimeProvider time;
    private readonly ILogger log;
    private readonly CancellationTokenSource stop = new();
    private readonly LoopWork background;
    private readonly Task running;
    private volatile DnsListen listen;
    private uint next4;
    private uint next6;

    internal SandboxResolver(
        DnsListen listen, ResolverSockets sockets, Func<NameIndex> names, DnsForwarder forwarder, LoopServices services)
    {
        (this.listen, this.names, this.forwarder) = (listen, names, forwarder);
        (Port, datagrams, streams) = (sockets.Port, sockets.Datagrams, sockets.Streams);
        (time, log) = (services.Time, services.Log);
        background = Work();
        running = Task.WhenAll(ServeDatagramsAsync(), AcceptStreamsAsync());
    }

    internal DnsListen Listen => listen;

    internal int Port { get; }

    /// <summary>Changes the container's networks and resolvers. The sockets stay open, so no query is lost.</summary>
    internal void Change(DnsListen changed) => listen = changed;

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        datagrams.Dispose();
        streams.Dispose();
        await running;
        stop.Dispose();
    }

    /// <summary>Answers from the table of names; null when another resolver has to be asked.</summary>
    internal int? ResolveLocally(ReadOnlySpan<byte> request, in DnsQuery query, int limit, Span<byte> response)
    {
        if (query.Class != DnsCodec.ClassInternet)
            return null;
        var index = names();
        if (index.Resolve(Listen.Networks, query.Name) is var (addresses, isOrdered))
        {
            // A name without a record of the type gets an empty response: NXDOMAIN would deny its other records too.
            var type = query.Type;
            var asked = addresses.RemoveAll(address => type != DnsCodec.TypeAny && type != DnsCodec.Record(address).Type);

            // Clients ask for both families in turn, which would skip every second address with one counter.
            var next = type == DnsCodec.TypeAaaa ? Interlocked.Increment(ref next6) : Interlocked.Increment(ref next4);
            return DnsCodec.WriteAddresses(request, query, NameIndex.Rotate(asked, isOrdered ? 0 : next), limit, response);
        }

        return query.Type == DnsCodec.TypePtr && index.FindReverse(Listen.Networks, query.Name) is { } name
            ? DnsCodec.WritePointer(request, query, name, response)
            : null;
    }

    private async Task ServeDatagramsAsync()
    {
        var work = Work();
        var buffer = new byte[MaxQuerySize];
        var response = new byte[MaxQuerySize];
        var address = new System.Net.SocketAddress(AddressFamily.InterNetwork);
        var underWay = new List<Task>();
        await work.ForeverAsync("answering a datagram", async () =>
        {
            var count = await datagrams.ReceiveFromAsync(buffer, SocketFlags.None, address, stop.Token);
            if (Respond(buffer.AsSpan(0, count), response) is { } length)
            {
                if (length > 0)
                    await datagrams.SendToAsync(response.AsMemory(0, length), SocketFlags.None, address, stop.Token);
                return;
            }

            underWay.RemoveAll(task => task.IsCompleted);
            if (underWay.Count >= MaxInFlight)
                return;
            var (request, sender) = (buffer.AsSpan(0, count).ToArray(), Copy(address));
            underWay.Add(RunInBackgroundAsync("passing on a datagram", () => ForwardDatagramAsync(request, sender)));
        }, stop.Token);
        await Task.WhenAll(underWay);
    }

    /// <summary>
    /// Each socket's loop has a <see cref="LoopWork"/> of its own, and so do the forwarded queries: a failure pauses only its own loop.
    /// </summary>
    private LoopWork Work() => new($"names of sandbox {Listen.SandboxId}", time, log);

    private async Task RunInBackgroundAsync(string operation, Func<Task> response)
    {
        try
        {
            await background.TryAsync(operation, response, stop.Token);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The container has ended.
        }
    }

    /// <summary>Returns the length of the response; 0 for no response, null when another resolver has to be asked.</summary>
    private int? Respond(ReadOnlySpan<byte> request, Span<byte> response)
    {
        if (!DnsCodec.TryReadQuery(request, out var query, out var problem))
            return problem is { } result ? DnsCodec.WriteProblem(request, result, response) : 0;
        var limit = Math.Min(query.EdnsSize ?? DnsCodec.PlainDatagram, response.Length);
        return ResolveLocally(request, query, limit, response);
    }

    private async Task ForwardDatagramAsync(byte[] request, System.Net.SocketAddress sender) =>
        await datagrams.SendToAsync(await ForwardAsync(request, SocketType.Dgram), SocketFlags.None, sender, stop.Token);

    private async Task<ReadOnlyMemory<byte>> ForwardAsync(byte[] request, SocketType transport)
    {
        DnsCodec.TryReadQuery(request, out var query, out _);
        if (await forwarder.AskAsync(Listen, request, query, transport, stop.Token) is { } response)
            return response;
        var failure = new byte[DnsCodec.HeaderLength + request.Length];
        return failure.AsMemory(0, DnsCodec.WriteEmpty(request, query, DnsResponseCode.ServerFailure, failure));
    }

    private async Task AcceptStreamsAsync()
    {
        var work = Work();
        var underWay = new List<Task>();
        await work.ForeverAsync("accepting a connection", async () =>
        {
            var client = await streams.AcceptAsync(stop.Token);
            underWay.RemoveAll(task => task.IsCompleted);
            if (underWay.Count < MaxInFlight)
                underWay.Add(RunInBackgroundAsync("answering a connection", () => ServeStreamAsync(client)));
            else
                client.Dispose();
        }, stop.Token);
        await Task.WhenAll(underWay);
    }

    // RFC 1035 section 4.2.2: two bytes of length before each message.
    private async Task ServeStreamAsync(Socket client)
    {
        await using var stream = new NetworkStream(client, ownsSocket: true);
        var length = new byte[2];
        var response = new byte[MaxResponseSize + 2];
        try
        {
            while (true)
            {
                using var deadline = new Deadline(StreamTimeout, time, stop.Token);
                await stream.ReadExactlyAsync(length, deadline.Token);
                var request = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
                await stream.ReadExactlyAsync(request, deadline.Token);
                var count = RespondOnStream(request, response.AsSpan(2));
                if (count is null)
                {
                    var forwarded = await ForwardAsync(request, SocketType.Stream);
                    forwarded.CopyTo(response.AsMemory(2));
                    count = forwarded.Length;
                }

                if (count == 0)
                    return;
                BinaryPrimitives.WriteUInt16BigEndian(response, (ushort)count.Value);
                await stream.WriteAsync(response.AsMemory(0, count.Value + 2), deadline.Token);
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The client has closed the connection, or was silent for too long.
        }
    }

    private int? RespondOnStream(ReadOnlySpan<byte> request, Span<byte> response)
    {
        if (!DnsCodec.TryReadQuery(request, out var query, out var problem))
            return problem is { } result ? DnsCodec.WriteProblem(request, result, response) : 0;
        return ResolveLocally(request, query, MaxResponseSize, response);
    }

    private static System.Net.SocketAddress Copy(System.Net.SocketAddress address)
    {
        var copy = new System.Net.SocketAddress(address.Family, address.Size);
        address.Buffer.Span[..address.Size].CopyTo(copy.Buffer.Span);
        return copy;
    }
}
