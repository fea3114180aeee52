using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Processes that are not our children. Only their parent can collect their status, but a descriptor that was opened in time still shows
/// it.
/// </summary>
public static unsafe partial class PidFd
{
    private const nint PidFdOpenNumber = 434;
    private const nint PidFdGetFdNumber = 438;
    private const nuint GetInfo = 0xc040ff0b; // _IOWR(0xff, 11, 64 bytes)
    private const ulong InfoExit = 8;
    private const short PollIn = 1;

    /// <summary>
    /// Opens a process by its pid; null when there is none. The pid may have been reused, so check afterwards that it is the expected
    /// process.
    /// </summary>
    public static SafeFileHandle? Find(int pid)
    {
        var fd = syscall(PidFdOpenNumber, pid, 0, 0, 0);
        if (fd >= 0)
            return new SafeFileHandle(fd, ownsHandle: true);
        // EINVAL, or ENOENT in newer kernels: the pid is a thread's, or that of a process whose first thread has ended.
        return Marshal.GetLastPInvokeError() is Errno.ESRCH or Errno.EINVAL or Errno.ENOENT
            ? null
            : throw LinuxException.Last($"pidfd_open {pid}");
    }

    /// <summary>Duplicates a descriptor of another process, with close-on-exec. Null: the process has closed it.</summary>
    public static SafeFileHandle? CopyDescriptor(SafeFileHandle pidFd, int descriptor)
    {
        var fd = syscall(PidFdGetFdNumber, pidFd.DangerousGetHandle(), descriptor, 0, 0);
        GC.KeepAlive(pidFd);
        if (fd >= 0)
            return new SafeFileHandle(fd, ownsHandle: true);
        return Marshal.GetLastPInvokeError() == Errno.EBADF ? null : throw LinuxException.Last($"pidfd_getfd {descriptor}");
    }

    /// <summary>Whether the process has ended, even if its parent has not collected it yet.</summary>
    public static bool HasEnded(SafeFileHandle pidFd) => WaitForExit(pidFd, TimeSpan.Zero);

    /// <summary>Waits for the end of any process, not longer than the limit (null: for ever). False when it is still running.</summary>
    public static bool WaitForExit(SafeFileHandle pidFd, TimeSpan? limit)
    {
        var one = new PollFd { Descriptor = (int)pidFd.DangerousGetHandle(), Events = PollIn };
        int ready;
        while ((ready = poll(&one, 1, limit is { } time ? (int)Math.Min(time.TotalMilliseconds, int.MaxValue) : -1)) == -1)
        {
            if (Marshal.GetLastPInvokeError() != Errno.EINTR)
                throw LinuxException.Last("poll a process");
        }
        GC.KeepAlive(pidFd);
        return ready > 0;
    }

    /// <summary>
    /// The exit status of a process that may have another parent. Until its parent collects it, /proc shows its status. After that only a
    /// descriptor that was opened before shows it (Linux 6.15). Null: the status is lost.
    /// </summary>
    public static ChildStatus? StatusOfOther(SafeFileHandle pidFd, int pid)
    {
        for (var attempt = 0; attempt < 2; attempt++)
        {
            if (Collected(pidFd) is { } status)
                return Decode(status);
            if (ProcessStat.Read(pid) is { Ended: true } stat && HasEnded(pidFd))
                return Decode(stat.WaitStatus);
            // Its parent may have collected it between the two checks.
        }
        return null;
    }

    /// <summary>Decodes a status of wait(2).</summary>
    public static ChildStatus Decode(int waitStatus) =>
        (waitStatus & 0x7f) == 0 ? new ChildStatus((waitStatus >> 8) & 0xff, 0) : new ChildStatus(0, waitStatus & 0x7f);

    private static int? Collected(SafeFileHandle pidFd)
    {
        var info = new ProcessInfo { Mask = InfoExit };
        var failed = ioctl(pidFd, GetInfo, &info) == -1;
        return failed || (info.Mask & InfoExit) == 0 ? null : info.ExitCode; // older kernels refuse the call or do not know the bit
    }

    /// <summary>struct pidfd_info in its first size.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct ProcessInfo
    {
        [FieldOffset(0)] internal ulong Mask;
        [FieldOffset(60)] internal int ExitCode;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct PollFd
    {
        public int Descriptor;
        public short Events;
        public short Ready;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, ProcessInfo* info);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int poll(PollFd* fds, nuint count, int milliseconds);
}
