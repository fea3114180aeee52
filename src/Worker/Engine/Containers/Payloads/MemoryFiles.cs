using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.Containers.Payloads;

/// <summary>
/// A container's secrets and configs on a file system in memory that is never swapped out. The file system is on the host only until it is
/// disposed, which happens when the container has started. The container keeps the files mounted until it ends.
/// </summary>
internal sealed class MemoryFiles : IDisposable
{
    private const ulong OwnerOnly = 0x1c0; // 0700

    /// <summary>0111. Stacks give scripts such as entrypoints to their tasks as configs with these bits.</summary>
    private const uint Executable = 0x49;

    private readonly string? mounted;

    private MemoryFiles(string? mounted, ImmutableArray<OciMount> mounts)
    {
        this.mounted = mounted;
        Mounts = mounts;
    }

    internal static MemoryFiles None { get; } = new(null, []);

    /// <summary>The files as read-only mounts of the container.</summary>
    internal ImmutableArray<OciMount> Mounts { get; }

    /// <param name="root">The folder below which the file system is mounted; created if missing.</param>
    /// <param name="remap">The container's id ranges, to which the owners of the files refer.</param>
    internal static MemoryFiles Make(string root, string id, ContainerFiles files, UserRemap? remap)
    {
        if (files.Files.IsEmpty)
            return None;
        var directory = Path.Combine(root, id);
        // Only root may enter, because the files' modes are meant for the container.
        Directory.CreateDirectory(root, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Directory.CreateDirectory(directory);
        var size = files.Files.Sum(f => ((long)f.Bytes.Length | 4095) + 1) + (64 << 10);
        Linux.Mounts.MountMemory(directory, size, OwnerOnly);
        var made = new MemoryFiles(
            directory,
            [
                .. files.Files.Select((f, i) => new OciMount
                {
                    Destination = f.Target,
                    Source = Path.Combine(directory, Name(i)),
                    Type = "bind",
                    Options = ["bind", "rprivate", "ro", "nosuid", "nodev", (f.Mode & Executable) == 0 ? "noexec" : "exec"],
                }),
            ]);
        try
        {
            using var parent = FileOps.OpenDirectory(directory);
            for (var i = 0; i < files.Files.Length; i++)
            {
                var file = files.Files[i];
                using var handle = FileOps.CreateFile(parent, Name(i), 0x180); // 0600 until it is complete
                RandomAccess.Write(handle, file.Bytes.Span, 0);
                FileOps.ChangeOwner(parent, Name(i), OnHost(file.Uid, remap?.Uids), OnHost(file.Gid, remap?.Gids));
                FileOps.ChangeMode(parent, Name(i), file.Mode);
            }
        }
        catch
        {
            made.Dispose();
            throw;
        }

        return made;
    }

    /// <summary>Removes what a crashed daemon left. Running containers keep their files.</summary>
    internal static void Clean(string root)
    {
        if (!Directory.Exists(root))
            return;
        foreach (var point in Linux.Mounts.Below(root).Where(p => p != root))
            Linux.Mounts.Unmount(point);
        foreach (var left in Directory.EnumerateDirectories(root))
            Directory.Delete(left);
    }

    public void Dispose()
    {
        if (mounted is null)
            return;
        Linux.Mounts.Unmount(mounted);
        Directory.Delete(mounted);
    }

    /// <summary>The owner's id on the host. The files are created with it, because ramfs does not support ID-mapped mounts.</summary>
    private static uint OnHost(uint id, ImmutableArray<OciIdMapping>? map)
    {
        if (map is not { } mappings)
            return id;
        foreach (var mapping in mappings)
        {
            if (id >= mapping.ContainerId && id - mapping.ContainerId < mapping.Size)
                return mapping.HostId + (id - mapping.ContainerId);
        }

        throw new IOException($"the owner {id} of a secret or config is outside the id ranges of the container's user namespace");
    }

    private static string Name(int index) => index.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
