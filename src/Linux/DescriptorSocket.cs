using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Sends open files over a unix stream socket together with bytes (SCM_RIGHTS, unix(7)). Preferred to pidfd_getfd(2), because it needs no
/// capability over the other process, and the kernel keeps a file in transit open even if either end dies.
/// </summary>
public static unsafe partial class DescriptorSocket
{
    /// <summary>The most files that one message can carry.</summary>
    public const int MaxFiles = 15;

    private const int SocketLevel = 1;
    private const int Rights = 1;
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int CloseOnExec = 0x40000000;
    private const int ControlTruncated = 8;
    private const int ControlHeader = 16;

    /// <summary>
    /// Sends as many of the bytes as the socket accepts, together with the files, if any. Returns the number of bytes; -1 when the socket
    /// accepts nothing now.
    /// </summary>
    public static int Send(SafeHandle socket, ReadOnlySpan<byte> bytes, ReadOnlySpan<SafeFileHandle> files)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(files.Length, MaxFiles);
        var control = stackalloc byte[ControlHeader + (MaxFiles * sizeof(int)) + sizeof(int)];
        *(nint*)control = ControlHeader + (files.Length * sizeof(int));
        ((int*)control)[2] = SocketLevel;
        ((int*)control)[3] = Rights;
        for (var i = 0; i < files.Length; i++)
            ((int*)(control + ControlHeader))[i] = (int)files[i].DangerousGetHandle();
        fixed (byte* data = bytes)
        {
            var part = new Part { Base = data, Length = bytes.Length };
            var message = new Message
            {
                Parts = &part, PartCount = 1, Control = files.IsEmpty
                    ? null
                    : control, ControlLength = files.IsEmpty ? 0 : Align(ControlHeader + (files.Length * sizeof(int))),
            };
            while (true)
            {
                var sent = sendmsg(socket, &message, DontWait | NoSignal);
                foreach (var file in files)
                    GC.KeepAlive(file);
                if (sent >= 0)
                    return (int)sent;
                var errno = Marshal.GetLastPInvokeError();
                if (errno == Errno.EAGAIN)
                    return -1;
                if (errno != Errno.EINTR)
                    throw new LinuxException("sendmsg", errno);
            }
        }
    }

    /// <summary>
    /// Receives bytes, and adds the files that came with them. Returns 0 when the other end has closed, and -1 when nothing has arrived.
    /// </summary>
    public static int Receive(SafeHandle socket, Span<byte> buffer, Queue<SafeFileHandle> files)
    {
        var control = stackalloc byte[ControlHeader + (MaxFiles * sizeof(int)) + sizeof(int)];
        fixed (byte* data = buffer)
        {
            var part = new Part { Base = data, Length = buffer.Length };
            while (true)
            {
                var message = new Message
                {
                    Parts = &part, PartCount = 1, Control = control, ControlLength = Align(ControlHeader + (MaxFiles * sizeof(int))),
                };
                var count = recvmsg(socket, &message, DontWait | CloseOnExec);
                if (count < 0)
                {
                    var errno = Marshal.GetLastPInvokeError();
                    if (errno == Errno.EAGAIN)
                        return -1;
                    if (errno == Errno.EINTR)
                        continue;
                    throw new LinuxException("recvmsg", errno);
                }
                Take(control, message.ControlLength, files);
                return (message.Flags & ControlTruncated) == 0 ? (int)count
                    : throw new IOException("recvmsg: the files that came with the message are lost: this process has too many files open");
            }
        }
    }

    private static void Take(byte* control, nint length, Queue<SafeFileHandle> files)
    {
        if (length < ControlHeader || ((int*)control)[2] != SocketLevel || ((int*)control)[3] != Rights)
            return;
        var count = (int)(*(nint*)control - ControlHeader) / sizeof(int);
        for (var i = 0; i < count; i++)
            files.Enqueue(new SafeFileHandle(((int*)(control + ControlHeader))[i], ownsHandle: true));
    }

    private static nint Align(int length) => (length + 7) & ~7;

    [StructLayout(LayoutKind.Sequential)]
    private struct Part
    {
        public byte* Base;
        public nint Length;
    }

    /// <summary>struct msghdr on 64-bit.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Message
    {
        public void* Name;
        public nint NameLength;
        public Part* Parts;
        public nint PartCount;
        public byte* Control;
        public nint ControlLength;
        public int Flags;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint sendmsg(SafeHandle socket, Message* message, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recvmsg(SafeHandle socket, Message* message, int flags);
}
