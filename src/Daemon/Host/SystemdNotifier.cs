using System.Net.Sockets;
using System.Text;

namespace Orchestrator.Daemon.Host;

/// <summary>Notifies the service manager, such as systemd, of the daemon's state (sd_notify(3)).</summary>
internal static class SystemdNotifier
{
    /// <param name="socketPath">The service manager's socket. If it is null or empty, nothing is sent.</param>
    internal static void Send(string state, string? socketPath)
    {
        if (string.IsNullOrEmpty(socketPath))
            return;
        // A leading @ means an abstract socket, whose name begins with a zero byte.
        var address = new UnixDomainSocketEndPoint(socketPath[0] == '@' ? '\0' + socketPath[1..] : socketPath);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.SendTo(Encoding.UTF8.GetBytes(state), address);
    }
}
