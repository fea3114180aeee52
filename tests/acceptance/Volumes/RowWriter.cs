using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A row whose commit the server has acknowledged. All hosts of a lab have one clock.</summary>
internal sealed record AcknowledgedRow(string Id, DateTimeOffset InsertedAt, DateTimeOffset ServerStartedAt, DateTimeOffset AcknowledgedAt);

/// <summary>
/// Inserts rows, and records those that were acknowledged. Each host has a client that connects to that host, so a server that is cut off
/// still has one. It speaks PostgreSQL's simple query protocol, because a process for each attempt would load the machine.
/// </summary>
internal sealed class RowWriter
{
    private const string Insert = "insert into rows default values returning concat_ws('|', id, at, pg_postmaster_start_time())";
    private const int RowsPerCheckpoint = 20;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentQueue<AcknowledgedRow> rows = new();
    private readonly Task clients;
    private volatile bool isStopped;

    internal RowWriter(LabCluster lab) => clients = Task.WhenAll(lab.Hosts.Select(host => ReconnectAsync(lab, host)));

    /// <summary>In the order of their acknowledgements.</summary>
    internal IReadOnlyList<AcknowledgedRow> Rows => [.. rows];

    internal Task StopAsync()
    {
        isStopped = true;
        return clients;
    }

    /// <summary>Sends a message, and returns the only value of the response when the server is ready for the next one.</summary>
    private static async Task<string> CallAsync(NetworkStream server, string type, string body)
    {
        using var timeout = new CancellationTokenSource(ResponseTimeout);
        var message = Encoding.ASCII.GetBytes($"{type}\0\0\0\0{body}\0");
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(type.Length), message.Length - type.Length);
        await server.WriteAsync(message, timeout.Token);
        var (head, value) = (new byte[5], "");
        while (head[0] != 'Z')
        {
            await server.ReadExactlyAsync(head, timeout.Token);
            var content = new byte[BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(1)) - sizeof(int)];
            await server.ReadExactlyAsync(content, timeout.Token);
            if (head[0] == 'E')
                throw new IOException(Encoding.ASCII.GetString(content));
            if (head[0] == 'D')
                value = Encoding.ASCII.GetString(content.AsSpan(sizeof(short) + sizeof(int)));
        }
        return value;
    }

    private async Task ReconnectAsync(LabCluster lab, string host)
    {
        while (!isStopped)
        {
            if (lab.State.Host(host) is { Holder: { } holder, Address: var address })
                await Wait.FailureAsync(() => WriteAsync(new($"/proc/{holder.Process.Pid}/ns/net"), IPAddress.Parse(address)));
            await Wait.SecondsAsync(0.2);
        }
    }

    private async Task WriteAsync(LabNetwork network, IPAddress address)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        using var socket = await network.ConnectAsync(new(address, 5432), SocketType.Stream, timeout.Token);
        socket.LingerState = new(enable: true, seconds: 0); // a closing socket would keep the namespace of a host that is off
        await using var server = new NetworkStream(socket);
        await CallAsync(server, "", "\0\u0003\0\0user\0app\0database\0postgres\0");
        for (var count = 1; !isStopped; count++)
        {
            var fields = (await CallAsync(server, "Q", Insert)).Split('|');
            var times = Array.ConvertAll(fields[1..], time => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture));
            rows.Enqueue(new(fields[0], times[0], times[1], TimeProvider.System.GetUtcNow()));
            if (count % RowsPerCheckpoint == 0)
                await CallAsync(server, "Q", "checkpoint");
            await Wait.SecondsAsync(0.05);
        }
    }
}
