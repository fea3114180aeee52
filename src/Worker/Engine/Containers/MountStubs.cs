using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// Files and directories that the runtime creates in an upper directory as mount points, where the image has none. They are not part of a
/// layer.
/// </summary>
internal static class MountStubs
{
    /// <summary>
    /// Removes these mount points, and the directories above them that are then empty and do not differ from the image's.
    /// </summary>
    /// <remarks>
    /// Call it when no process uses <paramref name="upper"/> any more. The container may have left symbolic links there; none is followed.
    /// </remarks>
    internal static void Remove(string upper, ImmutableArray<string> lowers, IEnumerable<string> stubs)
    {
        var image = new LayeredView(lowers);
        foreach (var stub in stubs.OrderByDescending(p => p.Length))
        {
            var path = stub.Trim('/');
            while (path.Length > 0 && TryRemove(upper, image, path))
                path = Path.GetDirectoryName(path) ?? "";
        }
    }

    private static bool TryRemove(string upper, LayeredView image, string path)
    {
        if (Find(upper, path) is not var (host, status))
            return false;
        var before = image.FindLink(path);
        switch (status.Kind)
        {
            case FileKind.Regular when status.Size == 0 && before is null:
                File.Delete(host);
                return true;
            case FileKind.Directory when IsEmpty(host) && (before is null || Same(host, status, before.Status)):
                Directory.Delete(host);
                return true;
            default:
                return false;
        }
    }

    private static (string Host, FileStatus Status)? Find(string upper, string path)
    {
        var host = upper;
        FileStatus? status = null;
        foreach (var part in path.Split('/'))
        {
            if (status is { Kind: not FileKind.Directory })
                return null;
            host = $"{host}/{part}";
            status = FileOps.Status(host);
            if (status is null)
                return null;
        }

        return status is { } found ? (host, found) : null;
    }

    /// <summary>
    /// Whether the directory was only copied up because something was created in it, so that nothing but its time has changed.
    /// </summary>
    private static bool Same(string host, FileStatus now, FileStatus before) =>
        before.Kind == FileKind.Directory && now.Permissions == before.Permissions && now.Uid == before.Uid && now.Gid == before.Gid
        && ExtendedAttributes.Get(host, Whiteouts.OpaqueXattr) is null;

    private static bool IsEmpty(string directory) => !Directory.EnumerateFileSystemEntries(directory).Any();
}
