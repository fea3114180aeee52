using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Tests.Support;

/// <summary>An event as a receiver of Fluentd's Forward protocol sees it.</summary>
/// <param name="Connection">Counts the connections from 1.</param>
/// <param name="Chunk">The id that the sender wants confirmed; empty: none.</param>
internal sealed record ForwardEvent(int Connection, string Tag, object Time, IReadOnlyDictionary<string, string> Fields, string Chunk);

/// <summary>
/// A receiver of Fluentd's Forward protocol on the loopback, written after its specification. It confirms the messages that ask for it.
/// </summary>
internal sealed class ForwardServer : IDisposable
{
    private readonly TcpListener listener;
    private readonly List<ForwardEvent> events = [];
    private readonly Func<ForwardEvent, bool> isTaken;
    private int connections;

    /// <param name="port">The port on the loopback.</param>
    /// <param name="isTaken">Decides whether the server accepts an event. If not, it closes the connection without a response.</param>
    internal ForwardServer(int port, Func<ForwardEvent, bool> isTaken)
    {
        this.isTaken = isTaken;
        listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        _ = AcceptAsync();
    }

    internal IReadOnlyList<ForwardEvent> Events
    {
        get
        {
            lock (events)
                return [.. events];
        }
    }

    internal Task UntilAsync(int count) =>
        Shell.EventuallyAsync($"{count} events", () => Task.FromResult(Events.Count), n => n >= count);

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                using var client = await listener.AcceptTcpClientAsync();
                connections++;
                await Task.Run(() => Serve(client.GetStream()));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private void Serve(NetworkStream stream)
    {
        try
        {
            while (true)
            {
                var message = (object[])Read(stream);
                var options = message.Length > 3 ? (Dictionary<string, string>)message[3] : [];
                var (tag, fields) = ((string)message[0], (Dictionary<string, string>)message[2]);
                var one = new ForwardEvent(connections, tag, message[1], fields, options.GetValueOrDefault("chunk", ""));
                lock (events)
                    events.Add(one);
                if (!isTaken(one))
                    return;
                if (one.Chunk.Length > 0)
                    stream.Write([0x81, 0xa3, .. "ack"u8, (byte)(0xa0 | one.Chunk.Length), .. Encoding.ASCII.GetBytes(one.Chunk)]);
            }
        }
        catch (IOException)
        {
            // The sender has closed the connection.
        }
    }

    /// <summary>Reads one value of the types that the protocol uses.</summary>
    private static object Read(NetworkStream stream) => Bytes(stream, 1)[0] switch
    {
        >= 0x80 and <= 0x8f and var head => Map(stream, head & 0x0f),
        >= 0x90 and <= 0x9f and var head => Enumerable.Range(0, head & 0x0f).Select(_ => Read(stream)).ToArray(),
        >= 0xa0 and <= 0xbf and var head => Text(stream, head & 0x1f),
        0xd3 => BinaryPrimitives.ReadInt64BigEndian(Bytes(stream, 8)),
        0xd7 when Bytes(stream, 9) is [0, .. var time] => DateTimeOffset
            .FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32BigEndian(time))
            .AddTicks(BinaryPrimitives.ReadUInt32BigEndian(time.AsSpan(4)) / TimeSpan.NanosecondsPerTick),
        0xd9 => Text(stream, Bytes(stream, 1)[0]),
        0xda => Text(stream, BinaryPrimitives.ReadUInt16BigEndian(Bytes(stream, 2))),
        0xde => Map(stream, BinaryPrimitives.ReadUInt16BigEndian(Bytes(stream, 2))),
        var other => throw new InvalidDataException($"a value begins with {other:x2}"),
    };

    private static Dictionary<string, string> Map(NetworkStream stream, int count)
    {
        var map = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < count; i++)
            map.Add((string)Read(stream), (string)Read(stream));
        return map;
    }

    private static string Text(NetworkStream stream, int length) => Encoding.UTF8.GetString(Bytes(stream, length));

    private static byte[] Bytes(NetworkStream stream, int count)
    {
        var bytes = new byte[count];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
