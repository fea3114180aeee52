using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>
/// Lists and deletes directory trees that a container has made: their names may be any bytes, and their depth has no limit.
/// <c>System.IO</c> misses some of them, and so cannot delete the directory either.
/// </summary>
public static partial class FileTree
{
    private const int AT_REMOVEDIR = 0x200;
    private const int MaxDeletedAtOnce = 32_768;

    private static int SYS_getdents64 { get; } = ByArchitecture.Choose(x64: 217, arm64: 61);

    /// <summary>The names in a directory, in the file system's order.</summary>
    public static List<string> Names(string folder)
    {
        using var handle = FileOps.OpenDirectory(folder);
        return Names(handle);
    }

    /// <summary>The names in an open directory, in the file system's order.</summary>
    public static List<string> Names(SafeFileHandle folder)
    {
        using var readable = FileOps.OpenForReading(folder, ".");
        var names = new List<string>();
        ReadNames(readable, names.Add);
        return names;
    }

    /// <summary>Passes on each name of a directory that was just opened for reading, without keeping the names.</summary>
    /// <param name="isEnough">Ends the listing early. It is asked after each buffer of names.</param>
    public static void ReadNames(SafeFileHandle readable, Action<string> found, Func<bool>? isEnough = null) =>
        ReadEntries(readable, (name, _) => found(name), isEnough);

    /// <summary>The names in an open directory with their inode numbers, which cost no further system call.</summary>
    public static List<(string Name, ulong Inode)> Entries(SafeFileHandle folder)
    {
        using var readable = FileOps.OpenForReading(folder, ".");
        var entries = new List<(string, ulong)>();
        ReadEntries(readable, (name, inode) => entries.Add((name, inode)), isEnough: null);
        return entries;
    }

    [SkipLocalsInit]
    private static void ReadEntries(SafeFileHandle readable, Action<string, ulong> found, Func<bool>? isEnough)
    {
        const int nameOffset = 19; // struct linux_dirent64: inode (8), offset (8), length (2), type (1), name
        Span<byte> buffer = stackalloc byte[16 * 1024];
        while (isEnough?.Invoke() != true && Read(readable, buffer) is > 0 and var length)
        {
            var entries = buffer[..length];
            while (!entries.IsEmpty)
            {
                var name = entries[nameOffset..];
                name = name[..name.IndexOf((byte)0)];
                if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
                    found(FileNames.Read(name), BinaryPrimitives.ReadUInt64LittleEndian(entries));
                entries = entries[BinaryPrimitives.ReadUInt16LittleEndian(entries[16..])..];
            }
        }
    }

    /// <summary>
    /// Call it before going a directory deeper. A program in a container decides how deep its directories are, and a stack overflow ends
    /// the process because nothing can catch it.
    /// </summary>
    /// <exception cref="IOException">The stack is nearly exhausted.</exception>
    public static void EnsureStackSpace(string path)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new IOException($"the directories are nested too deeply: {path.Count('/')} levels");
    }

    /// <summary>Deletes a directory with everything in it. Links are not followed, and a mount in it is an error.</summary>
    public static void Delete(string path)
    {
        var (parent, leaf) = (Path.GetDirectoryName(path.TrimEnd('/')), Path.GetFileName(path.TrimEnd('/')));
        using var folder = FileOps.OpenDirectory(string.IsNullOrEmpty(parent) ? "." : parent);
        Delete(folder, leaf);
    }

    /// <summary>Deletes a file, or a directory with everything in it, in an open directory.</summary>
    public static void Delete(SafeFileHandle parent, string name)
    {
        if (TryRemove(parent, name))
            return;
        using (var top = FileOps.OpenDirectory(parent, name))
            Empty(top);
        FileOps.RemoveDirectory(parent, name);
    }

    /// <summary>Deletes the files below whose paths match, and the directories that match and have become empty.</summary>
    public static void DeleteWhere(string folder, Func<string, bool> fits)
    {
        using var top = FileOps.OpenDirectory(folder);
        Below(top, "");

        void Below(SafeFileHandle directory, string prefix)
        {
            EnsureStackSpace(prefix);
            foreach (var name in Names(directory))
            {
                if (FileOps.Status(directory, name) is { Kind: FileKind.Directory })
                {
                    using var inner = FileOps.OpenDirectory(directory, name);
                    Below(inner, $"{prefix}{name}/");
                }
                if (fits(prefix + name))
                    TryRemove(directory, name);
            }
        }
    }

    /// <summary>
    /// Moves what is deeper up to the top first, so that neither the stack nor the number of open directories limits the depth.
    /// </summary>
    private static void Empty(SafeFileHandle top)
    {
        var (unique, moved) = (Guid.NewGuid().ToString("N"), 0);
        foreach (var name in NamesUntilEmpty(top).Where(n => !TryRemove(top, n)))
        {
            using (var inner = FileOps.OpenDirectory(top, name))
            {
                foreach (var below in NamesUntilEmpty(inner).Where(b => !TryRemove(inner, b)))
                {
                    if (renameat(inner, below, top, $"{unique}-{moved++}") == 0)
                        continue;
                    // No directory can leave a btrfs subvolume. A mount does not get here: removing it has failed with EBUSY.
                    if (Marshal.GetLastPInvokeError() != Errno.EXDEV)
                        throw LinuxException.Last($"move {below}");
                    EnsureStackSpace(below);
                    Delete(inner, below);
                }
            }
            FileOps.RemoveDirectory(top, name);
        }
    }

    /// <summary>For a caller that removes each name. A directory may have millions, so only some of them are in memory.</summary>
    private static IEnumerable<string> NamesUntilEmpty(SafeFileHandle folder)
    {
        var names = new List<string>();
        do
        {
            names.Clear();
            using (var readable = FileOps.OpenForReading(folder, "."))
                ReadNames(readable, names.Add, () => names.Count >= MaxDeletedAtOnce);
            foreach (var name in names)
                yield return name;
        }
        while (names.Count > 0);
    }

    /// <summary>
    /// Removes a file or an empty directory. Returns false for a directory with something in it. A name that does not exist counts as
    /// removed.
    /// </summary>
    private static bool TryRemove(SafeFileHandle parent, string name)
    {
        var errno = Unlink(parent, name, 0);
        if (errno == Errno.EISDIR)
            errno = Unlink(parent, name, AT_REMOVEDIR);
        return errno switch
        {
            0 or Errno.ENOENT => true,
            Errno.ENOTEMPTY => false,
            _ => throw new LinuxException($"remove {name}", errno),
        };
    }

    private static int Unlink(SafeFileHandle parent, string name, int flags) =>
        unlinkat(parent, name, flags) == 0 ? 0 : Marshal.GetLastPInvokeError();

    private static unsafe int Read(SafeFileHandle folder, Span<byte> entries)
    {
        fixed (byte* into = entries)
        {
            var length = syscall(SYS_getdents64, (int)folder.DangerousGetHandle(), into, entries.Length);
            return length < 0 ? throw LinuxException.Last("read a directory") : (int)length;
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int unlinkat(SafeFileHandle folder, string name, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshallingCustomType = typeof(FileNameMarshaller))]
    private static partial int renameat(SafeFileHandle fromFolder, string from, SafeFileHandle toFolder, string to);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial nint syscall(nint number, int folder, byte* entries, nint size);
}
