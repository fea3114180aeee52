using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>The attributes of a file that is open, or pinned by <see cref="Inodes.Pin"/>.</summary>
public static partial class ExtendedAttributes
{
    private const int MaxBytes = 65536; // XATTR_LIST_MAX and XATTR_SIZE_MAX

    /// <summary>The names of all attributes, in ordinal order.</summary>
    public static string[] List(SafeFileHandle file)
    {
        if (Fetch(file, null) is not { Length: > 0 } list)
            return [];
        var names = FileNames.Read(list).Split('\0', StringSplitOptions.RemoveEmptyEntries);
        Array.Sort(names, StringComparer.Ordinal);
        return names;
    }

    /// <summary>The value, or null when the file does not have the attribute.</summary>
    public static byte[]? Get(SafeFileHandle file, string attribute) => Fetch(file, attribute);

    public static void Set(SafeFileHandle file, string attribute, ReadOnlySpan<byte> value)
    {
        if (fsetxattr(file, attribute, value, value.Length, 0) != 0
            && (!Inodes.WasPinned() || setxattr(FileOps.PathOf(file), attribute, value, value.Length, 0) != 0))
            throw LinuxException.Last($"setxattr {attribute}");
    }

    public static void Remove(SafeFileHandle file, string attribute)
    {
        if (fremovexattr(file, attribute) != 0 && (!Inodes.WasPinned() || removexattr(FileOps.PathOf(file), attribute) != 0))
            throw LinuxException.Last($"removexattr {attribute}");
    }

    /// <summary>An attribute's value, or without an attribute the list of names.</summary>
    private static byte[]? Fetch(SafeFileHandle file, string? attribute)
    {
        Span<byte> buffer = stackalloc byte[512];
        var size = Fetch(file, attribute, buffer);
        if (size < 0 && Marshal.GetLastPInvokeError() == Errno.ERANGE)
        {
            buffer = new byte[MaxBytes];
            size = Fetch(file, attribute, buffer);
        }

        return size >= 0 ? buffer[..(int)size].ToArray()
            : Marshal.GetLastPInvokeError() is Errno.ENODATA or Errno.EOPNOTSUPP ? null
            : throw LinuxException.Last(attribute is null ? "listxattr" : $"getxattr {attribute}");
    }

    private static nint Fetch(SafeFileHandle file, string? attribute, Span<byte> into)
    {
        var size = attribute is null ? flistxattr(file, into, into.Length) : fgetxattr(file, attribute, into, into.Length);
        return size >= 0 || !Inodes.WasPinned() ? size
            : attribute is null ? listxattr(FileOps.PathOf(file), into, into.Length)
            : getxattr(FileOps.PathOf(file), attribute, into, into.Length);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint flistxattr(SafeFileHandle fd, Span<byte> list, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint listxattr(string path, Span<byte> list, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint fgetxattr(SafeFileHandle fd, string name, Span<byte> value, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial nint getxattr(string path, string name, Span<byte> value, nint size);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int fsetxattr(SafeFileHandle fd, string name, ReadOnlySpan<byte> value, nint size, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int setxattr(string path, string name, ReadOnlySpan<byte> value, nint size, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int fremovexattr(SafeFileHandle fd, string name);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int removexattr(string path, string name);
}
