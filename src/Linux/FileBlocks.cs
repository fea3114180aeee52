using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>The content of an open regular file, by offsets: its data, its holes, its way to the disk, and reflinks.</summary>
public static unsafe partial class FileBlocks
{
    private const int SEEK_DATA = 3, SEEK_HOLE = 4;
    private const int FALLOC_FL_KEEP_SIZE = 1, FALLOC_FL_PUNCH_HOLE = 2;
    private const uint SYNC_FILE_RANGE_WRITE = 2, SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;
    private const int POSIX_FADV_WILLNEED = 3, POSIX_FADV_DONTNEED = 4;
    private const nuint FICLONERANGE = 0x4020940d;

    /// <summary>Fills the buffer, and returns less than its length only at the file's end.</summary>
    public static int Read(SafeFileHandle file, Span<byte> into, long offset)
    {
        var done = 0;
        while (done < into.Length)
        {
            var count = pread(file, into[done..], into.Length - done, offset + done);
            if (count == 0)
                break;
            done += Counted(count, "read");
        }

        return done;
    }

    /// <summary>Reads the start of a file from the device, and not from the page cache. Returns the number of bytes.</summary>
    public static int ReadDirect(string path)
    {
        const int Bytes = 64 << 10; // a multiple of every page and sector
        using var file = KernelFile.Open(path, KernelFile.ReadOnly | KernelFile.Direct);
        using var aligned = new SharedPages(Bytes);
        return Counted(pread(file, new Span<byte>(aligned.Start, Bytes), Bytes, 0), "read");
    }

    public static void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        for (var done = 0; done < bytes.Length;)
            done += Counted(pwrite(file, bytes[done..], bytes.Length - done, offset + done), "write");
    }

    /// <summary>Writes no bytes. Like any write, that waits for a frozen file system, and fails on one that an error has stopped.</summary>
    public static void WriteNothing(SafeFileHandle file) => Counted(pwrite(file, [0], 0, 0), "write");

    /// <summary>The first offset from this one on that has data; null if no data follows.</summary>
    public static long? FindData(SafeFileHandle file, long offset) => Seek(file, offset, SEEK_DATA);

    /// <summary>The first offset from this one on that is in a hole or at the file's end; null if the file ends before.</summary>
    public static long? FindHole(SafeFileHandle file, long offset) => Seek(file, offset, SEEK_HOLE);

    public static void SetLength(SafeFileHandle file, long length) => Check(ftruncate(file, length), "truncate");

    public static void PunchHole(SafeFileHandle file, long offset, long length) =>
        Check(fallocate(file, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, offset, length), "punch a hole");

    /// <summary>Starts to write the file's dirty pages, so that a later sync has less to wait for.</summary>
    public static void StartWriteback(SafeFileHandle file) => Check(sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE), "write back");

    /// <summary>
    /// Writes the file's dirty pages, which also write-protects them in every shared mapping. It does not make them durable.
    /// </summary>
    public static void WriteBack(SafeFileHandle file) => Check(sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT), "write back");

    /// <summary>Starts to read a range into the page cache.</summary>
    public static void Prefetch(SafeFileHandle file, long offset, long length)
    {
        if (posix_fadvise(file, offset, length, POSIX_FADV_WILLNEED) is not 0 and var errno)
            throw new LinuxException("read ahead", errno);
    }

    /// <summary>Drops the file's clean pages, so that the next read comes from the disk.</summary>
    /// <remarks>The length 0 means the rest of the file.</remarks>
    public static void DropCache(SafeFileHandle file, long offset = 0, long length = 0)
    {
        if (posix_fadvise(file, offset, length, POSIX_FADV_DONTNEED) is not 0 and var errno)
            throw new LinuxException("drop cached pages", errno);
    }

    /// <summary>
    /// Lets a file share all blocks of another one, from an offset that is a multiple of the file system's block. False if the file
    /// system cannot do that for these two files.
    /// </summary>
    public static bool TryClone(SafeFileHandle from, SafeFileHandle to, long offset)
    {
        var range = stackalloc long[4] { from.DangerousGetHandle(), 0, 0, offset }; // struct file_clone_range; length 0: to the end
        if (ioctl(to, FICLONERANGE, range) == 0)
            return true;
        if (Marshal.GetLastPInvokeError() is Errno.EOPNOTSUPP or Errno.EXDEV or Errno.EINVAL or Errno.EFBIG or Errno.ETXTBSY or Errno.EPERM
            or Errno.EAGAIN)
            return false;
        throw LinuxException.Last("clone");
    }

    private static long? Seek(SafeFileHandle file, long offset, int whence) =>
        lseek(file, offset, whence) is >= 0 and var found ? found
        : Marshal.GetLastPInvokeError() == Errno.ENXIO ? null
        : throw LinuxException.Last("seek");

    private static int Counted(nint count, string operation) =>
        count >= 0 ? (int)count : Marshal.GetLastPInvokeError() == Errno.EINTR ? 0 : throw LinuxException.Last(operation);

    private static void Check(int result, string operation)
    {
        if (result != 0)
            throw LinuxException.Last(operation);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint pread(SafeFileHandle fd, Span<byte> buffer, nint count, long offset);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint pwrite(SafeFileHandle fd, ReadOnlySpan<byte> buffer, nint count, long offset);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long lseek(SafeFileHandle fd, long offset, int whence);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ftruncate(SafeFileHandle fd, long length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle fd, int mode, long offset, long length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sync_file_range(SafeFileHandle fd, long offset, long count, uint flags);

    [LibraryImport("libc")]
    private static partial int posix_fadvise(SafeFileHandle fd, long offset, long length, int advice);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, long* argument);
}
