using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>The user at the other end of a unix socket (SO_PEERCRED, unix(7)).</summary>
public static class PeerUser
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    /// <summary>The id of the user that connected, as it was at that moment.</summary>
    public static uint FromSocket(Socket socket)
    {
        Span<byte> credentials = stackalloc byte[3 * sizeof(int)]; // pid, uid, gid
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return MemoryMarshal.Read<uint>(credentials[sizeof(int)..]);
    }
}
