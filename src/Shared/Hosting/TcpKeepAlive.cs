using System.Net.Sockets;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// TCP keepalive settings, which limit how long the other end may be silent (tcp(7)). A host that loses power does not close its
/// connections, so they have to time out.
/// </summary>
/// <param name="Idle">Seconds without traffic before the first keepalive probe.</param>
/// <param name="Interval">Seconds between probes.</param>
/// <param name="ProbeCount">The number of unanswered probes after which the connection ends.</param>
public sealed record TcpKeepAlive(int Idle, int Interval, int ProbeCount)
{
    /// <summary>
    /// For both ends of a client's TCP connection, as Go's listeners have it: a peer that vanished is noticed within a minute.
    /// </summary>
    public static readonly TcpKeepAlive ForClients = new(Idle: 15, Interval: 15, ProbeCount: 3);

    /// <summary>TCP_USER_TIMEOUT, which .NET has no name for.</summary>
    private const int UserTimeout = 18;

    /// <summary>
    /// Whether the same time also limits how long sent data may stay unacknowledged. Otherwise the kernel retransmits it for a quarter of
    /// an hour.
    /// </summary>
    public bool AlsoWhileSending { get; init; }

    /// <summary>Undoes <see cref="AlsoWhileSending"/>, which also ends a connection whose peer keeps its window closed.</summary>
    public static void ClearUserTimeout(Socket socket) =>
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeout, BitConverter.GetBytes(0));

    /// <summary>Makes the kernel end the connection when the other end has been silent for that long.</summary>
    public void Apply(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, Idle);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Interval);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbeCount);
        if (AlsoWhileSending)
            // Milliseconds
            socket.SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, UserTimeout, BitConverter.GetBytes((Idle + (Interval * ProbeCount)) * 1000));
    }
}
