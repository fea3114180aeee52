using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>Finds the files that deploys have sent in a volume of unknown version: after a restore, or an interrupted update.</summary>
internal static class ManifestRecovery
{
    /// <param name="versions">Oldest first. They identify links, and the files that release 0.13.0 has sent without a mark.</param>
    /// <param name="saved">The version at the backup, if it is known. The application has deleted its missing files.</param>
    internal static FileManifest Recover(FolderTree volume, IReadOnlyList<FileManifest> versions, FileManifest? saved = null)
    {
        var known = versions.SelectMany(version => version.Entries).Distinct().ToLookup(entry => entry.Name, StringComparer.Ordinal);
        var found = volume.Walk("").Select(file => Identify(volume, file.Name, file.Status, [.. known[file.Name]])).OfType<FileEntry>();

        // The first deploy's data was in the volume from its beginning. If it is missing, the application has deleted it.
        var tracked = known.Where(same => same.Any(entry => entry.Tracking != FileTracking.Unknown)).Select(same => same.Key);
        var first = versions.Take(1).SelectMany(version => version.Entries).ExceptBy(tracked, entry => entry.Name, StringComparer.Ordinal);
        return FileManifest.From(found.UnionBy((saved?.Entries ?? []).Concat(first), entry => entry.Name, StringComparer.Ordinal));
    }

    /// <summary>For another stack's data. A file that it lacks was never sent, so the application has not deleted it.</summary>
    internal static FileManifest ForFilledVolume(FolderTree volume, FileManifest recovered) => FileManifest.From(
        recovered.Entries.Where(entry => volume.Status(entry.Name) is not null).Select(entry => AsOtherVersion(volume, entry)));

    /// <summary>A tracked file without a mark came from a node's path. It is the other stack's version, and not a write.</summary>
    private static FileEntry AsOtherVersion(FolderTree volume, FileEntry entry)
    {
        var isTracked = entry is { Kind: FileEntryKind.File, Tracking: FileTracking.Tracked };
        using var parent = isTracked ? volume.OpenParentOfFile(entry.Name) : null;
        if (parent is null || FolderMarks.ReadSent(FolderTree.PathIn(parent, entry.Name), entry.Name) is not null)
            return entry;
        var content = FolderTree.Hash(parent, FolderTree.LeafOf(entry.Name));
        return entry with { Size = volume.Status(entry.Name)!.Value.Size, Content = content };
    }

    private static FileEntry? Identify(FolderTree volume, string name, FileStatus status, List<FileEntry> candidates)
    {
        using var parent = status.Kind == FileKind.Regular ? volume.OpenDirectory(FileManifest.ParentOf(name)) : null;
        if (parent is not null && FolderMarks.ReadSent(FolderTree.PathIn(parent, name), name) is { } sent)
        {
            var mayBeData = candidates.Count == 0 && sent.Tracking != FileTracking.Tracked;
            return mayBeData ? null : candidates.FindLast(sent.HasContentOf) ?? sent with { Mode = status.Permissions };
        }

        // If no candidate fits, the application has changed one of them.
        return candidates.Count > 1 ? candidates.FindLast(volume.Has) ?? candidates[0] : candidates.FirstOrDefault();
    }
}
