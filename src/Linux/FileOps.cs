using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>
/// File-system calls that .NET does not have. They work relative to a directory descriptor and do not follow a link in the last component.
/// </summary>
public static partial class FileOps
{
    private const int O_WRONLY = 1, O_CREAT = 0x40, O_EXCL = 0x80, O_DSYNC = 0x1000;
    private const int O_CLOEXEC = 0x80000, O_PATH = 0x200000;
    private const int AT_FDCWD = -100, AT_SYMLINK_NOFOLLOW = 0x100, AT_REMOVEDIR = 0x200, AT_EMPTY_PATH = 0x1000;
    private const uint STATX_BASIC_STATS = 0x7ff;

    private static int O_DIRECTORY => KernelFile.Directory;
    private static int O_NOFOLLOW { get; } = ByArchitecture.Choose(x64: 0x20000, arm64: 0x8000);

    private const long SYS_openat2 = 437; // the same on every architecture
    private const ulong RESOLVE_NO_XDEV = 0x01, RESOLVE_NO_MAGICLINKS = 0x02, RESOLVE_BENEATH = 0x08, RESOLVE_IN_ROOT = 0x10;

    /// <summary>Opens a directory to work in.</summary>
    public static SafeFileHandle OpenDirectory(string path)
    {
        using var near = ShortenedPath.For(path);
        return Opened(open(near.Text, O_PATH | O_DIRECTORY | O_CLOEXEC, 0), "open", path);
    }

    /// <summary>
    /// Opens the directory that a process whose root is <paramref name="root"/> would find: absolute links and <c>..</c> stay inside.
    /// Null when a component is missing.
    /// </summary>
    public static SafeFileHandle? FindDirectoryInRoot(SafeFileHandle root, string path)
    {
        var (found, errno) = OpenInRoot(root, path, O_PATH | O_DIRECTORY | O_CLOEXEC, RESOLVE_NO_XDEV);
        return found is not null || errno == Errno.ENOENT ? found : throw new LinuxException($"open directory {path}", errno);
    }

    /// <summary>Creates a regular file, which must not exist yet.</summary>
    public static SafeFileHandle CreateFile(SafeFileHandle parent, string name, uint mode) =>
        Opened(openat(parent, name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode), "create", name);

    public static void MakeDirectory(SafeFileHandle parent, string name, uint mode) =>
        Check(mkdirat(parent, name, mode), "mkdir", name);

    public static void MakeSymlink(string target, SafeFileHandle parent, string name) =>
        Check(symlinkat(target, parent, name), "symlink", name);

    public static void MakeHardLink(SafeFileHandle fromParent, string from, SafeFileHandle toParent, string to) =>
        Check(linkat(fromParent, from, toParent, to, 0), "link", to);

    public static void MakeHardLink(string from, string to) => Check(link(from, to), $"link {from} to", to);

    /// <summary>Creates a device, FIFO or socket; <paramref name="mode"/> includes the type bits.</summary>
    public static void MakeNode(SafeFileHandle parent, string name, uint mode, uint major, uint minor) =>
        Check(mknodat(parent, name, mode, MakeDevice(major, minor)), "mknod", name);

    public static void RemoveFile(SafeFileHandle parent, string name) => Check(unlinkat(parent, name, 0), "unlink", name);

    public static void RemoveDirectory(SafeFileHandle parent, string name) => Check(unlinkat(parent, name, AT_REMOVEDIR), "rmdir", name);

    public static void ChangeOwner(SafeFileHandle parent, string name, uint uid, uint gid) =>
        Check(fchownat(parent, name, uid, gid, AT_SYMLINK_NOFOLLOW), "chown", name);

    /// <summary>Sets permission bits; must not be called for a symbolic link, which it would follow.</summary>
    public static void ChangeMode(SafeFileHandle parent, string name, uint mode) =>
        Check(fchmodat(parent, name, mode & 0xfff, 0), "chmod", name);

    /// <summary>Sets access and modification time. Changes a link itself, not its target.</summary>
    public static unsafe void ChangeTime(SafeFileHandle parent, string name, long seconds, long nanoseconds)
    {
        var times = stackalloc long[4] { seconds, nanoseconds, seconds, nanoseconds };
        Check(utimensat(parent, name, times, AT_SYMLINK_NOFOLLOW), "utimensat", name);
    }

    /// <summary>The status of a directory's entry, or null when it does not exist. Does not follow links.</summary>
    public static FileStatus? Status(SafeFileHandle parent, string name)
    {
        if (statx(Fd(parent), name, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, out var x) == 0)
            return FileStatus.From(in x);
        var errno = Marshal.GetLastPInvokeError();
        return errno is Errno.ENOENT or Errno.ENOTDIR ? null : throw new LinuxException($"statx {name}", errno);
    }

    /// <summary>The status of an open file.</summary>
    public static FileStatus Status(SafeFileHandle file) =>
        statx(Fd(file), "", AT_EMPTY_PATH, STATX_BASIC_STATS, out var x) == 0
            ? FileStatus.From(in x)
            : throw LinuxException.Last("statx an open file");

    /// <summary>The status of a file, or null when it does not exist. Does not follow links.</summary>
    public static FileStatus? Status(string path)
    {
        using var near = ShortenedPath.For(path);
        if (statx(AT_FDCWD, near.Text, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, out var x) == 0)
            return FileStatus.From(in x);
        var errno = Marshal.GetLastPInvokeError();
        return errno is Errno.ENOENT or Errno.ENOTDIR ? null : throw new LinuxException($"statx {path}", errno);
    }

    /// <summary>As <see cref="Status(string)"/>, with the allocated blocks.</summary>
    public static InodeStatus? InodeStatusOf(string path)
    {
        using var near = ShortenedPath.For(path);
        if (statx(AT_FDCWD, near.Text, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, out var x) == 0)
            return InodeStatus.From(in x);
        var errno = Marshal.GetLastPInvokeError();
        return errno is Errno.ENOENT or Errno.ENOTDIR ? null : throw new LinuxException($"statx {path}", errno);
    }

    /// <summary>The target of a symbolic link, unresolved.</summary>
    public static unsafe string ReadLink(string path)
    {
        const int maxLength = 4096; // PATH_MAX
        var buffer = stackalloc byte[maxLength];
        using var near = ShortenedPath.For(path);
        var length = readlink(near.Text, buffer, maxLength);
        return length < 0 ? throw LinuxException.Last($"readlink {path}") : FileNames.Read(new(buffer, (int)length));
    }

    /// <summary>Opens or creates a private file whose writes return when their data is on the disk.</summary>
    public static SafeFileHandle OpenSynced(string path) =>
        Opened(open(path, O_WRONLY | O_CREAT | O_DSYNC | O_NOFOLLOW | O_CLOEXEC, 0b110_000_000), "open", path);

    /// <summary>Writes a file's data to disk.</summary>
    public static void Sync(SafeFileHandle file, string name) => Check(fsync(file), "fsync", name);

    /// <summary>Writes a directory's entries to disk, so that a rename in it survives a power cut.</summary>
    public static void SyncDirectory(string path)
    {
        using var fd = Opened(open(path, O_DIRECTORY | O_CLOEXEC, 0), "open", path);
        Check(fsync(fd), "fsync", path);
    }

    /// <summary>Writes everything of the file system that holds <paramref name="path"/> to disk.</summary>
    public static void SyncFileSystem(string path)
    {
        using var fd = Opened(open(path, O_DIRECTORY | O_CLOEXEC, 0), "open", path);
        Check(syncfs(fd), "syncfs", path);
    }

    // The bit layout of glibc's makedev.
    private static ulong MakeDevice(uint major, uint minor) =>
        ((ulong)(major & 0xfffff000) << 32) | ((ulong)(major & 0xfff) << 8) | ((ulong)(minor & 0xffffff00) << 12) | (minor & 0xff);

    private static int Fd(SafeFileHandle handle) => (int)handle.DangerousGetHandle();

    private static SafeFileHandle Opened(int fd, string operation, string subject) =>
        fd < 0 ? throw LinuxException.Last($"{operation} {subject}") : new(fd, ownsHandle: true);

    private static void Check(int result, string operation, string subject)
    {
        if (result == -1)
            throw LinuxException.Last($"{operation} {subject}");
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct OpenHow
    {
        public ulong Flags, Mode, Resolve;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int open(string path, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int openat(SafeFileHandle dir, string path, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial long syscall(long number, int dir, byte* path, OpenHow* how, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int mkdirat(SafeFileHandle dir, string path, uint mode);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int symlinkat(string target, SafeFileHandle dir, string path);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int link(string from, string to);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int linkat(SafeFileHandle fromDir, string from, SafeFileHandle toDir, string to, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int mknodat(SafeFileHandle dir, string path, uint mode, ulong device);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int unlinkat(SafeFileHandle dir, string path, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int fchownat(SafeFileHandle dir, string path, uint uid, uint gid, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int fchmodat(SafeFileHandle dir, string path, uint mode, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static unsafe partial int utimensat(SafeFileHandle dir, string path, long* times, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int statx(int dir, string path, int flags, uint mask, out Statx status);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static unsafe partial nint readlink(string path, byte* buffer, nint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fsync(SafeFileHandle fd);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(SafeFileHandle fd);
}
