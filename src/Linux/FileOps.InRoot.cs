using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>Resolves paths as a process with another root sees them, across mounts.</summary>
public static partial class FileOps
{
    private const int O_NONBLOCK = 0x800;

    /// <summary>
    /// Opens what a process whose root is <paramref name="root"/> finds at a path, without access to its content (O_PATH). Absolute links
    /// and <c>..</c> stay inside the root, mounts are crossed, and links of /proc are refused. Null when nothing exists there.
    /// </summary>
    /// <param name="path">With or without a leading slash; empty is the root itself.</param>
    public static SafeFileHandle? FindInRoot(SafeFileHandle root, string path, FinalSymlink last)
    {
        var (found, errno) = OpenInRoot(root, path, O_PATH | O_CLOEXEC | (last == FinalSymlink.Kept ? O_NOFOLLOW : 0), 0);
        return found is not null || errno is Errno.ENOENT or Errno.ENOTDIR ? found : throw new LinuxException($"open {path}", errno);
    }

    /// <summary>Opens a directory in an open one. Does not follow a link.</summary>
    public static SafeFileHandle OpenDirectory(SafeFileHandle parent, string name) =>
        Opened(openat(parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC, 0), "open", name);

    /// <summary>Opens a file for reading. Does not follow a link, and does not block on a FIFO.</summary>
    public static SafeFileHandle OpenForReading(SafeFileHandle parent, string name) =>
        Opened(openat(parent, name, O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0), "open", name);

    /// <summary>Opens a file for reading. Does not follow a link at the end, and does not block on a FIFO.</summary>
    public static FileStream OpenForReading(string path)
    {
        using var near = ShortenedPath.For(path);
        return new(Opened(open(near.Text, O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0), "open", path), FileAccess.Read);
    }

    /// <summary>The path of an open descriptor in /proc. It leads to exactly this file, wherever the file is mounted.</summary>
    public static string PathOf(SafeFileHandle handle) => $"/proc/self/fd/{Fd(handle)}";

    /// <summary>Renames a file of any kind within its file system, and replaces an existing one.</summary>
    public static void Rename(string from, string to) => Check(rename(from, to), $"rename {from} to", to);

    /// <summary>
    /// A path above 4 KiB is opened by steps. Links in its later parts that lead above such a part are refused (EXDEV), because the kernel
    /// no longer knows the root there.
    /// </summary>
    private static (SafeFileHandle? Found, int Errno) OpenInRoot(SafeFileHandle root, string path, int flags, ulong resolve)
    {
        SafeFileHandle? above = null;
        try
        {
            while (ShortenedPath.FindSplit(path) is > 0 and var cut)
            {
                var (next, errno) = Open(path[..cut], O_PATH | O_DIRECTORY | O_CLOEXEC);
                if (next is null)
                    return (null, errno);
                above?.Dispose();
                (above, path) = (next, path[cut..].TrimStart('/'));
            }

            return Open(path, flags);
        }
        finally
        {
            above?.Dispose();
        }

        unsafe (SafeFileHandle?, int) Open(string part, int how)
        {
            var request = new OpenHow
            {
                Flags = (ulong)(uint)how, Resolve = resolve | RESOLVE_NO_MAGICLINKS | (above is null ? RESOLVE_IN_ROOT : RESOLVE_BENEATH),
            };
            fixed (byte* name = FileNames.Bytes((part.Length == 0 ? "." : part) + "\0"))
            {
                var fd = syscall(SYS_openat2, Fd(above ?? root), name, &request, sizeof(OpenHow));
                return fd >= 0 ? (new((nint)fd, ownsHandle: true), 0) : (null, Marshal.GetLastPInvokeError());
            }
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int rename(string from, string to);
}

/// <summary>The handling of a symbolic link in the last component of a path.</summary>
public enum FinalSymlink
{
    Followed,
    Kept,
}
