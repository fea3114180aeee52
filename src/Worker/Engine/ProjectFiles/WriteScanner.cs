using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// Finds what tasks have written in a volume: each file that differs from those that deploys have sent. Owners, modes and empty directories
/// do not count, because entry points change the first two, and the runtime makes the last as mount points.
/// </summary>
internal sealed class WriteScanner(FolderTree volume, FileManifest sent, TimeProvider time)
{
    /// <summary>A file that has just changed can change again within the same tick of the file system's clock.</summary>
    private const int SettledSeconds = 1;

    private readonly Dictionary<string, FileEntry> entries = sent.ByName();

    /// <summary>The status with which a file had its sent content. It includes the ctime, so the file is not read again.</summary>
    private readonly Dictionary<string, FileStatus> verified = new(StringComparer.Ordinal);

    internal FolderTree Tree => volume;

    internal FileManifest Sent => sent;

    /// <summary>Whether the version has this name.</summary>
    internal bool Has(string name) => entries.ContainsKey(name);

    /// <summary>Those of the version's untracked files that the volume lacks, or has with other content.</summary>
    internal List<string> ListOutdated(IEnumerable<string> names) =>
        [.. names.Where(name => entries.GetValueOrDefault(name) is { Tracking: FileTracking.Untracked } entry && !volume.Has(entry))];

    /// <summary>Names and sizes come first, so the files of a database are seldom read.</summary>
    internal bool IsWritten(string subpath)
    {
        var (found, unread) = (0, new List<(string Name, FileStatus Status)>());
        foreach (var file in ListFiles(subpath))
        {
            if (IsNewOrResized(file.Name, file.Status))
                return true;
            if (verified.GetValueOrDefault(file.Name) != file.Status)
                unread.Add(file);
            found++;
        }

        var expected = sent.Entries.Count(entry => entry.Kind != FileEntryKind.Directory && FileManifest.IsIn(subpath, entry.Name));
        return found < expected || unread.Exists(file => IsWritten(file.Name, file.Status));
    }

    internal bool IsWritten(string name, FileStatus status)
    {
        if (IsNewOrResized(name, status))
            return true;
        if (verified.GetValueOrDefault(name) == status)
            return false;
        var isSettled = status.ChangedSeconds + SettledSeconds < time.GetUtcNow().ToUnixTimeSeconds();
        if (!volume.Has(entries[name]))
            return true;
        if (isSettled)
            verified[name] = status;
        return false;
    }

    /// <param name="proposed">In ordinal order. They may refer to another version than the one that the volume has.</param>
    internal FolderWrites Compare(IReadOnlyList<FileChange> proposed)
    {
        var changes = proposed.Select(change => ReplaceSettled(change with { Before = entries.GetValueOrDefault(change.Name) })).ToList();
        var byDirectory = changes.Where(change => change.Name.Length > 0).GroupBy(change => FileManifest.ParentOf(change.Name));
        var deleted = changes.Where(change => change.After is null).Select(change => change.Name).ToList();
        var used = deleted.SelectMany(FileManifest.Ancestors).Distinct(StringComparer.Ordinal)
            .Where(directory => HasWrittenFile(directory) || HasWrittenDirectory(directory)).ToHashSet(StringComparer.Ordinal);
        return new()
        {
            Conflicts = [.. new FolderUpdate(volume, changes).FindConflicts()],
            Equal = [.. changes.Where(IsThereAlready).Select(change => change.Name)],
            Beside = [.. byDirectory.Where(same => HasWrittenFile(same.Key)).SelectMany(same => same).Select(change => change.Name)],
            Below = deleted.FindAll(name => FileManifest.Ancestors(name).Any(used.Contains)),
            HasData = changes.Exists(change => change.Before?.Tracking == FileTracking.Unknown) && IsWritten(""),
        };
    }

    /// <summary>Whether the file that the volume has now is text.</summary>
    internal bool IsText(FileChange change)
    {
        using var parent = volume.OpenParentOfFile(change.Name);
        if (parent is null)
            return false;
        using var file = new FileStream(FileOps.OpenForReading(parent, FolderTree.LeafOf(change.Name)), FileAccess.Read, 0);
        return TextContent.IsText(file);
    }

    /// <summary>
    /// A settled file that a rollback has kept is in no present version, and neither is a sent one that a restore has brought back.
    /// The change begins with it, if it is unchanged.
    /// </summary>
    internal FileChange FromSettled(FileChange change)
    {
        var kept = FolderMarks.ReadSettled(volume, change.Name) ?? FindOtherSent(change);
        if (kept is null || kept.HasContentOf(change.After))
            return change;
        return volume.Has(kept) ? change with { Before = kept with { Mode = (change.Before ?? change.Newest).Mode } } : change;
    }

    /// <summary>A deploy may replace a settled file, but never deletes it.</summary>
    internal FileChange ReplaceSettled(FileChange change) => change.After is { Kind: FileEntryKind.File } ? FromSettled(change) : change;

    private FileEntry? FindOtherSent(FileChange change)
    {
        using var parent = change.Before is null ? null : volume.OpenParentOfFile(change.Name);
        var marked = parent is null ? null : FolderMarks.ReadSent(FolderTree.PathIn(parent, change.Name), change.Name);
        return marked?.HasContentOf(change.Before) == false ? marked : null;
    }

    private bool IsThereAlready(FileChange change) =>
        change.After is { Kind: not FileEntryKind.Directory } after && !after.HasContentOf(change.Before) && volume.Has(after);

    /// <summary>A directory that a deploy would make counts as the nearest one that exists.</summary>
    private bool HasWrittenFile(string directory) => volume.Status(directory) is null
        ? HasWrittenFile(FileManifest.ParentOf(directory))
        : volume.ListStatuses(directory).Any(entry => entry.Status.Kind != FileKind.Directory && IsWritten(entry.Name, entry.Status));

    private bool HasWrittenDirectory(string directory) =>
        volume.List(directory).Exists(name => !entries.ContainsKey(name) && ListFiles(name).Any());

    private IEnumerable<(string Name, FileStatus Status)> ListFiles(string subpath) =>
        volume.Walk(subpath).Where(entry => entry.Status.Kind != FileKind.Directory);

    private bool IsNewOrResized(string name, FileStatus status) => entries.GetValueOrDefault(name) switch
    {
        null or { Origin: FileOrigin.Application } => true,
        { Kind: FileEntryKind.File } entry => entry.Size != status.Size,
        _ => false,
    };
}
