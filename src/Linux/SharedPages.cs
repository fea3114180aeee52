using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>Memory that this process shares with the children that it forks, or with a file (MAP_SHARED).</summary>
public sealed unsafe partial class SharedPages : IDisposable
{
    private const int ProtReadWrite = 3;
    private const int MapShared = 1, MapSharedAnonymous = 0x21;

    private readonly nint size;
    private nint start;

    /// <summary>Zeroed memory.</summary>
    public SharedPages(int bytes)
        : this(bytes, MapSharedAnonymous, -1)
    {
    }

    /// <summary>The start of a file.</summary>
    internal SharedPages(SafeFileHandle file, int bytes)
        : this(bytes, MapShared, (int)file.DangerousGetHandle())
    {
    }

    private SharedPages(int bytes, int flags, int fd)
    {
        size = bytes;
        start = mmap(0, size, ProtReadWrite, flags, fd, 0);
        if (start == -1)
            throw LinuxException.Last("mmap shared memory");
    }

    /// <summary>Valid until this object is disposed.</summary>
    public byte* Start => (byte*)start;

    public void Dispose()
    {
        if (start != 0 && munmap(start, size) == -1)
            throw LinuxException.Last("munmap shared memory");
        start = 0;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint mmap(nint address, nint length, int protection, int flags, int fd, nint offset);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int munmap(nint address, nint length);
}
