using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>
/// Opens and changes files in a tree that another program changes at the same time. No call follows a link, and a name that has gone or
/// changed its kind gives null. The calls that take one descriptor also accept a pinned file.
/// </summary>
public static unsafe partial class Inodes
{
    private const int O_CREAT = 0x40, O_EXCL = 0x80, O_NOATIME = 0x40000;
    private const int AT_FDCWD = -100, AT_SYMLINK_NOFOLLOW = 0x100, AT_EMPTY_PATH = 0x1000;
    private const uint STATX_BASIC_STATS = 0x7ff, RENAME_NOREPLACE = 1, RENAME_EXCHANGE = 2, OwnerOnly = 0x180;

    private static int O_NOFOLLOW { get; } = ByArchitecture.Choose(x64: 0x20000, arm64: 0x8000);

    public static InodeStatus? Status(SafeFileHandle parent, string name) =>
        statx(parent, name, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, out var x) == 0 ? InodeStatus.From(in x)
        : Marshal.GetLastPInvokeError() == Errno.ENOENT ? null
        : throw LinuxException.Last($"statx {name}");

    public static InodeStatus Status(SafeFileHandle file) =>
        statx(file, "", AT_EMPTY_PATH, STATX_BASIC_STATS, out var x) == 0 ? InodeStatus.From(in x) : throw LinuxException.Last("statx");

    /// <summary>
    /// Holds a file of any kind without opening it (O_PATH). Opening a name could block on a FIFO or start a device that has just taken
    /// the place of a regular file: pin it, check its kind, and then call <see cref="OpenPinned"/>.
    /// </summary>
    public static SafeFileHandle? Pin(SafeFileHandle parent, string name) =>
        Found(openat(Number(parent), name, KernelFile.PathOnly | O_NOFOLLOW | KernelFile.CloseOnExec, 0), name);

    /// <summary>Opens a pinned regular file. Reading it does not change its access time.</summary>
    public static SafeFileHandle OpenPinned(SafeFileHandle pinned, FileAccess access)
    {
        var fd = OpenQuietly(AT_FDCWD, FileOps.PathOf(pinned), access == FileAccess.Read ? KernelFile.ReadOnly : KernelFile.ReadWrite);
        return fd >= 0 ? new(fd, ownsHandle: true) : throw LinuxException.Last("open");
    }

    /// <summary>Opens a directory for reading. Listing it does not change its access time.</summary>
    public static SafeFileHandle? OpenDirectory(SafeFileHandle parent, string name) =>
        Found(OpenQuietly(Number(parent), name, KernelFile.Directory | O_NOFOLLOW), name);

    /// <summary>Creates a regular file for reading and writing by its owner. Null when the name exists.</summary>
    public static SafeFileHandle? Create(SafeFileHandle parent, string name)
    {
        var fd = openat(Number(parent), name, KernelFile.ReadWrite | O_CREAT | O_EXCL | KernelFile.CloseOnExec, OwnerOnly);
        return fd >= 0 ? new(fd, ownsHandle: true)
            : Marshal.GetLastPInvokeError() == Errno.EEXIST ? null
            : throw LinuxException.Last($"create {name}");
    }

    /// <summary>The target of a pinned symbolic link.</summary>
    public static string ReadLink(SafeFileHandle pinned)
    {
        Span<byte> target = stackalloc byte[4096]; // PATH_MAX
        var length = readlinkat(pinned, "", target, target.Length);
        return length < 0 ? throw LinuxException.Last("readlink") : FileNames.Read(target[..(int)length]);
    }

    /// <summary>The kernel also clears the file's capabilities and its set-id bits.</summary>
    public static void SetOwner(SafeFileHandle file, uint uid, uint gid)
    {
        if (fchownat(file, "", uid, gid, AT_EMPTY_PATH) != 0)
            throw LinuxException.Last("chown");
    }

    public static void SetPermissions(SafeFileHandle file, uint permissions)
    {
        if (fchmod(file, permissions) != 0 && (!WasPinned() || chmod(FileOps.PathOf(file), permissions) != 0))
            throw LinuxException.Last("chmod");
    }

    public static void SetTimes(SafeFileHandle file, Timespec accessed, Timespec modified)
    {
        var times = stackalloc long[4] { accessed.Seconds, accessed.Nanoseconds, modified.Seconds, modified.Nanoseconds };
        if (futimens(file, times) != 0 && (!WasPinned() || utimensat(AT_FDCWD, FileOps.PathOf(file), times, 0) != 0))
            throw LinuxException.Last("utimensat");
    }

    /// <summary>Renames a file or a directory, unless the new name exists.</summary>
    public static void RenameToNew(string from, string to)
    {
        if (renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) != 0)
            throw LinuxException.Last($"rename {from} to {to}");
    }

    /// <summary>Gives each of two files or directories the other's name, atomically.</summary>
    public static void Exchange(string one, string other)
    {
        if (renameat2(AT_FDCWD, one, AT_FDCWD, other, RENAME_EXCHANGE) != 0)
            throw LinuxException.Last($"exchange {one} and {other}");
    }

    /// <summary>Whether the last call refused its descriptor as pinned. The descriptor's path in /proc then leads to the file.</summary>
    internal static bool WasPinned() => Marshal.GetLastPInvokeError() == Errno.EBADF;

    // Only root and a file's owner may ask for O_NOATIME.
    private static int OpenQuietly(int parent, string name, int flags)
    {
        var fd = openat(parent, name, flags | O_NOATIME | KernelFile.CloseOnExec, 0);
        return fd < 0 && Marshal.GetLastPInvokeError() == Errno.EPERM ? openat(parent, name, flags | KernelFile.CloseOnExec, 0) : fd;
    }

    private static SafeFileHandle? Found(int fd, string name) =>
        fd >= 0 ? new(fd, ownsHandle: true)
        : Marshal.GetLastPInvokeError() is Errno.ENOENT or Errno.ENOTDIR or Errno.ELOOP ? null
        : throw LinuxException.Last($"open {name}");

    private static int Number(SafeFileHandle handle) => (int)handle.DangerousGetHandle();

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int openat(int dir, string path, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int statx(SafeFileHandle dir, string path, int flags, uint mask, out Statx status);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint readlinkat(SafeFileHandle dir, string path, Span<byte> buffer, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int fchownat(SafeFileHandle dir, string path, uint uid, uint gid, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchmod(SafeFileHandle fd, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int chmod(string path, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int futimens(SafeFileHandle fd, long* times);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int utimensat(int dir, string path, long* times, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int renameat2(int fromDir, string from, int toDir, string to, uint flags);
}
