using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build;

/// <summary>
/// Maps the entries of an archive that ADD unpacks to their paths, as tar would in the image. A directory that the archive only implies
/// keeps the image's attributes, and the image's link in its place is followed.
/// </summary>
/// <param name="target">The destination without links. The layer has it already.</param>
internal sealed class AddedArchive(LayeredView image, CopyRequest request, string target)
{
    /// <summary>The resolved paths of the layer's directories and links, by their paths as written.</summary>
    private readonly Dictionary<string, string> places = new(StringComparer.Ordinal) { [""] = "", [target] = target };

    /// <summary>The directories that the layer still lacks for the entry, and then the entry itself.</summary>
    internal List<TarEntry> Place(TarEntry entry)
    {
        var placed = new List<TarEntry>();
        // An archive's own root describes the directory that it was made from, not the destination.
        if (EntryPath.Clean(entry.Name).Length == 0)
            return placed;
        var name = PlaceOf(InTarget(entry.Name), placed);
        if (entry.Kind is TarKind.Directory or TarKind.Symlink)
            places[InTarget(entry.Name)] = places[name] = name;
        var link = entry.Kind == TarKind.HardLink ? PlaceOf(InTarget(entry.LinkName), placed) : entry.LinkName;
        var (uid, gid) = request.ArchiveOwner ?? (entry.Uid, entry.Gid);
        placed.Add(entry with { Name = entry.Kind == TarKind.Directory ? name + "/" : name, LinkName = link, Uid = uid, Gid = gid });
        return placed;
    }

    private string InTarget(string name) => $"{target}/{EntryPath.Clean(name)}".Trim('/');

    private string PlaceOf(string path, List<TarEntry> placed)
    {
        FileTree.DemandDepth(path);
        var (parent, leaf) = EntryPath.Split(path);
        return $"{Folder(parent, placed)}/{leaf}".Trim('/');
    }

    private string Folder(string path, List<TarEntry> placed)
    {
        if (places.TryGetValue(path, out var known))
            return known;
        var place = PlaceOf(path, placed);
        if (places.TryGetValue(place, out known))
            return places[path] = known;
        places[path] = places[place] = place; // before a link is followed, which may lead back here
        if (image.FindLink(place) is { Status.Kind: FileKind.Symlink })
            return places[path] = places[place] = Folder(ConfigChanges.Join(null, image.Resolve(place)).Trim('/'), placed);
        placed.Add(CopySelection.FolderEntry(image, place, request));
        return place;
    }
}
