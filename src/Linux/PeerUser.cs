using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>The user at the other end of a unix socket (SO_PEERCRED, unix(7)).</summary>
public static class PeerUser
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    /// <summary>The id of the user that connected, as it was at that moment.</summary>
    public static uint FromSocket(Socket socket) => Read(socket, index: 1);

    /// <summary>The id of the process that connected.</summary>
    public static int ProcessOf(Socket socket) => (int)Read(socket, index: 0);

    private static uint Read(Socket socket, int index)
    {
        Span<byte> credentials = stackalloc byte[3 * sizeof(int)]; // pid, uid, gid
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return MemoryMarshal.Read<uint>(credentials[(index * sizeof(int))..]);
    }
}
