using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>Files that are an interface to the kernel (cgroup, proc). Each write is one command, and its errno is the result.</summary>
public static unsafe partial class KernelFile
{
    public const int ReadOnly = 0;
    public const int WriteOnly = 1;
    public const int ReadWrite = 2;
    public const int Append = 0x400;
    public const int NonBlocking = 0x800;
    public const int CloseOnExec = 0x80000;
    public const int PathOnly = 0x200000;

    public static int Directory { get; } = ByArchitecture.Choose(x64: 0x10000, arm64: 0x4000);

    /// <summary>O_DIRECT.</summary>
    internal static int Direct { get; } = ByArchitecture.Choose(x64: 0x4000, arm64: 0x10000);

    /// <summary>open(2), always close-on-exec.</summary>
    public static SafeFileHandle Open(string path, int flags)
    {
        var fd = open(path, flags | CloseOnExec, 0);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last($"open {path}");
    }

    /// <summary>Creates a pipe.</summary>
    public static (SafeFileHandle Reader, SafeFileHandle Writer) Pipe()
    {
        var ends = stackalloc int[2];
        return pipe2(ends, CloseOnExec) == 0
            ? (new SafeFileHandle(ends[0], ownsHandle: true), new SafeFileHandle(ends[1], ownsHandle: true))
            : throw LinuxException.Last("pipe");
    }

    public static void Write(string path, string value)
    {
        var fd = open(path, WriteOnly | CloseOnExec, 0);
        if (fd < 0)
            throw LinuxException.Last($"open {path}");
        var bytes = Encoding.UTF8.GetBytes(value);
        nint written;
        fixed (byte* data = bytes)
            written = write(fd, data, bytes.Length);
        var failure = written < 0 ? LinuxException.Last($"write '{value}' to {path}") : null;
        _ = close(fd);
        if (failure is not null)
            throw failure;
    }

    /// <summary>The file's text, or null when it does not exist (any more).</summary>
    public static string? ReadOrNull(string path)
    {
        var fd = open(path, ReadOnly | CloseOnExec, 0);
        if (fd < 0)
            return Marshal.GetLastPInvokeError() == Errno.ENOENT ? null : throw LinuxException.Last($"open {path}");
        try
        {
            using var all = new MemoryStream();
            Span<byte> buffer = stackalloc byte[4096];
            while (Read(fd, buffer, path) is > 0 and var count)
                all.Write(buffer[..count]);
            return Encoding.UTF8.GetString(all.GetBuffer(), 0, (int)all.Length);
        }
        catch (LinuxException gone) when (gone.Errno is Errno.ENODEV or Errno.ESRCH)
        {
            return null; // the cgroup or process ended after its file was opened
        }
        finally
        {
            _ = close(fd);
        }
    }

    /// <summary>The file's first bytes, as many as the buffer holds; empty when it does not exist (any more).</summary>
    public static ReadOnlySpan<byte> ReadStart(string path, Span<byte> buffer)
    {
        var fd = open(path, ReadOnly | CloseOnExec, 0);
        if (fd < 0)
            return Marshal.GetLastPInvokeError() is Errno.ENOENT or Errno.ENODEV ? [] : throw LinuxException.Last($"open {path}");
        try
        {
            var length = 0;
            while (length < buffer.Length && Read(fd, buffer[length..], path) is > 0 and var count)
                length += count;
            return buffer[..length];
        }
        catch (LinuxException gone) when (gone.Errno is Errno.ENODEV or Errno.ESRCH)
        {
            return []; // the cgroup or process ended after its file was opened
        }
        finally
        {
            _ = close(fd);
        }
    }

    /// <summary>Creates one directory, or keeps an existing one. True when it was created.</summary>
    public static bool MakeDirectory(string path, uint mode = 0x1ed)
    {
        if (mkdir(path, mode) == 0)
            return true;
        return Marshal.GetLastPInvokeError() == Errno.EEXIST ? false : throw LinuxException.Last($"mkdir {path}");
    }

    /// <summary>
    /// Removes one empty directory (or cgroup). A missing one counts as removed. False, with the errno, when the kernel refuses.
    /// </summary>
    public static bool TryRemoveDirectory(string path, out int errno)
    {
        errno = rmdir(path) == 0 ? 0 : Marshal.GetLastPInvokeError();
        if (errno == Errno.ENOENT)
            errno = 0;
        return errno == 0;
    }

    private static int Read(int fd, Span<byte> buffer, string path)
    {
        fixed (byte* into = buffer)
        {
            while (true)
            {
                var count = read(fd, into, buffer.Length);
                if (count >= 0)
                    return (int)count;
                if (Marshal.GetLastPInvokeError() != Errno.EINTR)
                    throw LinuxException.Last($"read {path}");
            }
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(int fd, byte* into, nint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint write(int fd, byte* from, nint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int close(int fd);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int pipe2(int* ends, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkdir(string path, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rmdir(string path);
}
