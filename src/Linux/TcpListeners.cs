using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Listening TCP sockets that several processes can share. Disposing a <see cref="Socket"/> may shut it down for all of them, so these are
/// plain descriptors.
/// </summary>
public static partial class TcpListeners
{
    private const int Inet = 2;
    private const int Inet6 = 10;
    private const int StreamNonBlockingCloseOnExec = 1 | 0x800 | 0x80000;
    private const int SocketLevel = 1;
    private const int ReuseAddress = 2;
    private const int Ipv6Level = 41;
    private const int Ipv6Only = 26;

    /// <summary>The kernel lowers it to net.core.somaxconn.</summary>
    private const int Backlog = 65_535;

    /// <summary>Listens on a port of all addresses, of IPv4 and, if the host has it, IPv6.</summary>
    public static SafeFileHandle Open(int port) => Open(new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port));

    public static SafeFileHandle Open(IPEndPoint endpoint)
    {
        var isIpv6 = endpoint.AddressFamily == AddressFamily.InterNetworkV6;
        var descriptor = socket(isIpv6 ? Inet6 : Inet, StreamNonBlockingCloseOnExec, 0);
        if (descriptor == -1)
            throw LinuxException.Last($"listen on port {endpoint.Port}");
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        var address = endpoint.Serialize();
        if (setsockopt(handle, SocketLevel, ReuseAddress, 1, sizeof(int)) == 0
            && (!isIpv6 || setsockopt(handle, Ipv6Level, Ipv6Only, 0, sizeof(int)) == 0)
            && bind(handle, address.Buffer.Span, address.Size) == 0 && listen(handle, Backlog) == 0)
            return handle;
        using (handle)
            throw LinuxException.Last($"listen on port {endpoint.Port}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socket(int domain, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setsockopt(SafeFileHandle socket, int level, int name, in int value, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int bind(SafeFileHandle socket, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int listen(SafeFileHandle socket, int backlog);
}
