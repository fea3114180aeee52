using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>The disk space that files take.</summary>
/// <param name="Bytes">The allocated blocks, also those of directories.</param>
internal sealed record TreeUsage(long Bytes, long Inodes)
{
    internal static TreeUsage None { get; } = new(0, 0);

    /// <summary>The space that counts against a quota. Empty files take no blocks, but they use up the disk's inodes.</summary>
    internal long Footprint => Math.Max(Bytes, Inodes * DiskFloor.EntryBytes);

    /// <summary>One of the files has a name that the caller has looked for.</summary>
    internal bool HasMatch { get; init; }
}

/// <summary>Measures the parts of a disk, so that each file counts once: for the first part that has it.</summary>
/// <param name="parts">The paths of all parts. A walk leaves out those that lie below its own, and mounts that may hang.</param>
internal sealed class TreeMeter(IEnumerable<string> parts)
{
    private readonly HashSet<string> tops = new(parts.Concat(MountTable.Read().RemotePoints), StringComparer.Ordinal);
    private readonly HashSet<string> measured = new(StringComparer.Ordinal);
    private readonly HashSet<(ulong, ulong)> linked = [];

    /// <summary>Follows no link below a path, and enters no other file system. Files that disappear are left out.</summary>
    /// <param name="paths">Files or directories.</param>
    /// <param name="matches">Gets the name of each regular file.</param>
    internal TreeUsage Measure(IEnumerable<string> paths, Func<string, bool>? matches, CancellationToken stop)
    {
        var (bytes, inodes, hasMatch) = (0L, 0L, false);
        foreach (var top in paths.Where(measured.Add))
        {
            var first = FileOps.InodeStatusOf($"{top}/.") ?? FileOps.InodeStatusOf(top); // a data root may be a link
            var left = new Stack<string>([top]);
            while (left.TryPop(out var path))
            {
                stop.ThrowIfCancellationRequested();
                if ((path == top ? first : FileOps.InodeStatusOf(path)) is not { } status || status.Device != first?.Device)
                    continue;
                if (status.Kind == FileKind.Directory)
                    ListBelow(path, path == top ? $"{top}/." : path).ForEach(left.Push);
                else if (status.Links > 1 && !linked.Add((status.Device, status.Inode)))
                    continue;
                (bytes, inodes) = (bytes + status.AllocatedBytes, inodes + 1);
                hasMatch |= status.Kind == FileKind.Regular && matches?.Invoke(Path.GetFileName(path)) == true;
            }
        }

        return new(bytes, inodes) { HasMatch = hasMatch };
    }

    private List<string> ListBelow(string folder, string opened) =>
        TreeSize.Names(opened).ConvertAll(name => $"{folder}/{name}").FindAll(path => !tops.Contains(path));
}
