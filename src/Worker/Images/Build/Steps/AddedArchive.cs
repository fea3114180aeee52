using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>
/// Maps the entries of an archive that ADD unpacks to their paths, as tar would in the image. A directory that the archive only implies
/// keeps the image's attributes, and the image's link in its place is followed.
/// </summary>
/// <param name="target">The destination without links. The layer has it already.</param>
internal sealed class AddedArchive(LayeredView image, CopyArguments request, string target)
{
    /// <summary>The resolved paths of the layer's directories and links, by their paths as written.</summary>
    private readonly Dictionary<string, string> resolved = new(StringComparer.Ordinal) { [""] = "", [target] = target };

    /// <summary>The directories that the layer still lacks for the entry, and then the entry itself.</summary>
    internal List<TarEntry> MapEntry(TarEntry entry)
    {
        var placed = new List<TarEntry>();
        // An archive's own root describes the directory that it was made from, not the destination.
        if (EntryPath.Clean(entry.Name).Length == 0)
            return placed;
        var name = ResolvePath(InTarget(entry.Name), placed);
        if (entry.Kind is TarKind.Directory or TarKind.Symlink)
            resolved[InTarget(entry.Name)] = resolved[name] = name;
        var link = entry.Kind == TarKind.HardLink ? ResolvePath(InTarget(entry.LinkName), placed) : entry.LinkName;
        var (uid, gid) = request.ArchiveOwner ?? (entry.Uid, entry.Gid);
        placed.Add(entry with { Name = entry.Kind == TarKind.Directory ? name + "/" : name, LinkName = link, Uid = uid, Gid = gid });
        return placed;
    }

    private string InTarget(string name) => $"{target}/{EntryPath.Clean(name)}".Trim('/');

    private string ResolvePath(string path, List<TarEntry> placed)
    {
        FileTree.EnsureStackSpace(path);
        var (parent, leaf) = EntryPath.Split(path);
        return $"{Folder(parent, placed)}/{leaf}".Trim('/');
    }

    private string Folder(string path, List<TarEntry> placed)
    {
        if (resolved.TryGetValue(path, out var known))
            return known;
        var resolvedPath = ResolvePath(path, placed);
        if (resolved.TryGetValue(resolvedPath, out known))
            return resolved[path] = known;
        resolved[path] = resolved[resolvedPath] = resolvedPath; // before a link is followed, which may lead back here
        if (image.FindLink(resolvedPath) is { Status.Kind: FileKind.Symlink })
            return resolved[path] = resolved[resolvedPath] =
                Folder(ConfigChanges.Join(null, image.Resolve(resolvedPath)).Trim('/'), placed);
        placed.Add(CopySelection.FolderEntry(image, resolvedPath, request));
        return resolvedPath;
    }
}
