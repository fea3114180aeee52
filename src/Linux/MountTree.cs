using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Mounts that are not attached to a directory yet and are held by descriptor (the mount API of Linux 5.2). They are created with the
/// host's paths and attached later inside a container's root, so that no symbolic link of an image can redirect them.
/// </summary>
public static unsafe partial class MountTree
{
    public const ulong AttrReadOnly = 1;
    private const ulong AttrAccessTime = 0x70;
    private const ulong AttrIdMap = 0x100000;

    private const nint OpenTreeNumber = 428;
    private const nint MoveMountNumber = 429;
    private const nint FromItself = 4;
    private const nint ToFollowsLinks = 0x10;
    private const nint FsOpenNumber = 430;
    private const nint FsConfigNumber = 431;
    private const nint FsMountNumber = 432;
    private const nint MountSetAttrNumber = 442;
    private const int AtCwd = -100;
    private const uint AtEmptyPath = 0x1000;
    private const uint AtRecursive = 0x8000;
    private const uint CloneTree = 1;
    private const uint CloseOnExecTree = 0x80000;
    private const nint SetFlag = 0;
    private const nint SetString = 1;
    private const nint Create = 6;
    private const nint FsCloseOnExec = 1;

    /// <summary>The reason why this kernel cannot give a container with a user namespace its root; null if its version can.</summary>
    public static string? FindMappedOverlayProblem() => Environment.OSVersion.Version is var kernel && kernel < new Version(5, 19)
        ? $"overlayfs takes ID-mapped layers from Linux 5.19 on, and this kernel is {kernel.Major}.{kernel.Minor}"
        : null;

    /// <summary>Copies what is mounted at a host path (open_tree(2)).</summary>
    public static SafeFileHandle Copy(string source, bool recursive)
    {
        var flags = CloneTree | CloseOnExecTree | (recursive ? AtRecursive : 0);
        fixed (byte* path = Utf8(source))
        {
            var fd = syscall(OpenTreeNumber, AtCwd, (nint)path, (nint)flags, 0, 0);
            return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last($"open_tree {source}");
        }
    }

    /// <summary>Sets MOUNT_ATTR_* flags on a detached mount (mount_setattr(2), Linux 5.12).</summary>
    public static void SetAttributes(SafeFileHandle tree, ulong set, ulong clear, bool recursive, string subject)
    {
        // The settings of access times exclude each other, so the kernel wants the old one cleared explicitly.
        if (((set | clear) & AttrAccessTime) != 0)
            clear |= AttrAccessTime;
        var attributes = stackalloc ulong[4] { set, clear, 0, 0 };
        fixed (byte* empty = Utf8(""))
        {
            var flags = AtEmptyPath | (recursive ? AtRecursive : 0);
            if (syscall(MountSetAttrNumber, (int)tree.DangerousGetHandle(), (nint)empty, (nint)flags, (nint)attributes, 32) == -1)
                throw LinuxException.Last($"mount_setattr {subject}");
        }
        GC.KeepAlive(tree);
    }

    /// <summary>
    /// Shows the mount's owners through a user namespace's mapping (MOUNT_ATTR_IDMAP): a file that belongs to id N in the source belongs to
    /// the namespace's id N here. Fails with EINVAL if the file system does not support it.
    /// </summary>
    public static void MapOwners(SafeFileHandle tree, SafeFileHandle userNamespace, bool recursive, string subject)
    {
        var attributes = stackalloc ulong[4] { AttrIdMap, 0, 0, (ulong)userNamespace.DangerousGetHandle() };
        fixed (byte* empty = Utf8(""))
        {
            var flags = AtEmptyPath | (recursive ? AtRecursive : 0);
            if (syscall(MountSetAttrNumber, (int)tree.DangerousGetHandle(), (nint)empty, (nint)flags, (nint)attributes, 32) == -1)
                throw LinuxException.Last($"map the owners of {subject}");
        }
        GC.KeepAlive(tree);
        GC.KeepAlive(userNamespace);
    }

    /// <summary>
    /// Creates a file system from keys and values (an empty value makes a flag) without attaching it to a directory (fsopen(2),
    /// fsconfig(2), fsmount(2)).
    /// </summary>
    public static SafeFileHandle New(string type, IEnumerable<KeyValuePair<string, string>> options)
    {
        using var context = OpenContext(type);
        var fd = (int)context.DangerousGetHandle();
        foreach (var (key, value) in options)
        {
            fixed (byte* name = Utf8(key), text = Utf8(value))
            {
                var (command, argument) = value.Length == 0 ? (SetFlag, 0) : (SetString, (nint)text);
                if (syscall(FsConfigNumber, fd, command, (nint)name, argument, 0) == -1)
                    throw LinuxException.Last($"fsconfig {type} {key}={value}");
            }
        }
        if (syscall(FsConfigNumber, fd, Create, 0, 0, 0) == -1)
            throw LinuxException.Last($"fsconfig {type} create");
        var mount = syscall(FsMountNumber, fd, 1, 0, 0, 0);
        return mount >= 0 ? new SafeFileHandle(mount, ownsHandle: true) : throw LinuxException.Last($"fsmount {type}");
    }

    /// <summary>
    /// Attaches the mount to a path in this thread's mount namespace; a link at the end of the path is followed (move_mount(2)).
    /// </summary>
    public static void Attach(SafeFileHandle tree, string target)
    {
        fixed (byte* empty = Utf8(""), path = Utf8(target))
        {
            if (syscall(MoveMountNumber, (int)tree.DangerousGetHandle(), (nint)empty, AtCwd, (nint)path, FromItself | ToFollowsLinks) == -1)
                throw LinuxException.Last($"mount on {target}");
        }
        GC.KeepAlive(tree);
    }

    private static SafeFileHandle OpenContext(string type)
    {
        fixed (byte* name = Utf8(type))
        {
            var fd = syscall(FsOpenNumber, (nint)name, FsCloseOnExec, 0, 0, 0);
            return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last($"fsopen {type}");
        }
    }

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text + '\0');

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d, nint e);
}
