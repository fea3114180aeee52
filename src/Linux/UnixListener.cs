using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Listening unix stream sockets (unix(7)). A bound <see cref="Socket"/> deletes its path when it is closed, even if another program has
/// put its own socket there. These leave the path to their owner.
/// </summary>
public static partial class UnixListener
{
    private const int Unix = 1;
    private const int Stream = 1;
    private const int CloseOnExec = 0x80000;
    private const int Backlog = 512;

    /// <summary>Creates the socket and its file. Clients are refused until <see cref="Listen"/>.</summary>
    public static SafeFileHandle Bind(string path)
    {
        var address = new UnixDomainSocketEndPoint(path).Serialize();
        var descriptor = socket(Unix, Stream | CloseOnExec, 0);
        if (descriptor == -1)
            throw LinuxException.Last($"create the socket {path}");
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (bind(handle, address.Buffer.Span, address.Size) == 0)
            return handle;
        using (handle)
            throw LinuxException.Last($"bind the socket {path}");
    }

    public static void Listen(SafeFileHandle bound)
    {
        if (listen(bound, Backlog) == -1)
            throw LinuxException.Last("listen");
    }

    /// <summary>Whether a process listens at the path. Does not wait for one whose backlog is full.</summary>
    public static bool IsListening(string path)
    {
        if (!File.Exists(path))
            return false;
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (SocketException error)
        {
            // .NET reports ENOENT as AddressNotAvailable.
            return error.SocketErrorCode is not (SocketError.ConnectionRefused or SocketError.AddressNotAvailable);
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socket(int domain, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int bind(SafeFileHandle socket, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int listen(SafeFileHandle socket, int backlog);
}
