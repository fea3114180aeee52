using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>Extended attributes of a file or of a link itself, xattr(7).</summary>
public static partial class ExtendedAttributes
{
    /// <summary>Sets an attribute of an entry of an open directory.</summary>
    public static void Set(SafeFileHandle parent, string name, string attribute, ReadOnlySpan<byte> value) =>
        Set(PathOf(parent, name), attribute, value);

    /// <summary>
    /// The same, but skips an attribute that the file system does not support (user.* on a link, ACLs on tmpfs), as tar and Docker do when
    /// they unpack.
    /// </summary>
    public static void SetIfSupported(SafeFileHandle parent, string name, string attribute, ReadOnlySpan<byte> value)
    {
        try
        {
            Set(parent, name, attribute, value);
        }
        catch (LinuxException e) when (e.Errno == Errno.EOPNOTSUPP)
        {
            // nothing was set
        }
    }

    public static void Set(string path, string attribute, ReadOnlySpan<byte> value)
    {
        using var near = ShortenedPath.For(path);
        if (lsetxattr(near.Text, attribute, value, value.Length, 0) == -1)
            throw LinuxException.Last($"setxattr {attribute} on {path}");
    }

    /// <summary>The value, or null when the file does not have the attribute or the file system does not support it.</summary>
    public static byte[]? Get(string path, string attribute)
    {
        using var near = ShortenedPath.For(path);
        Span<byte> buffer = stackalloc byte[256];
        var size = lgetxattr(near.Text, attribute, buffer, buffer.Length);
        if (size >= 0)
            return buffer[..(int)size].ToArray();
        var errno = Marshal.GetLastPInvokeError();
        if (errno is Errno.ENODATA or Errno.EOPNOTSUPP)
            return null;
        if (errno != Errno.ERANGE)
            throw new LinuxException($"getxattr {attribute} of {path}", errno);
        var large = new byte[65536]; // XATTR_SIZE_MAX
        size = lgetxattr(near.Text, attribute, large, large.Length);
        return size < 0 ? throw LinuxException.Last($"getxattr {attribute} of {path}") : large[..(int)size];
    }

    /// <summary>The names of all attributes, in ordinal order.</summary>
    public static string[] List(string path)
    {
        using var near = ShortenedPath.For(path);
        Span<byte> buffer = stackalloc byte[1024];
        var size = llistxattr(near.Text, buffer, buffer.Length);
        if (size == 0)
            return [];
        if (size < 0)
        {
            var errno = Marshal.GetLastPInvokeError();
            if (errno == Errno.EOPNOTSUPP)
                return [];
            if (errno != Errno.ERANGE)
                throw new LinuxException($"listxattr of {path}", errno);
            buffer = new byte[65536]; // XATTR_LIST_MAX
            size = llistxattr(near.Text, buffer, buffer.Length);
            if (size < 0)
                throw LinuxException.Last($"listxattr of {path}");
        }
        var names = FileNames.Read(buffer[..(int)size]).Split('\0', StringSplitOptions.RemoveEmptyEntries);
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    }

    // setxattrat exists only since Linux 6.13. The path through /proc leads to exactly this directory, and a link in the last component is
    // not followed.
    private static string PathOf(SafeFileHandle parent, string name) => $"/proc/self/fd/{parent.DangerousGetHandle()}/{name}";

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int lsetxattr(string path, string name, ReadOnlySpan<byte> value, nint size, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint lgetxattr(string path, string name, Span<byte> value, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint llistxattr(string path, Span<byte> list, nint size);
}
