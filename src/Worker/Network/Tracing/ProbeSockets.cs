using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Makes real connections from a network namespace. It sends no data of its caller's choice, and returns none.</summary>
/// <param name="thread">A thread in the host's namespace.</param>
/// <param name="path">A container's namespace; null: the host's.</param>
internal sealed class ProbeSockets(NamespaceThread thread, string? path, TimeProvider time)
{
    /// <summary>Long enough for the repeated SYN after one second, which a balancer sends to another backend.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    internal TimeProvider Time => time;

    /// <exception cref="SocketException">The kernel lacks the family.</exception>
    internal Task<Socket> OpenAsync(AddressFamily family, SocketType type, ProtocolType protocol) =>
        thread.RunAsync(() => ObservedNamespace.Inside(path, () => new Socket(family, type, protocol)));

    /// <summary>
    /// Connects, closes its side, and waits until the other kernel has acknowledged that. The handshake alone would prove too little: later
    /// segments take the fast path, and on a routed network they leave the tunnel out.
    /// </summary>
    internal async Task<ConnectionAttempt> ConnectAsync(IPEndPoint target, CancellationToken stop)
    {
        TimeSpan? handshake = null;
        var attempt = await AttemptAsync(target, SocketType.Stream, ProtocolType.Tcp, async (socket, limit) =>
        {
            var start = time.GetTimestamp();
            await socket.ConnectAsync(target, limit);
            handshake = time.GetElapsedTime(start);
            socket.Shutdown(SocketShutdown.Send);
            while (AwaitsAcknowledgement(socket))
                await Task.Delay(PollInterval, time, limit);
        }, stop);
        return handshake is not { } took ? attempt
            : new(attempt.Outcome == AttemptOutcome.TimedOut ? AttemptOutcome.Stalled : AttemptOutcome.Connected, took.TotalMilliseconds);
    }

    /// <summary>Sends an empty datagram, and waits for a reply or for the ICMP error that says that the port is closed.</summary>
    internal Task<ConnectionAttempt> SendDatagramAsync(IPEndPoint target, CancellationToken stop) => AttemptAsync(
        target, SocketType.Dgram, ProtocolType.Udp, async (socket, limit) =>
        {
            await socket.ConnectAsync(target, limit);
            await socket.SendAsync(ReadOnlyMemory<byte>.Empty, limit);
            await socket.ReceiveAsync(new byte[1].AsMemory(), limit);
        }, stop);

    /// <summary>Runs an exchange on a new socket, until <see cref="Timeout"/>.</summary>
    internal async Task<ConnectionAttempt> AttemptAsync(
        IPEndPoint target, SocketType type, ProtocolType protocol, Func<Socket, CancellationToken, Task> exchange, CancellationToken stop)
    {
        try
        {
            using var socket = await OpenAsync(target.AddressFamily, type, protocol);
            using var deadline = new Deadline(Timeout, time, stop);
            var start = time.GetTimestamp();
            await exchange(socket, deadline.Token);
            return new(AttemptOutcome.Connected, time.GetElapsedTime(start).TotalMilliseconds);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(AttemptOutcome.TimedOut, Timeout.TotalMilliseconds);
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset
                ? new(AttemptOutcome.Refused)
                : new(AttemptOutcome.Unreachable, Error: error.Message);
        }
    }

    /// <summary>The first byte of TCP_INFO is the state, and 4 is FIN-WAIT-1.</summary>
    private static bool AwaitsAcknowledgement(Socket socket)
    {
        const int tcpInfo = 11;
        Span<byte> info = stackalloc byte[8];
        socket.GetRawSocketOption((int)ProtocolType.Tcp, tcpInfo, info);
        return info[0] == 4;
    }
}
