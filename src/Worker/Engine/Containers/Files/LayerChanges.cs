using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>
/// Lists what a container changed in its image, by Docker's rules (moby pkg/archive, changes.go). It reads the overlay's upper directory.
/// </summary>
/// <param name="upper">What the container wrote.</param>
/// <param name="lowers">The image's layers.</param>
/// <param name="ids">Owners as the container sees them.</param>
/// <param name="mountPoints">The engine's mount points, without a leading slash. What the engine creates there is not a change by the
/// container.</param>
internal sealed class LayerChanges(string upper, ImmutableArray<string> lowers, IReadOnlySet<string> mountPoints, OwnerMapper ids)
{
    private const int Modified = 0, Added = 1, Deleted = 2;

    private readonly LayeredView image = new(lowers);

    /// <summary>All changes, ordered by path.</summary>
    internal IReadOnlyList<FilesystemChange> All() => [.. Below("").OrderBy(c => c.Path, StringComparer.Ordinal)];

    /// <summary>True when the path is in the upper directory only because something is mounted on it or below it.</summary>
    internal bool IsMountPoint(string path) =>
        FileOps.Status($"{upper}/{path}") is { } status && image.FindLink(path) is var before && IsOnlyMountPoint(path, status, before);

    private bool IsOnlyMountPoint(string path, FileStatus status, ViewNode? before) => status.Kind switch
    {
        FileKind.Regular => before is null && status.Size == 0 && mountPoints.Contains(path),
        FileKind.Directory => IsAboveMountPoint(path)
            && (before is null || (before.Status.Kind == FileKind.Directory && !Differs(ids.ToContainer(status), before.Status)))
            && Names(path).All(n => Inner(path, n) is { } child && IsMountPoint(child)),
        _ => false,
    };

    private bool IsAboveMountPoint(string path) => mountPoints.Any(p => p == path || p.StartsWith(path + "/", StringComparison.Ordinal));

    private List<FilesystemChange> Below(string folder)
    {
        FileTree.EnsureStackSpace(folder);
        var changes = new List<FilesystemChange>();
        foreach (var name in Names(folder))
        {
            var path = Inner(folder, name);
            if (FileOps.Status($"{upper}/{path}") is not { } status)
                continue;
            var before = image.FindLink(path);
            if (IsOnlyMountPoint(path, status, before))
                continue;
            if (status is { Kind: FileKind.Character, Major: 0, Minor: 0 })
            {
                if (before is not null)
                    changes.Add(new FilesystemChange("/" + path, Deleted));
                continue;
            }

            var inner = status.Kind == FileKind.Directory ? Below(path) : [];
            if (status.Kind == FileKind.Directory && before is { Status.Kind: FileKind.Directory }
                && ExtendedAttributes.Get($"{upper}/{path}", Whiteouts.OpaqueXattr) is not null)
                inner.AddRange(
                    LayeredView.List(before).Except(Names(path)).Select(gone => new FilesystemChange($"/{path}/{gone}", Deleted)));
            if (before is null)
                changes.Add(new FilesystemChange("/" + path, Added));
            else if (inner.Count > 0 || Differs(ids.ToContainer(status), before.Status))
                changes.Add(new FilesystemChange("/" + path, Modified));
            changes.AddRange(inner);
        }

        return changes;
    }

    /// <summary>Ignores the size and time of a directory, which change with its entries.</summary>
    private static bool Differs(FileStatus now, FileStatus before) =>
        now.Kind != before.Kind || now.Permissions != before.Permissions || now.Uid != before.Uid || now.Gid != before.Gid
        || now.Major != before.Major || now.Minor != before.Minor
        || (now.Kind != FileKind.Directory && (now.Size != before.Size || now.ModifiedSeconds != before.ModifiedSeconds
            || now.ModifiedNanoseconds != before.ModifiedNanoseconds));

    private List<string> Names(string folder)
    {
        try
        {
            return FileTree.Names($"{upper}/{folder}");
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOENT or Errno.ENOTDIR)
        {
            return []; // just deleted by the running container
        }
    }

    private static string Inner(string folder, string name) => folder.Length == 0 ? name : $"{folder}/{name}";
}
