using System.Net.Sockets;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Client;

/// <summary>A connection to a daemon over a unix socket or TCP.</summary>
internal sealed class SocketConnection(Socket socket, Stream stream) : DaemonConnection(stream)
{
    internal override bool HasEnded => socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Connects to a unix socket, which succeeds or fails at once.</summary>
    /// <exception cref="SocketException">No daemon listens there.</exception>
    /// <exception cref="EngineUnreachableException">The path is longer than the system allows.</exception>
    internal static SocketConnection Unix(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return new SocketConnection(socket, new NetworkStream(socket, ownsSocket: true));
        }
        catch (Exception failure)
        {
            socket.Dispose();
            if (failure is ArgumentOutOfRangeException)
                throw new EngineUnreachableException($"unix://{path} is too long for a socket: use a shorter link to it", failure);
            throw;
        }
    }

    /// <summary>
    /// The TLS libraries of macOS and Windows may read nothing after their close_notify, so there only TCP ends the input.
    /// </summary>
    internal override void CloseInput()
    {
        if (Stream is HalfCloseTlsStream tls && OperatingSystem.IsLinux())
            tls.EndWritesAsync().GetAwaiter().GetResult();
        else
            socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>
    /// If the daemon closes a unix socket before it has read all our input, we first receive everything that it sent and then ECONNRESET
    /// (unix(7)). With TCP, output may be lost, so there it is an error.
    /// </summary>
    internal override bool IsEnd(IOException failure) =>
        socket.AddressFamily == AddressFamily.Unix
            && failure.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset };

    internal override void Abort()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }
    }
}
