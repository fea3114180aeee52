using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>The changes that the watch of a directory reports. The values are masks of inotify(7).</summary>
public enum DirectoryEvents
{
    /// <summary>A file in it is written, created or moved in: IN_MODIFY, IN_MOVED_TO and IN_CREATE.</summary>
    Writes = 0x2 | 0x80 | 0x100,

    /// <summary>
    /// The directory or an entry appears, moves, goes or gets other attributes: IN_ATTRIB, IN_MOVE, IN_CREATE, IN_DELETE, IN_DELETE_SELF
    /// and IN_MOVE_SELF.
    /// </summary>
    Entries = 0x4 | 0xc0 | 0x100 | 0x200 | 0x400 | 0x800,
}

/// <summary>Reports changes of files, inotify(7).</summary>
public sealed partial class Inotify : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const uint Modified = 0x2;
    private const int HeaderLength = 16;

    private readonly SafeFileHandle descriptor;

    public Inotify()
    {
        descriptor = inotify_init1(CloseOnExec);
        if (descriptor.IsInvalid)
            throw LinuxException.Last("inotify_init1");
    }

    /// <summary>
    /// Returns the number that identifies the watch in events. The same directory gets the same number again, and then reports the
    /// events of the last call.
    /// </summary>
    public int WatchDirectory(string path, DirectoryEvents events)
    {
        var watch = inotify_add_watch(descriptor, path, (uint)events);
        return watch >= 0 ? watch : throw LinuxException.Last($"inotify_add_watch {path}");
    }

    /// <summary>Becomes readable when there is an event.</summary>
    public SafeFileHandle Descriptor => descriptor;

    /// <summary>Watches writes to a file, including the kernel's.</summary>
    public int WatchFile(string path)
    {
        var watch = inotify_add_watch(descriptor, path, Modified);
        return watch >= 0 ? watch : throw LinuxException.Last($"inotify_add_watch {path}");
    }

    /// <summary>
    /// Ends a watch, for which the reader gets one last event. The watch of a directory that was removed has already ended.
    /// </summary>
    public void Unwatch(int watch) => _ = inotify_rm_watch(descriptor, watch);

    /// <summary>Blocks the thread until there are events, and fills in their watches. False when closed.</summary>
    public bool Read(Span<byte> buffer, List<int> watches)
    {
        watches.Clear();
        nint length;
        do
            length = read(descriptor, buffer, (nuint)buffer.Length);
        while (length < 0 && Marshal.GetLastPInvokeError() == Errno.EINTR);
        if (length < 0)
            throw LinuxException.Last("read inotify");
        for (var at = 0; at + HeaderLength <= length;)
        {
            watches.Add(BinaryPrimitives.ReadInt32LittleEndian(buffer[at..]));
            at += HeaderLength + BinaryPrimitives.ReadInt32LittleEndian(buffer[(at + 12)..]);
        }

        return length > 0;
    }

    public void Dispose() => descriptor.Dispose();

    [LibraryImport("libc", SetLastError = true)]
    private static partial SafeFileHandle inotify_init1(int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int inotify_add_watch(SafeFileHandle fd, string path, uint mask);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int inotify_rm_watch(SafeFileHandle fd, int watch);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(SafeFileHandle fd, Span<byte> buffer, nuint count);
}
