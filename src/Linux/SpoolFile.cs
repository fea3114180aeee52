using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>Moves bytes from a pipe into a file within the kernel, so that at every moment they are in one of the two.</summary>
public static unsafe partial class SpoolFile
{
    private const uint NonBlocking = 2; // SPLICE_F_NONBLOCK
    private const int KeepSize = 1;
    private const int PunchHole = 2;
    private const int ReadWriteCreate = 0x42; // O_RDWR | O_CREAT
    private const int CloseOnExec = 0x80000;

    /// <summary>Opens the file for reading and writing, and creates it (0600) if it does not exist.</summary>
    public static SafeFileHandle Open(string path)
    {
        var fd = open(path, ReadWriteCreate | CloseOnExec, 0x180);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last($"open {path}");
    }

    /// <summary>
    /// Returns the number of bytes moved to <paramref name="offset"/>; 0 when every writer has closed the pipe; -1 when there is no data
    /// now.
    /// </summary>
    public static int Move(SafeFileHandle pipe, SafeFileHandle file, long offset, int maxBytes)
    {
        while (true)
        {
            var at = offset;
            var count = splice(pipe, null, file, &at, (nuint)maxBytes, NonBlocking);
            if (count >= 0)
                return (int)count;
            switch (Marshal.GetLastPInvokeError())
            {
                case Errno.EINTR:
                    continue;
                case Errno.EAGAIN:
                    return -1;
                default:
                    throw LinuxException.Last("splice output into its spool");
            }
        }
    }

    /// <summary>Frees the disk space of the first bytes; offsets stay the same. False if the file system does not support it.</summary>
    public static bool Drop(SafeFileHandle file, long until) => fallocate(file, KeepSize | PunchHole, 0, until) == 0;

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint splice(SafeFileHandle from, long* fromOffset, SafeFileHandle to, long* toOffset, nuint length, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle fd, int mode, long offset, long length);
}
