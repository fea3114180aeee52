using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>
/// Puts the files of an image's layers together in one folder, by hard links. Unlike an overlay, that folder needs no mount, and outlasts
/// a reboot.
/// </summary>
internal static class FileTreeLinker
{
    /// <param name="into">An empty folder on the layers' file system.</param>
    internal static void Link(FileManifest manifest, LayeredView layers, string into)
    {
        var directories = new Dictionary<string, ViewNode>(StringComparer.Ordinal);
        using var top = FileOps.OpenDirectory(into);
        foreach (var entry in manifest.Entries)
        {
            var found = entry.Name.Length == 0
                ? layers.FindLink(FileUpload.Top)
                : LayeredView.Child(directories[FileManifest.ParentOf(entry.Name)], Path.GetFileName(entry.Name));
            if (found is null || KindOf(found.Status) != entry.Kind)
                throw ImageException.Bad($"the image lacks '{entry.Name}', which its list of files has");
            if (entry.Kind != FileEntryKind.Directory)
            {
                FileOps.MakeHardLink(found.HostPath, $"{into}/{entry.Name}");
                continue;
            }

            if (entry.Name.Length > 0)
                FileOps.MakeDirectory(top, entry.Name, found.Status.Permissions);
            directories[entry.Name] = found;
        }

        foreach (var (name, directory) in directories)
        {
            var status = directory.Status;
            FileOps.ChangeOwner(top, $"./{name}", status.Uid, status.Gid);
            FileOps.ChangeMode(top, $"./{name}", status.Permissions);
            FileOps.ChangeTime(top, $"./{name}", status.ModifiedSeconds, status.ModifiedNanoseconds);
        }
    }

    /// <summary>Null for a device, a pipe or a socket.</summary>
    internal static FileEntryKind? KindOf(FileStatus status) => status.Kind switch
    {
        FileKind.Regular => FileEntryKind.File,
        FileKind.Directory => FileEntryKind.Directory,
        FileKind.Symlink => FileEntryKind.Link,
        _ => null,
    };
}
