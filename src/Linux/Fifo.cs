using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Pipes, and terminals where they behave like pipes. A named pipe outlives the process that reads it, an unnamed one does not.
/// </summary>
public static unsafe partial class Fifo
{
    /// <summary>Result of <see cref="Write"/> when no process reads the pipe.</summary>
    public const int NoReader = -2;

    private const int SetStatusFlags = 4;
    private const int DuplicateCloseOnExec = 1030;
    private const int SetPipeSize = 1031;

    /// <summary>Creates the FIFO with mode 0600, or keeps an existing one.</summary>
    public static void Make(string path)
    {
        if (mkfifo(path, 0x180) == -1 && Marshal.GetLastPInvokeError() != Errno.EEXIST)
            throw LinuxException.Last($"mkfifo {path}");
    }

    /// <summary>Makes a container's user the owner of an open FIFO, so that its programs may reopen <c>/dev/stdout</c>.</summary>
    public static void ChangeOwner(SafeFileHandle fifo, uint uid, uint gid)
    {
        if (fchown(fifo, uid, gid) == -1)
            throw LinuxException.Last($"fchown FIFO to {uid}:{gid}");
    }

    /// <summary>
    /// Makes operations on this end non-blocking. This is a setting of the open file, so it also applies to all duplicates of the
    /// descriptor.
    /// </summary>
    public static void SetNonBlocking(SafeFileHandle end, int access)
    {
        if (fcntl(end, SetStatusFlags, access | KernelFile.NonBlocking) == -1)
            throw LinuxException.Last("fcntl O_NONBLOCK");
    }

    /// <summary>Makes operations on this end wait, also those on duplicates of the descriptor.</summary>
    public static void SetBlocking(SafeFileHandle end, int access)
    {
        if (fcntl(end, SetStatusFlags, access) == -1)
            throw LinuxException.Last("fcntl without O_NONBLOCK");
    }

    /// <summary>Returns another descriptor of the same open file, with the lowest free number from <paramref name="lowest"/> on.</summary>
    public static SafeFileHandle Duplicate(SafeFileHandle end, int lowest = 0)
    {
        var fd = fcntl(end, DuplicateCloseOnExec, lowest);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last("fcntl F_DUPFD_CLOEXEC");
    }

    /// <summary>Enlarges the pipe if the user's limit of pipe memory allows it. Nothing depends on the new size.</summary>
    public static void Enlarge(SafeFileHandle end, int bytes) => _ = fcntl(end, SetPipeSize, bytes);

    /// <summary>Returns the number of bytes written, -1 when the pipe is full, or <see cref="NoReader"/>.</summary>
    public static int Write(SafeFileHandle end, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* from = bytes)
        {
            while (true)
            {
                var count = write(end, from, bytes.Length);
                if (count >= 0)
                    return (int)count;
                switch (Marshal.GetLastPInvokeError())
                {
                    case Errno.EINTR:
                        continue;
                    case Errno.EAGAIN:
                        return -1;
                    case Errno.EPIPE or Errno.EIO:
                        return NoReader;
                    default:
                        throw LinuxException.Last("write FIFO");
                }
            }
        }
    }

    /// <summary>
    /// Returns the number of bytes read; 0 when every writer (of a terminal: every program on it) has closed its end; -1 when there is no
    /// data now.
    /// </summary>
    public static int Read(SafeFileHandle fifo, Span<byte> buffer)
    {
        fixed (byte* into = buffer)
        {
            while (true)
            {
                var count = read(fifo, into, buffer.Length);
                if (count >= 0)
                    return (int)count;
                switch (Marshal.GetLastPInvokeError())
                {
                    case Errno.EINTR:
                        continue;
                    case Errno.EAGAIN:
                        return -1;
                    case Errno.EIO:
                        return 0;
                    default:
                        throw LinuxException.Last("read FIFO");
                }
            }
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkfifo(string path, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(SafeFileHandle fd, int command, nint argument);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint write(SafeFileHandle fd, byte* from, nint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchown(SafeFileHandle fd, uint uid, uint gid);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(SafeFileHandle fd, byte* into, nint count);
}
