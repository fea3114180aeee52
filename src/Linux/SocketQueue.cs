using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>Inspects a socket's send queue in the kernel.</summary>
public static unsafe partial class SocketQueue
{
    private const ulong OutputQueue = 0x5411; // SIOCOUTQ

    /// <summary>
    /// Whether the peer of a unix stream socket has read everything that was sent (SIOCOUTQ, unix(7)). For TCP the kernel only knows what
    /// the peer's kernel has received. A closed socket has nothing left to read.
    /// </summary>
    public static bool IsRead(SafeHandle socket)
    {
        var waiting = 0;
        return ioctl(socket, OutputQueue, &waiting) == -1 || waiting == 0;
    }

    [LibraryImport("libc")]
    private static partial int ioctl(SafeHandle socket, ulong request, int* waiting);
}
