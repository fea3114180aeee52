using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>
/// Checks that a manifest is a tree: each name is plain and comes once, after the directory that holds it. So a name that is put after a
/// folder's path stays inside that folder, and passes no link.
/// </summary>
internal static class FileManifestCheck
{
    /// <exception cref="ImageException">It is not.</exception>
    internal static FileManifest Demand(FileManifest manifest)
    {
        if (manifest.Entries is not [{ Name: "", Kind: FileEntryKind.Directory }, ..])
            throw ImageException.Bad("the list of files does not begin with the top folder");
        var kinds = new Dictionary<string, FileEntryKind>(manifest.Entries.Count, StringComparer.Ordinal)
        {
            [""] = FileEntryKind.Directory,
        };
        foreach (var entry in manifest.Entries.Skip(1))
        {
            if (EntryPath.Clean(entry.Name) != entry.Name || !kinds.TryAdd(entry.Name, entry.Kind))
                throw ImageException.Bad($"the list of files has the name '{entry.Name}' twice, or in an unusual form");
            if (!kinds.TryGetValue(FileManifest.ParentOf(entry.Name), out var parent) || parent != FileEntryKind.Directory)
                throw ImageException.Bad($"the list of files lacks the directory of '{entry.Name}'");
        }

        return manifest;
    }
}
