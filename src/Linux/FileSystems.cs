using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>The magic numbers of statfs(2). Other file systems have values without a name.</summary>
public enum FileSystemMagic : long
{
    Ext4 = 0xef53,
    Xfs = 0x58465342,
    Btrfs = 0x9123683e,
    Zfs = 0x2fc12fc1,
}

/// <summary>Calls for the file system of a directory that is open for reading.</summary>
public static unsafe partial class FileSystems
{
    /// <summary>The inode of the empty directory that a btrfs snapshot has in the place of a nested subvolume.</summary>
    public const ulong OmittedSubvolumeInode = 2;

    private const ulong SubvolumeInode = 256;
    private const nuint BTRFS_IOC_SNAP_CREATE = 0x50009401, BTRFS_IOC_SNAP_DESTROY = 0x5000940f;

    public static SafeFileHandle OpenDirectory(string path) => KernelFile.Open(path, KernelFile.Directory);

    public static FileSystemMagic Magic(SafeFileHandle directory) => (FileSystemMagic)Status(directory).Type;

    internal static long BlockBytes(SafeFileHandle directory) => Status(directory).BlockBytes;

    /// <summary>Writes everything to disk. It also reports the write errors that occurred since the directory was opened.</summary>
    public static void Sync(SafeFileHandle directory)
    {
        if (syncfs(directory) != 0)
            throw LinuxException.Last("syncfs");
    }

    public static bool IsSubvolume(SafeFileHandle directory) =>
        Magic(directory) == FileSystemMagic.Btrfs && Inodes.Status(directory).Inode == SubvolumeInode;

    /// <summary>Makes a writable snapshot of a btrfs subvolume.</summary>
    public static void CreateSnapshot(SafeFileHandle subvolume, SafeFileHandle parent, string name) =>
        CallBtrfs(parent, BTRFS_IOC_SNAP_CREATE, subvolume.DangerousGetHandle(), name);

    public static void DeleteSnapshot(SafeFileHandle parent, string name) => CallBtrfs(parent, BTRFS_IOC_SNAP_DESTROY, 0, name);

    private static (long Type, long BlockBytes) Status(SafeFileHandle directory)
    {
        var status = stackalloc long[16]; // f_type and f_bsize come first
        return fstatfs(directory, status) == 0 ? (status[0], status[1]) : throw LinuxException.Last("statfs");
    }

    private static void CallBtrfs(SafeFileHandle parent, nuint request, long fd, string name)
    {
        var arguments = new byte[4096]; // struct btrfs_ioctl_vol_args: a descriptor and a name
        MemoryMarshal.Write(arguments, in fd);
        FileNames.Bytes(name).CopyTo(arguments, sizeof(long));
        if (ioctl(parent, request, arguments) != 0)
            throw LinuxException.Last($"btrfs snapshot {name}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fstatfs(SafeFileHandle fd, long* status);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(SafeFileHandle fd);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, Span<byte> argument);
}
