using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>Makes real connections from a network namespace. It sends no data of its caller's choice, and returns none.</summary>
/// <param name="thread">A thread in the host's namespace.</param>
/// <param name="path">A container's namespace; null: the host's.</param>
internal sealed class ProbeSockets(NamespaceThread thread, string? path, TimeProvider time)
{
    /// <summary>Long enough for the repeated SYN after one second, which a balancer sends to another backend.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2.5);

    internal TimeProvider Time => time;

    /// <exception cref="SocketException">The kernel lacks the family.</exception>
    internal Task<Socket> OpenAsync(AddressFamily family, SocketType type, ProtocolType protocol) =>
        thread.RunAsync(() => ObservedNamespace.Inside(path, () => new Socket(family, type, protocol)));

    /// <summary>Connects and closes the connection at once.</summary>
    internal Task<ConnectionAttempt> ConnectAsync(IPEndPoint target, CancellationToken stop) => AttemptAsync(
        target, SocketType.Stream, ProtocolType.Tcp, (socket, limit) => socket.ConnectAsync(target, limit).AsTask(), stop);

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
            using var late = new CancellationTokenSource(Timeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
            var start = time.GetTimestamp();
            await exchange(socket, either.Token);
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
}
