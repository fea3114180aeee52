using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Oci;

/// <summary>The standard streams of <c>orch runtime</c>, which its caller passes for the container.</summary>
internal static class InheritedStdio
{
    /// <summary>
    /// Returns a stream for a container's process. A process that is not root becomes its owner, so that it may open <c>/dev/stdout</c>
    /// again.
    /// </summary>
    internal static SafeFileHandle Give(int number, OciUser user)
    {
        var stream = new SafeFileHandle(number, ownsHandle: false);
        if (user.Uid == 0 || FileOps.Status(stream) is { Kind: FileKind.Character, Major: 1 })
            return stream; // /dev/null and its neighbours belong to everybody
        try
        {
            Fifo.ChangeOwner(stream, user.Uid, uint.MaxValue);
        }
        catch (LinuxException error) when (error.Errno is Errno.EINVAL or Errno.EPERM or Errno.EROFS)
        {
            // A file whose owner cannot be changed still works.
        }
        return stream;
    }

    /// <summary>Sends a terminal's master end to the caller's console socket, as runc does.</summary>
    internal static void Send(SafeFileHandle master, string path)
    {
        Fifo.SetBlocking(master, KernelFile.ReadWrite); // the receiver may expect that reading waits
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(path));
        DescriptorSocket.Send(socket.SafeHandle, Encoding.UTF8.GetBytes("/dev/ptmx"), [master]);
    }
}
