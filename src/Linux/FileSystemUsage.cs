using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>The size of a file system and the space available to unprivileged users, from statvfs(3).</summary>
/// <param name="Inodes">0 on file systems that allocate inodes as they need them, such as btrfs.</param>
public readonly partial record struct FileSystemUsage(long Bytes, long AvailableBytes, long Inodes, long AvailableInodes, long Id)
{
    /// <summary>Reads the file system that holds the path.</summary>
    public static unsafe FileSystemUsage Read(string path)
    {
        // The same on x86-64 and arm64: f_bsize, f_frsize, f_blocks, f_bfree, f_bavail, f_files, f_ffree, f_favail, f_fsid and more.
        var status = stackalloc long[16];
        return statvfs(path, status) == 0
            ? new(status[2] * status[1], status[4] * status[1], status[5], status[7], status[8])
            : throw LinuxException.Last($"statvfs {path}");
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int statvfs(string path, long* status);
}
